#include "harness/embed/agent/process_agent.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <thread>
#include <utility>

#include "harness/embed/agent/client_processes.h"
#include "harness/embed/agent/launch_watch.h"
#include "harness/embed/agent/test_agent.h"
#include "harness/host/system/data_files.h"
#include "harness/search/names.h"
#include "harness/search/run_folder.h"

namespace wt::harness::search {
namespace {

thread_local std::string assigned_run_folder;

}  // namespace

void ProcessAgent::assign_next_cluster(std::string run_folder) {
  assigned_run_folder = std::move(run_folder);
}

ProcessAgent::ProcessAgent(SessionOptions& options) {
  std::string run_folder = std::exchange(assigned_run_folder, "");
  if (const char* const named = std::getenv(kRunFolderVariable); run_folder.empty() && named != nullptr)
    run_folder = named;
  // Real clients cannot reach a cluster in virtual time, and only a driver's own thread serves the
  // supervisor.
  if (run_folder.empty() || options.clock == ClockMode::virtual_time || options.drive != Drive::thread)
    return;
  const std::optional<std::size_t> number = claim_cluster_number(run_folder);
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

ProcessAgent::~ProcessAgent() {
  std::error_code ignored;  // Explore reports a recording that is missing.
  if (!recording_to_copy_.empty())
    std::filesystem::copy_file(recording_to_copy_, folder_ + "/run.wtj", ignored);
}

Status ProcessAgent::attach(Session& session, bool fixture, const std::vector<std::string>& variables) {
  ClientProcessOptions options;
  options.root = fixture ? ::getppid() : 0;
  options.is_spared = [this](int pid) { return is_host(pid); };
  if (!run_folder_.empty()) join_run(session, variables, options);
  Status installed = session.driver().call([&] {
    processes_ =
        &ClientProcesses::install(session.driver(), session.simulated().cluster(), std::move(options));
  });
  if (!installed.ok() || run_folder_.empty()) return installed;
  if (Status armed = steps_->arm(); !armed.ok()) return armed;
  for (const json::value& rule : items(member(plan_, "delays")))
    (void)session.execute(json::serialize(rule));  // The run then merely has the usual schedule.
  const json::object ready{{"pid", embedded_ ? 0 : ::getpid()}, {"variables", to_array(variables)}};
  is_ready_ = write_file(folder_ + "/ready.json", json::serialize(ready));
  return is_ready_ ? ok_status() : make_status(StatusCode::kInternal, "Cannot write to '" + folder_ + "'.");
}

Status ProcessAgent::attach_embedded(Session& session) {
  embedded_ = true;
  return run_folder_.empty() ? ok_status() : attach(session, false, address_variables(session));
}

void ProcessAgent::wait_for_ending() const {
  constexpr std::chrono::milliseconds kPollInterval(10);
  if (!is_ready_ || !flag_at(plan_, "waits_for_ending") || !write_file(folder_ + "/closing", "")) return;
  const auto explore = static_cast<int>(number_at(plan_, "root"));
  while (!file_exists(folder_ + "/ending.json") && !file_exists(run_folder_ + "/over") &&
         descends_from(::getpid(), explore))
    std::this_thread::sleep_for(kPollInterval);
}

void ProcessAgent::join_run(Session& session, const std::vector<std::string>& variables,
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
    steps_->poll();
    dump_if_asked(session);
  };
  options.test_has_ended = [this] { return file_exists(folder_ + "/closing"); };
  options.wants_restart = [this] { return file_exists(folder_ + "/restart"); };
  add_faults(session, options);
  if (texts_at(plan_, "services").empty()) return;
  std::vector<std::string> environment = texts_at(plan_, "variables");
  environment.insert(environment.end(), variables.begin(), variables.end());
  for (const std::string& command : texts_at(plan_, "services")) {
    if (std::optional<Launch> launch = shell_launch(command, text_at(plan_, "folder"), environment))
      options.services.push_back(*std::move(launch));
  }
  // The service belongs to the last cluster that the test starts, which the runs without faults discover.
  options.wants_service = [this] {
    const json::value& known = member(plan_, "service_cluster");
    if (known.is_int64()) return is_ready_ && known.get_int64() == static_cast<std::int64_t>(number_);
    return is_ready_ && !file_exists(cluster_folder(run_folder_, number_ + 1));
  };
}

void ProcessAgent::add_faults(Session& session, ClientProcessOptions& options) {
  const std::vector<Fault> planned = faults::faults_from_json(member(plan_, "faults"));
  for (std::uint32_t id = 0; const Fault& fault : planned) {
    options.generations[++id] = fault.target.generations;
    options.supervise = flag_at(plan_, "supervise");
  }
  FaultSteps::Hooks hooks;
  hooks.now_ns = [] {
    return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
  };
  hooks.kill = [this, &session](std::uint32_t rule, const Fault& fault) {
    std::this_thread::sleep_for(std::chrono::nanoseconds(fault.target.wait_ns));
    (void)session.driver().call([&] { processes_->kill_client_of(rule); });
  };
  hooks.log = [this, &session](const std::string& text, bool struck) {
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
  };
  steps_.emplace(session, planned, std::move(hooks));
}

void ProcessAgent::dump_if_asked(Session& session) const {
  if (!file_exists(folder_ + "/dump") || file_exists(folder_ + "/dumped")) return;
  const StatusOr<std::unique_ptr<DumpFile>> file = DumpFile::open(folder_ + "/dump.jsonl");
  const auto execute = [&session](std::string request) { return session.execute(std::move(request)); };
  const json::value response = file.ok() ? (*file)->write({}, execute) : json::object();
  write_file(folder_ + "/dumped",
             std::string(message_of(file.status())) + text_at(member(response, "error"), "message"));
}

// The user's command, a process that has started this cluster, or the command of `serve -- COMMAND`.
bool ProcessAgent::is_host(int pid) const {
  const std::vector<int> own_ancestors = ancestors_of(::getpid());
  if (std::count(own_ancestors.begin(), own_ancestors.end(), pid) > 0) return true;
  if (embedded_ ? pid == ::getpid() : state_of_process(pid).value_or(ProcessState{}).parent == ::getpid())
    return true;
  return !run_folder_.empty() && read_file(run_folder_ + "/command") == std::to_string(pid);
}

void ProcessAgent::describe(int pid) {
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

void ProcessAgent::log(const ProcessEvent& event, TimeNs time_ns) {
  constexpr std::array kNames = {"connected", "killed",  "paused", "resumed",
                                 "exited",    "started", "spared", "unstartable"};
  if (event.kind == ProcessEvent::Kind::connected) {
    describe(event.pid);
    // Only the roles need this, and they come from the runs without faults.
    if (member(plan_, "cluster").is_null() && !is_host(event.pid) && listens_on_tcp(event.pid))
      log_ << json::serialize(json::object{{"event", "listens"}, {"pid", event.pid}}) << '\n';
  }
  if (event.declared) declared_.insert(event.pid);
  if (event.kind == ProcessEvent::Kind::exited && declared_.erase(event.pid) > 0)
    write_file(run_folder_ + "/service-failed", "");
  log_ << json::serialize(json::object{{"event", kNames.at(static_cast<std::size_t>(event.kind))},
                                       {"pid", event.pid},
                                       {"connection", event.connection},
                                       {"declared", event.declared},
                                       {"time_ns", time_ns}})
       << '\n'
       << std::flush;
}

}  // namespace wt::harness::search

namespace wt::harness {

std::unique_ptr<Agent> make_agent(SessionOptions& options) {
  return search::join_test_search(options, std::make_unique<search::ProcessAgent>(options));
}

void watch_client_processes(Driver& driver, cluster::Cluster& cluster) {
  ClientProcesses::install(driver, cluster);
}

}  // namespace wt::harness
