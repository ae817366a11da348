#include "harness/explore/agent.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "harness/explore/json_access.h"
#include "harness/gateway/client_processes.h"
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

}  // namespace

std::string cluster_folder(const std::string& run_folder, std::size_t number) {
  return run_folder + "/cluster-" + std::to_string(number);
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
  const json::value plan =
      run_folder_.empty() ? json::value() : parse_or_null(read_file(run_folder_ + "/plan.json"));
  const bool is_target = plan.is_object() && number_at(plan, "cluster") == static_cast<std::int64_t>(number_);
  ClientProcessOptions options;
  options.root = fixture ? ::getppid() : 0;
  options.is_spared = [this](int pid) { return is_host(pid); };
  if (!run_folder_.empty()) {
    log_.open(folder_ + "/processes");
    options.root = static_cast<int>(number_at(plan, "root"));
    options.supervise = is_target && flag_at(plan, "supervise");
    options.on_event = [this, &kernel = session.simulated().kernel()](const ProcessEvent& event) {
      log(event, kernel.now() - kernel.epoch());
    };
  }
  // The rules of the plan are the first of the cluster, so their ids count from 1.
  for (std::uint32_t id = 0; const json::value& rule : items(member(plan, "rules"))) {
    if (!is_target) break;
    const auto kind = static_cast<FaultKind>(items(member(plan, "kinds")).at(id++).as_int64());
    if (kind == FaultKind::crash) crash_rules_.insert(id);
    if (is_replication_fault(kind)) add_replication_fault(session, kind, text_at(rule, "topic"), id);
  }
  if (!crash_rules_.empty() || !replication_faults_.empty()) {
    options.on_poll = [this, &session] {
      restart_crashed_broker(session);
      for (ReplicationFault& fault : replication_faults_) fault.poll();
    };
  }
  Status installed = session.driver().call(
      [&] { ClientProcesses::install(session.driver(), session.simulated().cluster(), std::move(options)); });
  if (!installed.ok() || run_folder_.empty()) return installed;
  for (const json::value& rule : items(member(plan, "rules"))) {
    if (!is_target) break;
    const StatusOr<json::object> request = rule_request(rule.as_object());
    if (!request.ok()) return request.status();
    const json::value response = parse_or_null(session.execute(json::serialize(*request)));
    if (!flag_at(response, "ok"))
      return make_status(StatusCode::kInternal, text_at(member(response, "error"), "message"));
  }
  const json::object ready{{"pid", embedded_ ? 0 : ::getpid()}, {"variables", to_array(variables)}};
  if (write_file(folder_ + "/ready.json", json::serialize(ready))) return ok_status();
  return make_status(StatusCode::kInternal, "Cannot write to '" + folder_ + "'.");
}

Status Agent::attach_embedded(Session& session) {
  embedded_ = true;
  return run_folder_.empty() ? ok_status() : attach(session, false, {});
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
    const auto has_struck = [&cluster](std::uint32_t rule) {
      const auto state = cluster.rules().state(rule);
      return state && state->hits > 0;
    };
    if (std::erase_if(crash_rules_, has_struck) > 0)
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

void Agent::log(const ProcessEvent& event, TimeNs time_ns) {
  constexpr std::array kNames = {"connected", "killed", "paused", "resumed", "exited", "started", "spared"};
  if (event.kind == ProcessEvent::Kind::connected && described_.insert(event.pid).second) {
    const std::vector<int> ancestors = ancestors_of(event.pid);
    log_ << json::serialize(json::object{{"event", "process"},
                                         {"pid", event.pid},
                                         {"host", is_host(event.pid)},
                                         {"arguments", to_array(arguments_of(event.pid))},
                                         {"ancestors", json::array(ancestors.begin(), ancestors.end())}})
         << '\n';
  }
  log_ << json::serialize(json::object{{"event", kNames.at(static_cast<std::size_t>(event.kind))},
                                       {"pid", event.pid},
                                       {"connection", event.connection},
                                       {"time_ns", time_ns}})
       << '\n'
       << std::flush;
}

}  // namespace wt::harness::explore
