#include "harness/host/session/session.h"

#include <algorithm>
#include <cstdio>

#include "harness/core/simulation/controller_listeners.h"
#include "harness/core/text/text.h"
#include "harness/host/config/listener_ports.h"
#include "harness/host/config/pulsar_settings.h"
#include "harness/host/config/security_settings.h"
#include "harness/host/session/agent.h"
#include "harness/host/system/file_sink.h"
#include "harness/host/system/shared_clock.h"
#include "harness/host/system/test_run.h"
#include "sim/cluster/commands/command.h"
#include "sim/cluster/events.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness {

SessionOptions prepared(SessionOptions options) {
  prepare(options, system_wall_clock());
  return options;
}

namespace {

void print_warning(const std::string& message) {
  std::fprintf(stderr, "wavetank: warning: %s\n", printable(message).c_str());
  note_warning_in_test_run(printable(message));
}

}  // namespace

namespace {

// They show `wavetank test` that a program without a runner has tested something.
class SimulatedCallCounter final : public Observer {
 public:
  explicit SimulatedCallCounter(SessionCore& core)
      : observation_(core.simulated().kernel().observers(), *this) {}
  void on_command_start(const events::CommandStart& start) override {
    if (start.command.has(cluster::commands::Trait::controls_client)) count_simulated_call_in_test_run();
  }

 private:
  Observation observation_;
};

}  // namespace

Session::Session(SessionOptions options)
    : skipped_waits_(options),
      options_(prepared(std::move(options))),
      simulated_(simulated_options(options_), options_.history) {
  if (is_in_test_run() && options_.clock != ClockMode::virtual_time && !options_.resumed)
    skipped_waits_observation_ = skipped_waits_.observe(simulated_.kernel());
}

Session::~Session() {
  stop();
}

StatusOr<std::unique_ptr<Session>> Session::start(SessionOptions options) {
  if (!options.resumed) {
    if (Status settled = settle_pulsar_settings(options); !settled.ok()) return settled;
    if (Status settled = settle_security(options); !settled.ok()) return settled;
    // The fixtures pass the default on, so nothing tells it from a seed that was left out.
    const PauseLink* const pauses = options.clock == ClockMode::virtual_time ? nullptr : pauses_of_test_run();
    if (pauses != nullptr && options.cluster.seed == cluster::ClusterOptions().seed)
      options.cluster.seed = pauses->seed();
  }
  if (Status valid = validate(options); !valid.ok()) return valid;
  if (options.clock != ClockMode::virtual_time) process_wall_clock().begin_case();
  std::unique_ptr<Session> session(new Session(std::move(options)));
  if (Status begun = session->begin(); !begun.ok()) return begun;
  return session;
}

Status Session::begin() {
  simulated_.kernel().warnings().observe([this](const Warning& warning) {
    constexpr std::size_t kMostRemembered = 1000;
    if (printed_warnings_ != nullptr && printed_warnings_->size() == kMostRemembered)
      printed_warnings_->clear();
    if (printed_warnings_ == nullptr || printed_warnings_->insert(warning.message).second)
      print_warning(warning.message);
  });
  if (options_.clock != ClockMode::virtual_time) note_cluster_on_clock(this, true);
  if (options_.clock == ClockMode::virtual_time) count_in_test_run(1, 0);
  RecorderOptions recorder;
  recorder.limit_bytes = options_.recording.limit_bytes;
  if (options_.recording.where == RecordingOptions::Where::memory) {
    constexpr std::size_t kMostInMemory_bytes = std::size_t{8} << 20;
    // The files of a test run are in memory too, and its snapshots copy them.
    buffer_ = std::make_shared<SpillingSink::Store>(is_in_test_run() ? SIZE_MAX : kMostInMemory_bytes);
    recorder_ = std::make_unique<Recorder>(std::make_unique<SpillingSink>(buffer_), recorder);
  } else if (options_.recording.where == RecordingOptions::Where::file) {
    StatusOr<std::unique_ptr<FileSink>> file = FileSink::create(options_.recording.path);
    if (!file.ok()) return file.status();
    recorder_ = std::make_unique<Recorder>(std::move(*file), recorder);
  }
  DriverOptions driver;
  driver.drive = options_.drive;
  if (Status taken = take_sockets(options_, simulated_, driver); !taken.ok()) return taken;
  driver.holds_clients = options_.holds_clients;
  driver.spare_descriptors = options_.spare_descriptors;
  // The brokers enforce max.connections, each for itself. This limit is for all ports together.
  driver.max_connections = std::max(driver.max_connections, options_.cluster.max_connections);
  if (Status configured = configure_runner(options_, simulated_, driver); !configured.ok()) return configured;
  if (driver.listen) {
    for (const std::string& note : listener_notes(options_, simulated_, driver)) print_warning(note);
  }
  if (Status tls = begin_tls(driver); !tls.ok()) return tls;
  driver_ = std::make_unique<Driver>(simulated_, driver, process_wall_clock(), recorder_.get());
  if (driver.listen) watch_client_processes(*driver_, simulated_.cluster());
  core_ = std::make_unique<SessionCore>(options_, simulated_, driver_->runner());
  if (is_in_test_run()) add_part<SimulatedCallCounter>();
  if (pauses_of_test_run() != nullptr) simulated_.cluster().rules().set_disturbed(true);
  if (Status started = driver_->start(); !started.ok()) return started;
  addresses_ = client_addresses(simulated_, options_.cluster, driver_->addresses());
  if (options_.cluster.start_stopped || options_.resumed) return ok_status();
  return driver_->complete<Status>([this](auto done) { core_->wait_until_ready(std::move(done)); });
}

Status Session::begin_tls(DriverOptions& driver) {
  const std::optional<TlsOptions> tls = tls_of(options_, driver);
  if (!tls || !driver.listen) return ok_status();
  StatusOr<std::shared_ptr<TlsContext>> context = TlsContext::create(*tls);
  if (!context.ok()) return context.status();
  driver.tls = *context;
  if ((*context)->certificates().ca.empty()) return ok_status();
  StatusOr<std::unique_ptr<TlsFiles>> files = TlsFiles::write((*context)->certificates());
  if (!files.ok()) return files.status();
  tls_files_ = std::move(*files);
  return ok_status();
}

// The simulation's refusals and those of the gateway, which it knows nothing of.
std::string Session::with_turned_away(const std::string& refusals) const {
  StatusOr<cluster::json::object> answer = cluster::parse_object(refusals);
  cluster::json::value* list = answer.ok() ? answer->if_contains("refusals") : nullptr;
  if (list == nullptr || !list->is_array()) return refusals;
  if (driver_->has_dropped_turned_away())
    return cluster::error_answer("incomplete", "The list would lack earlier refusals of the listeners.");
  for (const TurnedAway& away : driver_->turned_away()) {
    cluster::json::object item;
    item["broker"] = controller_of(simulated_, away.listener).value_or(simulated_.broker_of(away.listener));
    item["connection"] = away.connection;
    item["why"] = away.why;
    item["detail"] = 0;
    item["time_ns"] = away.time_ns;
    list->get_array().emplace_back(std::move(item));
  }
  return cluster::json::serialize(*answer);
}

void Session::stop() {
  if (driver_ != nullptr) driver_->stop();
  note_cluster_on_clock(this, false);
}

cluster::json::object describe_addresses(Session& session) {
  cluster::json::object out =
      describe_addresses(session.simulated(), session.options().cluster, session.driver().addresses());
  if (const TlsFiles* files = session.tls_files()) out["tls_ca"] = files->ca();
  return out;
}

std::vector<std::string> address_variables(const Session& session) {
  const std::string bootstrap = session.bootstrap();
  return {"KAFKA_BOOTSTRAP_SERVERS=" + bootstrap, "SPRING_KAFKA_BOOTSTRAP_SERVERS=" + bootstrap,
          "PULSAR_SERVICE_URL=" + session.pulsar_url(), "SCHEMA_REGISTRY_URL=" + session.registry_url()};
}

std::string answer_or_error(StatusOr<std::string> answer) {
  return answer.ok() ? std::move(*answer) : error_answer_of(answer.status());
}

std::string Session::execute(std::string request, DurationNs wait_ns) {
  return answer_or_error(driver_->complete<StatusOr<std::string>>(
      [&](auto done) { core_->execute(std::move(request), wait_ns, std::move(done)); }));
}

std::string Session::execute_at_start(std::string request) {
  return answer_or_error(driver_->complete<StatusOr<std::string>>(
      [&](auto done) { core_->execute_at_start(std::move(request), std::move(done)); }));
}

std::string Session::respond_to(const std::string& query) {
  std::string said = simulated_.query(query);
  return driver_->turned_away().empty() ? said : with_turned_away(said);
}

void Session::begin_query(const std::string& request, Callback<StatusOr<std::string>> done) {
  core_->await_cluster(request, [this, request, done = std::move(done)] {
    StatusOr<std::string> response;
    try {
      response = respond_to(request);
    } catch (const std::exception& error) {  // It would end the driver's thread.
      response = cluster::error_answer("internal", error.what());
    }
    done(std::move(response));
  });
}

Status Session::call_when_ready(const std::string& query, absl::FunctionRef<void()> work) {
  std::function<bool()> awaited;
  const Status called = driver_->call([&] {
    awaited = core_->awaited_before(query);
    if (!awaited) work();
  });
  if (!called.ok() || !awaited) return called;
  // The driver's own thread cannot wait, and sees the cluster as it is.
  driver_->wait_until(std::move(awaited), kNever_ns).IgnoreError();
  return driver_->call(work);
}

std::string Session::query(std::string request) {
  return answer_or_error(look(request, [&] { return respond_to(request); }));
}

Status Session::advance(DurationNs by_ns, bool silence_counts) {
  return driver_->complete<Status>(
      [&](auto done) { core_->advance(by_ns, silence_counts, std::move(done)); });
}

Status Session::call_core(Status (SessionCore::*function)()) {
  Status result;
  const Status called = driver_->call([&] { result = std::invoke(function, *core_); });
  return called.ok() ? result : called;
}

Status Session::end_advance() {
  return call_core(&SessionCore::end_advance);
}

std::string Session::waiting_report() {
  StatusOr<std::string> report = driver_->call([this] { return core_->waiting_report(); });
  return report.ok() ? std::move(*report) : std::string(message_of(report.status()));
}

TimeNs Session::now() {
  const StatusOr<TimeNs> now_ns = driver_->call([&] { return simulated_.kernel().now(); });
  return now_ns.ok() ? *now_ns : simulated_.kernel().now();
}

std::uint64_t Session::trace_hash() {
  const StatusOr<std::uint64_t> hash = driver_->call([&] { return simulated_.kernel().trace().hash(); });
  return hash.ok() ? *hash : simulated_.kernel().trace().hash();
}

// --- recording ---

Slice Session::recorded(std::size_t most_bytes) const {
  return buffer_ == nullptr || driver_->in_forked_child() ? Slice() : buffer_->copy(most_bytes);
}

Status Session::flush_recording() {
  return call_core(&SessionCore::flush_recording);
}

Status Session::recording_problem() {
  if (recorder_ == nullptr) return ok_status();
  Status problem;
  const Status asked = driver_->call([&] { problem = recorder_->status(); });
  return asked.ok() ? problem : recorder_->status();  // nobody writes after the end of the driver
}

Status Session::stop_recording() {
  return call_core(&SessionCore::stop_recording);
}

}  // namespace wt::harness
