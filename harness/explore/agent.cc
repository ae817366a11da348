#include "harness/explore/agent.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <thread>
#include <utility>

#include "harness/explore/json_access.h"
#include "harness/explore/run_folder.h"
#include "harness/gateway/client_processes.h"
#include "harness/gateway/launch_watch.h"
#include "harness/simulation/rule_request.h"

namespace wt::harness::explore {
namespace {

constexpr std::chrono::seconds kBrokerDowntime(1);

thread_local std::string assigned_run_folder;

// Creating a folder is atomic, so clusters that start at the same time get different numbers.
std::optional<std::size_t> claim_number(const std::string& run_folder) {
  for (std::size_t number = 0;; ++number) {
    if (::mkdir(cluster_folder(run_folder, number).c_str(), S_IRWXU) == 0) return number;
    if (errno != EEXIST) return std::nullopt;
  }
}

Status add_rule(Session& session, const json::value& rule) {
  const StatusOr<json::object> request = rule_request(rule.as_object());
  if (!request.ok()) return request.status();
  const json::value response = parse_or_null(session.execute(json::serialize(*request)));
  if (flag_at(response, "ok")) return ok_status();
  return make_status(StatusCode::kInternal, text_at(member(response, "error"), "message"));
}

bool has_struck(cluster::Cluster& cluster, std::uint32_t rule) {
  const auto state = cluster.rules().state(rule);
  return state && state->hits > 0;
}

}  // namespace

std::vector<std::string> address_variables(const Session& session) {
  const std::string bootstrap = session.bootstrap();
  return {"KAFKA_BOOTSTRAP_SERVERS=" + bootstrap, "SPRING_KAFKA_BOOTSTRAP_SERVERS=" + bootstrap,
          "PULSAR_SERVICE_URL=" + session.pulsar_url(), "SCHEMA_REGISTRY_URL=" + session.registry_url()};
}

void Agent::assign_next_cluster(std::string run_folder) {
  assigned_run_folder = std::move(run_folder);
}

Agent::Agent(SessionOptions& options) {
  std::string run_folder = std::exchange(assigned_run_folder, "");
  if (const char* const named = std::getenv(kRunFolderVariable); run_folder.empty() && named != nullptr)
    run_folder = named;
  // Real clients cannot reach a cluster in virtual time, and only a driver's own thread serves the
  // supervisor.
  if (run_folder.empty() || options.clock == ClockMode::virtual_time || options.drive != Drive::thread)
    return;
  const std::optional<std::size_t> number = claim_number(run_folder);
  if (!number) return;
  run_folder_ = std::move(run_folder);
  number_ = *number;
  folder_ = cluster_folder(run_folder_, number_);
  plan_ = parse_or_null(read_file(run_folder_ + "/plan.json"));
  if (plan_.is_object() && number_at(plan_, "cluster") != static_cast<std::int64_t>(number_))
    plan_.get_object().erase("faults");
  if (options.recording.where == RecordingOptions::Where::file) {
    recording_to_copy_ = options.recording.path;
  } else {
    options.recording = {RecordingOptions::Where::file, folder_ + "/run.wtj"};
  }
}

Agent::~Agent() {
  std::error_code ignored;  // Explore reports a recording that is missing.
  if (!recording_to_copy_.empty())
    std::filesystem::copy_file(recording_to_copy_, folder_ + "/run.wtj", ignored);
}

Status Agent::attach(Session& session, bool fixture, const std::vector<std::string>& variables) {
  ClientProcessOptions options;
  options.root = fixture ? ::getppid() : 0;
  options.is_spared = [this](int pid) { return is_host(pid); };
  if (!run_folder_.empty()) join_run(session, variables, options);
  Status installed = session.driver().call(
      [&] { ClientProcesses::install(session.driver(), session.simulated().cluster(), std::move(options)); });
  if (!installed.ok() || run_folder_.empty()) return installed;
  for (const json::value& fault : items(member(plan_, "faults"))) {
    if (Status added = add_rule(session, member(fault, "rule")); !added.ok()) return added;
  }
  const json::object ready{{"pid", embedded_ ? 0 : ::getpid()}, {"variables", to_array(variables)}};
  is_ready_ = write_file(folder_ + "/ready.json", json::serialize(ready));
  return is_ready_ ? ok_status() : make_status(StatusCode::kInternal, "Cannot write to '" + folder_ + "'.");
}

Status Agent::attach_embedded(Session& session) {
  embedded_ = true;
  return run_folder_.empty() ? ok_status() : attach(session, false, address_variables(session));
}

void Agent::wait_for_ending() const {
  constexpr std::chrono::milliseconds kPollInterval(10);
  if (!is_ready_ || !flag_at(plan_, "waits_for_ending") || !write_file(folder_ + "/closing", "")) return;
  const auto explore = static_cast<int>(number_at(plan_, "root"));
  while (!file_exists(folder_ + "/ending.json") && !file_exists(run_folder_ + "/over") &&
         descends_from(::getpid(), explore))
    std::this_thread::sleep_for(kPollInterval);
}

void Agent::join_run(Session& session, const std::vector<std::string>& variables,
                     ClientProcessOptions& options) {
  log_.open(folder_ + "/processes");
  options.root = static_cast<int>(number_at(plan_, "root"));
  launches_ = std::make_unique<LaunchWatch>(options.root);
  options.launch_of = [this](int pid) { return launches_->first_launch_of(pid); };
  options.output = run_folder_ + "/service-output";
  options.on_event = [this, &kernel = session.simulated().kernel()](const ProcessEvent& event) {
    log(event, kernel.now() - kernel.epoch());
  };
  options.on_poll = [this, &session] {
    arm_late_rules(session);
    restart_crashed_broker(session);
    for (ReplicationFault& fault : replication_faults_) fault.poll();
  };
  options.test_has_ended = [this] { return file_exists(folder_ + "/closing"); };
  options.wants_restart = [this] { return file_exists(folder_ + "/restart"); };
  add_faults(session, options);
  if (text_at(plan_, "service").empty()) return;
  std::vector<std::string> environment = texts_at(plan_, "variables");
  environment.insert(environment.end(), variables.begin(), variables.end());
  options.service = shell_launch(text_at(plan_, "service"), text_at(plan_, "folder"), environment);
  // The service belongs to the last cluster that the test starts, which the runs without faults discover.
  options.wants_service = [this] {
    const json::value& known = member(plan_, "service_cluster");
    if (known.is_int64()) return is_ready_ && known.get_int64() == static_cast<std::int64_t>(number_);
    return is_ready_ && !file_exists(cluster_folder(run_folder_, number_ + 1));
  };
}

void Agent::add_faults(Session& session, ClientProcessOptions& options) {
  // The rules of the plan are the first of the cluster, so their ids count from 1.
  for (std::uint32_t id = 0; const json::value& fault : items(member(plan_, "faults"))) {
    const auto kind = static_cast<FaultKind>(number_at(fault, "kind"));
    options.generations[++id] = static_cast<int>(number_at(fault, "generations"));
    options.supervise = flag_at(plan_, "supervise");
    if (kind == FaultKind::crash) crash_rules_.insert(id);
    if (kind == FaultKind::deliver_twice) late_rules_[id] = member(fault, "late_rule").as_object();
    if (is_replication_fault(kind))
      add_replication_fault(session, kind, text_at(member(fault, "rule"), "topic"), id);
  }
}

void Agent::arm_late_rules(Session& session) {
  std::erase_if(late_rules_, [&session](const auto& late) {
    const auto is_held = [&] { return has_struck(session.simulated().cluster(), late.first); };
    if (!session.driver().call(is_held).value_or(false)) return false;
    // If the rule is rejected, the verdict says that the fault had no effect.
    (void)add_rule(session, late.second);
    (void)session.execute(json::serialize(json::object{{"do", "release_rule"}, {"rule", late.first}}));
    return true;
  });
}

void Agent::add_replication_fault(Session& session, FaultKind kind, const std::string& topic,
                                  std::uint32_t rule) {
  replication_faults_.emplace_back(
      session, kind, topic, rule, [this, &session](const std::string& text, bool struck) {
        // Only the driver's thread writes to the log.
        (void)session.driver().call([&] {
          const Kernel& kernel = session.simulated().kernel();
          log_ << json::serialize(json::object{{"event", "cluster"},
                                               {"text", text},
                                               {"struck", struck},
                                               {"time_ns", kernel.now() - kernel.epoch()}})
               << '\n'
               << std::flush;
        });
      });
}

void Agent::restart_crashed_broker(Session& session) {
  if (crash_rules_.empty() && !restart_at_) return;
  std::vector<std::int32_t> down;
  (void)session.driver().call([&] {
    cluster::Cluster& cluster = session.simulated().cluster();
    if (std::erase_if(crash_rules_, [&cluster](std::uint32_t rule) { return has_struck(cluster, rule); }) > 0)
      restart_at_ = std::chrono::steady_clock::now() + kBrokerDowntime;
    for (const std::int32_t broker : cluster.broker_ids()) {
      if (cluster.status(broker) == cluster::BrokerStatus::down) down.push_back(broker);
    }
  });
  if (!restart_at_ || std::chrono::steady_clock::now() < *restart_at_) return;
  restart_at_.reset();
  for (const std::int32_t broker : down)
    (void)session.driver().execute(
        json::serialize(json::object{{"do", "restart_broker"}, {"broker", broker}}));
}

// The user's command, a process that has started this cluster, or the command of `serve -- COMMAND`.
bool Agent::is_host(int pid) const {
  const std::vector<int> own_ancestors = ancestors_of(::getpid());
  if (std::count(own_ancestors.begin(), own_ancestors.end(), pid) > 0) return true;
  if (embedded_ ? pid == ::getpid() : state_of_process(pid).value_or(ProcessState{}).parent == ::getpid())
    return true;
  return !run_folder_.empty() && read_file(run_folder_ + "/command") == std::to_string(pid);
}

void Agent::describe(int pid) {
  if (!described_.insert(pid).second) return;
  const std::vector<int> ancestors = ancestors_of(pid);
  const int origin = origin_of(pid);
  const std::optional<Launch> launch = launches_->first_launch_of(origin);
  log_ << json::serialize(json::object{{"event", "process"},
                                       {"pid", pid},
                                       {"host", is_host(pid)},
                                       {"origin", origin == pid ? 0 : origin},
                                       {"arguments", to_array(launch.value_or(Launch{}).arguments)},
                                       {"ancestors", json::array(ancestors.begin(), ancestors.end())}})
       << '\n';
  describe(origin);
}

void Agent::log(const ProcessEvent& event, TimeNs time_ns) {
  constexpr std::array kNames = {"connected", "killed",  "paused", "resumed",
                                 "exited",    "started", "spared", "unstartable"};
  if (event.kind == ProcessEvent::Kind::connected) {
    describe(event.pid);
    // Only the roles need this, and they come from the runs without faults.
    if (member(plan_, "cluster").is_null() && !is_host(event.pid) && listens_on_tcp(event.pid))
      log_ << json::serialize(json::object{{"event", "listens"}, {"pid", event.pid}}) << '\n';
  }
  log_ << json::serialize(json::object{{"event", kNames.at(static_cast<std::size_t>(event.kind))},
                                       {"pid", event.pid},
                                       {"connection", event.connection},
                                       {"declared", event.declared},
                                       {"time_ns", time_ns}})
       << '\n'
       << std::flush;
}

}  // namespace wt::harness::explore
