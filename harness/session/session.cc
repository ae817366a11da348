#include "harness/session/session.h"

#include <algorithm>
#include <charconv>
#include <cstdio>

#include "harness/config/key_stores.h"
#include "harness/config/listener_ports.h"
#include "harness/config/pulsar_settings.h"
#include "harness/gateway/client_processes.h"
#include "harness/journal/file_sink.h"
#include "harness/timeline/text.h"
#include "sim/cluster/json_fields.h"
#include "sim/cluster/key_store_configs.h"

namespace wt::harness {
namespace {

constexpr DurationNs kStartLimit_ns = 60 * kSecond_ns;
constexpr DurationNs kFrozenStep_ns = kMillisecond_ns;
constexpr DurationNs kVirtualWait_ns = 5 * kMinute_ns;  // costs nobody any time
constexpr double kFastest = 1e6;                        // more, and no client could do anything in time

// Between machines of one data centre: half a millisecond, now and then some more.
LinkLatency real_link_latency() {
  LinkLatency latency;
  latency.base_ns = 500 * kMicrosecond_ns;
  latency.tail_mean_ns = 2 * kMillisecond_ns;
  latency.tail_ppm = 20'000;
  return latency;
}

}  // namespace

SessionOptions prepared(SessionOptions options) {
  options.cluster.static_configs = cluster::without_key_store_secrets(options.cluster.static_configs);
  options.cluster.pulsar =
      options.with_pulsar && options.clock != ClockMode::virtual_time && !options.cluster.replicated;
  if (options.clock != ClockMode::virtual_time) {
    options.cluster.registry = options.with_registry;
    options.cluster.epoch_ns = starting_epoch_ns(options.clock, system_wall_clock());
  }
  if (options.real_delays && options.cluster.link_latency.is_zero()) {
    options.cluster.link_latency = real_link_latency();
  }
  // Kafka waits so that more members can come to a new group, and so that many changes make one assignment.
  if (!options.real_delays) {
    options.cluster.group_configs.try_emplace("group.initial.rebalance.delay.ms", 0);
    options.cluster.group_configs.try_emplace("group.consumer.assignment.interval.ms", 0);
    options.cluster.group_configs.try_emplace("group.streams.initial.rebalance.delay.ms", 0);
    options.cluster.group_configs.try_emplace("group.streams.assignment.interval.ms", 0);
  }
  return options;
}

namespace {

// A name, or an address with four numbers.
bool is_host(const std::string& text) {
  return !text.empty() && text.find_first_not_of(
                              "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                              "0123456789.-_") == std::string::npos;
}

std::string error_of_status(const Status& status) {
  const bool finding = status.code() == StatusCode::kFailedPrecondition;
  return cluster::error_answer(finding ? "finding" : "stopped", message_of(status));
}

void print_warning(const Warning& warning) {
  std::fprintf(stderr, "wavetank: warning: %s\n", printable(warning.message).c_str());
}

}  // namespace

Session::Session(SessionOptions options)
    : options_(prepared(std::move(options))), simulated_(options_.cluster, options_.history) {}

Session::~Session() {
  stop();
}

StatusOr<std::unique_ptr<Session>> Session::start(SessionOptions options) {
  if (Status settled = settle_pulsar_settings(options); !settled.ok()) return settled;
  settle_key_stores(options);
  if (Status valid = cluster::validate(options.cluster); !valid.ok()) return valid;
  if (!(options.rate > 0 && options.rate <= kFastest)) {
    return make_status(StatusCode::kInvalidArgument,
                       "The rate of the clock must be more than 0 and at most 1000000.");
  }
  std::unique_ptr<Session> session(new Session(std::move(options)));
  if (Status begun = session->begin(); !begun.ok()) return begun;
  return session;
}

Status Session::begin() {
  simulated_.kernel().warnings().observe(print_warning);
  RecorderOptions recorder;
  recorder.limit_bytes = options_.recording.limit_bytes;
  if (options_.recording.where == RecordingOptions::Where::memory) {
    buffer_ = std::make_shared<MemorySink::Buffer>();
    recorder_ = std::make_unique<Recorder>(std::make_unique<MemorySink>(buffer_), recorder);
  } else if (options_.recording.where == RecordingOptions::Where::file) {
    StatusOr<std::unique_ptr<FileSink>> file = FileSink::create(options_.recording.path);
    if (!file.ok()) return file.status();
    recorder_ = std::make_unique<Recorder>(std::move(*file), recorder);
  }
  DriverOptions driver;
  driver.clock = options_.clock;
  driver.rate = options_.rate;
  driver.drive = options_.drive;
  driver.listen = options_.clock != ClockMode::virtual_time;
  driver.ports = options_.ports;
  if (Status addresses = take_addresses(driver); !addresses.ok()) return addresses;
  driver.ports.resize(static_cast<std::size_t>(options_.cluster.brokers));
  driver.ports.insert(driver.ports.end(), options_.pulsar_ports.begin(), options_.pulsar_ports.end());
  driver.ports.resize(2 * static_cast<std::size_t>(options_.cluster.brokers));
  driver.ports.insert(driver.ports.end(), options_.admin_ports.begin(), options_.admin_ports.end());
  const std::size_t ports_per_broker = options_.cluster.pulsar ? 3 : 1;
  driver.ports.resize(ports_per_broker * static_cast<std::size_t>(options_.cluster.brokers));
  if (options_.cluster.registry) driver.ports.push_back(options_.registry_port);
  if (Status listeners = take_listeners(options_, simulated_, driver); !listeners.ok()) return listeners;
  driver.spare_descriptors = options_.spare_descriptors;
  // The brokers enforce max.connections, each for itself. This limit is for all ports together.
  driver.max_connections = std::max(driver.max_connections, options_.cluster.max_connections);
  driver.options_json = cluster::to_json(simulated_.cluster().options());
  if (!cluster::parse_object(driver.options_json).ok()) {  // nor could a replay read it
    return make_status(StatusCode::kInvalidArgument,
                       "A text among the options (cluster id, user, password, rack, …) is not UTF-8.");
  }
  if (Status tls = begin_tls(driver); !tls.ok()) return tls;
  driver_ = std::make_unique<Driver>(simulated_, driver, system_wall_clock(), recorder_.get());
  if (driver.listen) ClientProcesses::install(*driver_, simulated_.cluster());
  if (!driver.listen) simulated_.start_without_listeners();
  if (Status started = driver_->start(); !started.ok()) return started;
  const std::vector<ListenerAddress> listening = driver_->addresses();
  const std::vector<std::int32_t> ids = simulated_.cluster().broker_ids();
  const auto text = [&](std::size_t listener) {
    if (listener >= listening.size()) return std::string();
    return listening[listener].host + ":" + std::to_string(listening[listener].port);
  };
  if (options_.cluster.registry) registry_address_ = text(ports_per_broker * ids.size());
  for (std::size_t i = 0; i < ids.size(); ++i) {
    BrokerAddress address;
    address.broker = ids[i];
    address.address = text(i);
    if (options_.cluster.pulsar) {
      address.pulsar = text(ids.size() + i);
      address.admin = text(2 * ids.size() + i);
    }
    addresses_.push_back(std::move(address));
  }
  return options_.cluster.start_stopped ? ok_status() : settle();
}

Status Session::take_addresses(DriverOptions& driver) const {
  driver.host = options_.listen;
  const std::string& told = options_.advertise;
  if (told.empty()) {
    if (options_.listen != "0.0.0.0") return ok_status();
    return make_status(StatusCode::kInvalidArgument,
                       "Listening on all addresses needs an advertised address (--advertise).");
  }
  const std::size_t colon = std::min(told.rfind(':'), told.size());
  driver.advertised_host = told.substr(0, colon);
  if (!is_host(driver.advertised_host))
    return make_status(StatusCode::kInvalidArgument,
                       "'" + told + "' is not a HOST or HOST:PORT: write a name or an IPv4 address.");
  if (colon == told.size()) return ok_status();
  int port = 0;
  const auto [end, error] = std::from_chars(told.data() + colon + 1, told.data() + told.size(), port);
  const bool whole = error == std::errc() && end == told.data() + told.size();
  if (!whole || port < 1 || port + options_.cluster.brokers - 1 > 65'535) {
    return make_status(StatusCode::kInvalidArgument,
                       "'" + told + "' is not a HOST or HOST:PORT with room for the ports of all brokers.");
  }
  driver.advertised_port = static_cast<std::uint16_t>(port);
  return ok_status();
}

Status Session::begin_tls(DriverOptions& driver) {
  TlsOptions tls = options_.tls;
  bool needed = driver.tls_by_default = options_.cluster.security.tls();
  for (const auto& [index, listener] : driver.listeners) {
    needed = needed || listener.tls;
    if (listener.tls) tls.names.push_back(listener.advertised_host);
  }
  if (!needed || !driver.listen) return ok_status();
  if (!driver.advertised_host.empty()) tls.names.push_back(driver.advertised_host);
  StatusOr<std::shared_ptr<TlsContext>> context = TlsContext::create(tls);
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
  for (const TurnedAway& away : driver_->turned_away()) {
    cluster::json::object item;
    item["broker"] = simulated_.broker_of(away.listener);
    item["connection"] = away.connection;
    item["why"] = away.why;
    item["detail"] = 0;
    item["time_ns"] = away.time_ns;
    list->get_array().emplace_back(std::move(item));
  }
  return cluster::json::serialize(*answer);
}

// Waits until clients can be served. A frozen clock is moved on where links take time.
Status Session::settle() {
  const auto settled = [this] { return simulated_.cluster().settled(); };
  if (options_.clock == ClockMode::frozen) {
    for (DurationNs spent_ns = 0; spent_ns < kStartLimit_ns; spent_ns += kFrozenStep_ns) {
      const StatusOr<bool> there = driver_->wait_until(settled, 0);
      if (!there.ok()) return there.status();
      if (*there) return ok_status();
      if (Status moved = driver_->advance(kFrozenStep_ns); !moved.ok()) return moved;
    }
  } else {
    const StatusOr<bool> there = driver_->wait_until(settled, kStartLimit_ns);
    if (!there.ok()) return there.status();
    if (*there) return ok_status();
  }
  return make_status(StatusCode::kDeadlineExceeded, "The cluster did not become ready.\n" + waiting_report());
}

void Session::stop() {
  if (driver_ != nullptr) driver_->stop();
}

std::string Session::bootstrap() const {
  std::string text;
  for (const BrokerAddress& address : addresses_) {
    if (address.address.empty()) continue;
    if (!text.empty()) text += ",";
    text += address.address;
  }
  return text;
}

std::string Session::pulsar_url() const {
  std::string text;
  for (const BrokerAddress& address : addresses_) {
    if (address.pulsar.empty()) continue;
    text += text.empty() ? (options_.cluster.security.tls() ? "pulsar+ssl://" : "pulsar://") : ",";
    text += address.pulsar;
  }
  return text;
}

std::string Session::admin_url() const {
  if (addresses_.empty() || addresses_.front().admin.empty()) return {};
  return (options_.cluster.security.tls() ? "https://" : "http://") + addresses_.front().admin;
}

std::string Session::registry_url() const {
  if (registry_address_.empty()) return {};
  return (options_.cluster.security.tls() ? "https://" : "http://") + registry_address_;
}

std::string Session::execute(std::string request, DurationNs wait_ns) {
  StatusOr<std::string> answer = driver_->execute(std::move(request));
  if (!answer.ok()) return error_of_status(answer.status());
  return finish_pending(std::move(*answer), wait_ns);
}

std::string Session::query(std::string request) {
  StatusOr<std::string> answer = driver_->call([&] {
    std::string said = simulated_.query(request);
    return driver_->turned_away().empty() ? said : with_turned_away(said);
  });
  return answer.ok() ? std::move(*answer) : error_of_status(answer.status());
}

// The operation that an answer of the controller is still to come from; empty when it is there.
static std::string pending_operation(const std::string& answer) {
  const StatusOr<cluster::json::object> parsed = cluster::parse_object(answer);
  const cluster::json::value* pending = parsed.ok() ? parsed->if_contains("pending") : nullptr;
  return pending == nullptr || !pending->is_number() ? std::string() : cluster::json::serialize(*pending);
}

std::string Session::execute_at_start(std::string request) {
  if (options_.clock != ClockMode::frozen) return execute(std::move(request));
  const StatusOr<std::string> first = driver_->execute(std::move(request));
  if (!first.ok()) return error_of_status(first.status());
  std::string answer = *first;
  const std::string operation = pending_operation(answer);
  for (DurationNs spent_ns = 0; spent_ns < kStartLimit_ns; spent_ns += kFrozenStep_ns) {
    if (pending_operation(answer).empty()) break;
    if (Status moved = driver_->advance(kFrozenStep_ns); !moved.ok()) return error_of_status(moved);
    answer = query(R"({"get":"operation","id":)" + operation + "}");
  }
  return answer;
}

DurationNs Session::limit_of_wait(DurationNs wait_ns) const {
  if (options_.clock == ClockMode::virtual_time) return std::max(wait_ns, kVirtualWait_ns);
  if (options_.clock != ClockMode::flow) return wait_ns;
  return static_cast<DurationNs>(static_cast<double>(wait_ns) * options_.rate);
}

std::string Session::no_answer_yet(const std::string& operation) const {
  const std::string_view why = options_.clock == ClockMode::frozen
                                   ? " The clock is frozen and the response takes virtual time: advance it."
                                   : "";
  return cluster::error_answer(
      "timed_out", "The call has no response yet; it is operation " + operation + "." + std::string(why));
}

// Looks at an operation until it has its answer.
static std::function<bool()> looking_for(SimulatedCluster& cluster, const std::string& operation,
                                         const std::shared_ptr<std::string>& latest) {
  return [&cluster, latest, question = R"({"get":"operation","id":)" + operation + "}"] {
    *latest = cluster.query(question);
    return latest->find("\"pending\":") == std::string::npos;
  };
}

// Answers of the controller can take virtual time: waits until they are there.
std::string Session::finish_pending(std::string answer, DurationNs wait_ns) {
  const std::string operation = pending_operation(answer);
  if (operation.empty()) return answer;
  const auto latest = std::make_shared<std::string>();
  const StatusOr<bool> there =
      driver_->wait_until(looking_for(simulated_, operation, latest), limit_of_wait(wait_ns));
  if (!there.ok()) return error_of_status(there.status());
  return *there ? *latest : no_answer_yet(operation);
}

void Session::execute(std::string request, std::function<void(std::string)> told) {
  StatusOr<std::string> answer = driver_->execute(std::move(request));
  if (!answer.ok()) return told(error_of_status(answer.status()));
  const std::string operation = pending_operation(*answer);
  if (operation.empty()) return told(std::move(*answer));
  const auto latest = std::make_shared<std::string>();
  driver_->watch(looking_for(simulated_, operation, latest), limit_of_wait(kCallWait_ns),
                 [this, operation, latest, told = std::move(told)](const StatusOr<bool>& there) {
                   if (!there.ok()) return told(error_of_status(there.status()));
                   told(*there ? *latest : no_answer_yet(operation));
                 });
}

Status Session::advance(DurationNs by_ns, bool silence_counts) {
  if (by_ns < 0) return make_status(StatusCode::kInvalidArgument, "Time does not go back.");
  if (by_ns > kLongestJump_ns) {
    return make_status(StatusCode::kInvalidArgument,
                       "One advance is at most " + std::to_string(kLongestJump_ns / kDay_ns) + " days.");
  }
  Status moved = driver_->advance(by_ns, silence_counts);
  if (moved.code() != StatusCode::kAborted) return moved;
  return make_status(StatusCode::kAborted, "Another call has ended the advance early.");
}

Status Session::end_advance() {
  const Status ended = driver_->end_jump();
  return ended.code() == StatusCode::kNotFound
             ? make_status(StatusCode::kNotFound, "No advance is in progress.")
             : ended;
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

Slice Session::recorded() const {
  return buffer_ == nullptr || driver_->in_forked_child() ? Slice() : buffer_->copy();
}

Status Session::flush_recording() {
  if (recorder_ == nullptr)
    return make_status(StatusCode::kFailedPrecondition, "This cluster is not recorded.");
  const auto flush = [this] {
    recorder_->flush();
    return recorder_->status();
  };
  const StatusOr<Status> status = driver_->call(flush);
  return status.ok() ? *status : status.status();
}

Status Session::recording_problem() {
  if (recorder_ == nullptr) return ok_status();
  Status problem;
  const Status asked = driver_->call([&] { problem = recorder_->status(); });
  return asked.ok() ? problem : recorder_->status();  // nobody writes after the end of the driver
}

Status Session::stop_recording() {
  if (recorder_ == nullptr)
    return make_status(StatusCode::kFailedPrecondition, "This cluster is not recorded.");
  const auto finish = [this] {
    recorder_->finish();
    return recorder_->status();
  };
  const StatusOr<Status> status = driver_->call(finish);
  return status.ok() ? *status : status.status();
}

}  // namespace wt::harness
