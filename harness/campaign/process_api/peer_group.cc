#include "harness/campaign/process_api/peer_group.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <filesystem>

#include "harness/campaign/process_api/supervised_processes.h"
#include "harness/campaign/run_port.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/process/supervisor/spawn.h"
#include "harness/search/command_output.h"
#include "harness/search/run_folder.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

namespace process = wt::harness::process;

constexpr std::chrono::minutes kLongestPeerStart(1);
constexpr std::chrono::minutes kLongestInsideCheck(1);
// The preparation begins so long before the runs, so that none of its files or rows comes from their future.
constexpr std::chrono::minutes kLongestPreparation(10);

// Returns a text that differs if the result of the preparation can.
std::string preparation_key(const PeerOptions& options) {
  const std::string end(1, '\0');
  const auto add_command = [&end](std::string* out, const PeerGroup::Command& command) {
    absl::StrAppend(out, absl::StrJoin(command, end), end);
  };
  std::string key = absl::StrJoin(options.prepare, end, add_command) + (options.postgres ? "postgres" : "");
  for (const Peer& peer : options.servers) add_command(&key.append(end + peer.name + end), peer.command);
  for (const auto* const texts : {&options.process.environment, &options.process.files})
    key += end + absl::StrJoin(*texts, end, absl::PairFormatter(end));
  return key;
}

}  // namespace

PeerGroup::PeerGroup(RunImpl& run, PeerOptions options, std::string common_folder)
    : run_(run), options_(std::move(options)), common_folder_(std::move(common_folder)) {}

process::Supervisor& PeerGroup::supervisor() const {
  return *supervisor_of(run_);
}

void PeerGroup::guard(const std::string& name, const std::function<void()>& action) {
  try {
    action();
  } catch (const process::Problem& problem) {
    fail_with(run_, name, problem);
  }
  run_.port().raise_failure();
}

bool PeerGroup::await(const std::function<bool()>& condition, Duration timeout) {
  const process::OneProcessor processor;
  Run run(run_);
  return Process::wait_until(run, condition, timeout);
}

const process::Service* PeerGroup::find(const std::string& name) const {
  const auto found =
      std::ranges::find(servers_, name, [](const Service* one) { return one->spec.launch.name; });
  return found == servers_.end() ? nullptr : *found;
}

// --- starting ---

void PeerGroup::begin() {
  if (supervisor_of(run_) != nullptr)
    throw Error(ErrorCode::invalid_argument, "A run has one Peers, which must precede every Process.");
  run_.arm();
  guard("The simulation", [this] { begin_processes(run_); });
  if (!options_.postgres) return;
  process::Variables variables = options_.process.environment;
  variables.merge(process::inherited_variables());
  guard("PostgreSQL",
        [&] { supervisor().export_variables(postgres_.emplace(variables).client_variables()); });
}

void PeerGroup::start() {
  begin();
  if (options_.postgres || !options_.prepare.empty()) {
    const std::shared_ptr<Preparation> prepared = preparation();
    guard("The preparation", [&] {
      supervisor().start_from(snapshots_of(run_.shared()).image_of(prepared->files), prepared->warnings);
    });
  }
  std::filesystem::create_directories(supervisor().folder() + "/" + common_folder_);
  start_servers();
}

// The snapshot of a service may serve only one start time, which therefore must not depend on the seed.
void PeerGroup::start_servers() {
  constexpr wt::DurationNs kInterval_ns = 500 * wt::kMillisecond_ns;
  const wt::TimeNs began_ns = run_.port().now_ns();
  if (postgres_) start_server({process::Postgres::kName, postgres_->server()}, true);
  for (const Peer& peer : options_.servers) start_server(peer, false);
  if (servers_.empty()) return;
  const wt::DurationNs used_ns = run_.port().now_ns() - began_ns;
  await([] { return false; }, Duration(kInterval_ns - used_ns % kInterval_ns));
}

void PeerGroup::start_server(const Peer& peer, bool is_durable) {
  // A server that goes into the background ends just after it listens.
  constexpr std::chrono::milliseconds kAfterListening(100);
  process::ServiceSpec spec = spec_of_process(peer.name, peer.command, options_.process);
  spec.role = process::Role::peer;
  spec.is_durable = is_durable;
  spec.crashes = options_.faults.crash;
  spec.is_unavailable_at_times = options_.faults.unavailable;
  spec.is_late_at_times = options_.faults.late_response;
  spec.restarts = false;
  spec.debugged_instance = run_.shared().debugged_instance(peer.name);
  guard(peer.name, [&] { servers_.push_back(&supervisor().add(std::move(spec))); });
  Service& server = *servers_.back();
  const auto has_ended = [&] { return supervisor().has_ended(server); };
  const bool listens =
      await([&] { return has_ended() || supervisor().network().has_listener(peer.name); }, kLongestPeerStart);
  if (await(has_ended, kAfterListening)) {
    run_.fail("process.start", absl::StrCat("The peer ", peer.name, " has ended with ", server.exit_reason,
                                            server.exit_code == 0 ? ". It must stay in the foreground." : ".",
                                            server.last_words));
  }
  if (!listens)
    run_.fail("process.start", "The peer " + peer.name + " listens on no port a minute after its start.");
  if (is_durable) await_postgres();
  server.spec.restarts = true;
}

void PeerGroup::await_postgres() {
  const Service& server = *servers_.front();
  const auto is_ready = [this] { return process::Postgres::is_ready(supervisor().folder()); };
  await([&] { return is_ready() || supervisor().has_ended(server); }, kLongestPeerStart);
  if (!is_ready())
    run_.fail("process.start", "PostgreSQL has not become ready for logins." + server.last_words);
}

void PeerGroup::stop_server(Service& server) {
  supervisor().terminate(server);
  await([&] { return supervisor().has_ended(server); }, options_.process.grace_period + kLongestPeerStart);
}

// --- commands ---

// On Debian, the psql on PATH is a Perl script that costs more than the query.
process::Service& PeerGroup::start_tool(const std::string& name, const Command& command,
                                        const process::Variables& variables) {
  ProcessOptions options = options_.process;
  for (const auto& [variable, value] : variables) options.environment[variable] = value;
  options.environment.merge(process::inherited_variables());
  if (postgres_) options.environment["PATH"].insert(0, postgres_->programs() + ":");
  options.restarts = false;
  process::ServiceSpec spec = spec_of_process(name, command, options);
  spec.role = process::Role::tool;
  Service* tool = nullptr;
  guard(name, [&] { tool = &supervisor().add(std::move(spec)); });
  return *tool;
}

// The supervisor mixes the two streams of a process, so they go through files.
search::CheckOutput PeerGroup::check(const Command& command, const process::Variables& variables) {
  constexpr std::uintmax_t kMostOutput_bytes = 64 << 20;
  const std::string stem = "/" WT_SCRATCH_FOLDER "/.check.";
  const std::string inside = WT_RUN_FOLDER + stem;
  if (command.empty()) throw Error(ErrorCode::invalid_argument, "The command of a check must not be empty.");
  Command redirected = {"/bin/sh", "-c", "exec \"$@\" >" + inside + "out 2>" + inside + "err", "sh"};
  redirected.insert(redirected.end(), command.begin(), command.end());
  Service& tool = start_tool("the check", redirected, variables);
  const bool has_ended = await([&] { return supervisor().has_ended(tool); }, kLongestInsideCheck);
  supervisor().remove(tool);
  const std::string outside = supervisor().folder() + stem;
  std::error_code ignored;
  if (!has_ended) return {1, "", "The check did not end within a virtual minute.", true};
  if (std::filesystem::file_size(outside + "out", ignored) > kMostOutput_bytes)
    return {1, "", "The check has printed more than 64 MiB.", true};
  return {tool.exit_code, search::read_file(outside + "out"), search::read_file(outside + "err")};
}

// --- the preparation ---

std::shared_ptr<Preparation> PeerGroup::preparation() {
  constexpr std::size_t kMostPreparations = 8;
  auto& known = run_.shared().preparations;
  const std::string key = preparation_key(options_);
  if (const auto found = known.find(key); found != known.end()) return found->second;
  const std::shared_ptr<Preparation> prepared = prepare_in_own_run();
  if (known.size() == kMostPreparations) known.clear();
  return known[key] = prepared;
}

// Neither the seed nor the faults of the run that happens to come first may reach the result.
std::shared_ptr<Preparation> PeerGroup::prepare_in_own_run() {
  Options cluster = detail::ClusterImpl::of(run_.cluster()).options();
  cluster.seed = 1;
  cluster.recording = Recording::off();
  search::Script script{{.seed = cluster.seed}};
  script.real_time = run_.script().real_time;
  const TimePoint date =
      std::max(run_.shared().date - kLongestPreparation, TimePoint(std::chrono::seconds(1)));
  RunImpl own(cluster, date, script, run_.shared(), run_.search_settings());
  auto prepared = std::make_shared<Preparation>();
  const search::Played played =
      own.play([&](Run&) { PeerGroup(own, options_, common_folder_).prepare(*prepared); });
  if (!played.failure.empty()) {
    supervisor().note_cut(played.remarks.cut);
    run_.fail(played.failure, played.failure_text);
  }
  prepared->warnings.insert(played.remarks.warnings.begin(), played.remarks.warnings.end());
  return prepared;
}

void PeerGroup::prepare(Preparation& result) {
  const wt::TimeNs began_ns = run_.port().now_ns();
  begin();
  std::filesystem::create_directories(supervisor().folder() + "/" + common_folder_);
  const std::string& folder = supervisor().folder();
  if (postgres_) {
    prepare_with("initdb", postgres_->initialisation());
    guard("PostgreSQL", [&] { process::Postgres::write_settings(folder); });
  }
  const Command creation = postgres_ ? postgres_->creation() : Command();
  if (!creation.empty() || !options_.prepare.empty()) start_servers();
  if (!creation.empty()) prepare_with("createdb", creation);
  const std::vector<std::string> topics = run_.cluster().topics();
  std::string settings = process::Postgres::altered_settings(folder);
  for (const Command& command : options_.prepare) {
    // Settings such as wal_level need a restart, and the next command may rely on them.
    if (const std::string altered = process::Postgres::altered_settings(folder);
        postgres_ && std::exchange(settings, altered) != altered) {
      stop_server(*servers_.front());
      supervisor().start(*servers_.front());
      await_postgres();
    }
    // psql goes on after an error, and exits with 0. The service would then be blamed for the schema.
    const std::string error = search::first_sql_error(prepare_with("the preparation", command));
    if (!error.empty()) result.warnings.insert("The preparation has gone on after an error: " + error);
  }
  for (const std::string& topic : run_.cluster().topics()) {
    if (std::ranges::count(topics, topic) == 0 && !topic.starts_with("__"))
      result.warnings.insert("The preparation creates the topic '" + topic +
                             "', but a run gets only its files.");
  }
  for (auto server = servers_.rbegin(); server != servers_.rend(); ++server) stop_server(**server);
  guard("The preparation", [&] {
    if (postgres_) process::Postgres::allow_wanted_log(folder);
    result.files =
        process::FolderImage::capture(snapshots_of(run_.shared()).workspace(), supervisor().folder(),
                                      began_ns, run_.port().now_ns() + wt::kSecond_ns);
  });
}

std::string PeerGroup::prepare_with(const std::string& name, const Command& command) {
  Service& tool = start_tool(name, command);
  if (!await([&] { return supervisor().has_ended(tool); }, kLongestPreparation / 2))
    run_.fail("process.start", name + " is still running after five virtual minutes.");
  if (tool.exit_code != 0)
    run_.fail("process.start", name + " has ended with " + tool.exit_reason + "." + tool.last_words);
  supervisor().remove(tool);
  return tool.output;
}

// --- the public face ---

struct Peers::State {
  RunImpl& run;
  PeerGroup group;
  std::weak_ptr<process::Supervisor> owner{};

  PeerGroup& living_group() {
    if (owner.expired()) throw Error(ErrorCode::stopped, "The run of the peers is over.");
    return group;
  }
};

Peers::Peers(Run& run, const PeerOptions& options) {
  detail::RunPort* const port = detail::RunPort::current();
  if (port == nullptr || &port->run_impl().cluster() != &run.cluster())
    throw Error(ErrorCode::invalid_argument,
                "Peers must be made by the function of their run, on its thread.");
  state_ = std::make_unique<State>(State{port->run_impl(), PeerGroup(port->run_impl(), options)});
  state_->group.start();
  state_->owner = supervisor_of(state_->run);
}

Peers::~Peers() = default;

std::string Peers::check(const std::vector<std::string>& command) {
  search::CheckOutput output = state_->living_group().check(command);
  if (output.exit_code == 0) return std::move(output.text);
  state_->run.fail("peers.check",
                   absl::StrCat("'", absl::StrJoin(command, " "), "' has failed with exit code ",
                                output.exit_code, ". ", output.errors));
}

std::string Peers::output(const std::string& name) const {
  const process::Service* const peer = state_->living_group().find(name);
  if (peer == nullptr) throw Error(ErrorCode::invalid_argument, "There is no peer '" + name + "'.");
  return peer->output;
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
