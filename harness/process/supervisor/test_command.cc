// The command of `wavetank test`. Its clusters and their links are in its own tree, so it has no effects or
// faults.
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <re2/re2.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <fstream>

#include "harness/core/text/text.h"
#include "harness/process/supervisor/debugger.h"
#include "harness/process/supervisor/gradle_locks.h"
#include "harness/process/supervisor/pause_ledger.h"
#include "harness/process/supervisor/supervisor.h"

namespace wt::harness::process {
namespace {

// The table lacks the servers in containers, but the file of a socket that the run has made itself is new.
bool is_of_real_server(const std::string& unix_socket, std::filesystem::file_time_type run_start) {
  constexpr std::chrono::milliseconds kTickOfFileTimes(10);
  std::ifstream table("/proc/net/unix");
  for (std::string line; std::getline(table, line);) {
    if (line.ends_with(" " + unix_socket)) return true;
  }
  std::error_code error;
  return std::filesystem::is_socket(unix_socket, error) &&
         std::filesystem::last_write_time(unix_socket, error) < run_start - kTickOfFileTimes;
}

// A test may skip because of these, or assert less than it seems to.
bool can_cause_a_pass(ShimProblemKind problem) {
  return problem == problem_clock_kept || problem == problem_unknown_host ||
         problem == problem_unreachable_host || problem == problem_lost_datagram;
}

bool is_of_docker(std::int64_t port, const std::string& unix_socket, const Variables& variables) {
  if (unix_socket.ends_with("/docker.sock") || unix_socket.ends_with("/podman.sock")) return true;
  const auto host = variables.find("DOCKER_HOST");
  return host != variables.end() &&
         host->second.ends_with(unix_socket.empty() ? absl::StrCat(":", port) : unix_socket);
}

// Suites also look up hosts that must not exist, so only one that the environment names counts as a server.
bool is_named_host(const std::string& host, const Variables& variables) {
  const RE2 mention(absl::StrCat("(^|[/@,=])", RE2::QuoteMeta(host), "($|[:/,])"));
  return !host.empty() && std::ranges::any_of(variables, [&mention](const auto& variable) {
    static const RE2 kOfServer("(?i)host|url|uri|dsn|addr|server|broker|endpoint|connection");
    return variable.first != "HOSTNAME" && RE2::PartialMatch(variable.first, kOfServer) &&
           RE2::PartialMatch(variable.second, mention);
  });
}

bool only_launches(const Program& program) {
  const std::string name = std::filesystem::path(program.path).filename();
  return name == "wavetank" || name == "ctest" || name == "timeout";
}

}  // namespace

void Supervisor::send_signal(Service& service, int signal) {
  deliver(service, {ShimSignal{signal, signal == SIGINT ? kShimForeground : 0}});
}

void Supervisor::deliver(Service& service, const Message& message) {
  for_instances(service, [&](Instance& instance) { instance.arrivals.push_back({now(), message}); });
}

std::vector<pid_t> Supervisor::processes() const {
  std::vector<pid_t> all;
  for (const Instance& one : instances_) {
    if (!one.parent) continue;
    for (const pid_t process : real_processes(one.pid, one.parent->processes())) all.push_back(process);
  }
  return all;
}

bool Supervisor::handle_for_test(Instance& instance, const Message& message) {
  Terminal& terminal = *instance.service->spec.terminal;
  const auto* const problem = message.as<ShimProblem>();
  if (const auto* const print = message.as<ShimPrint>()) {
    terminal.print(print->descriptor, message.payload);
  } else if (const auto* const read = message.as<ShimRead>()) {
    if (std::optional<std::string> input = terminal.read(read->is_needed != 0))
      instance.channel.queue({ShimInput{}, *std::move(input)});
    respond(instance);
  } else if (const auto* const connect = message.as<ShimConnect>()) {
    on_outside_connection(instance, *connect, message.payload);
  } else if (message.as<ShimSend>() != nullptr) {
    terminal.send_to_tool(message.payload);
    respond(instance);
  } else if (message.as<ShimShutdown>() != nullptr || message.as<ShimClose>() != nullptr) {
    return true;  // The link to the tool ends with the run.
  } else if (const auto* const touched = message.as<ShimTouched>()) {
    terminal.note_real_file(message.payload, touched->is_new != 0);
  } else if (const auto* const counts = message.as<ShimCounts>()) {
    terminal.note_counts(counts->clusters, counts->requests, counts->simulated_calls);
  } else if (const auto* const site = message.as<ShimSite>()) {
    respond(instance, terminal.pauses().add_site(*site, message.payload));
  } else if (const auto* const section = message.as<ShimSection>()) {
    terminal.begin_section(message.payload, section->time_ns);
  } else if (const auto* const paused = message.as<ShimPaused>()) {
    terminal.pauses().note_pause(*paused);
  } else if (const auto* const passes = message.as<ShimPasses>()) {
    terminal.pauses().note_passes(*passes);
  } else if (const auto* const halt = message.as<ShimHalt>()) {
    halt->reason == halt_branch ? on_branch(instance) : on_halt(instance, *halt);
    respond(instance);
  } else if (const auto* const stuck = message.as<ShimStuck>()) {
    on_stuck(instance, *stuck, message.payload);
  } else if (problem != nullptr && problem->kind == problem_lost_datagram &&
             instance.service->spec.launch.has_real_files && is_gradle_unlock_request(message.payload) &&
             has_gradle(processes())) {
    ask_gradle_to_unlock(problem->number, message.payload);
  } else if (problem != nullptr && problem->kind == problem_warning_of_cluster) {
    terminal.note_cluster_warning(message.payload);
  } else if (problem != nullptr && problem->kind == problem_note_of_cluster) {
    terminal.note_for_failure(message.payload);
  } else if (problem != nullptr && problem->kind == problem_open_run) {
    terminal.note_open_run(problem->pid, message.payload);
  } else if (problem != nullptr && problem->kind == problem_clock_behind) {
    terminal.warn_at_once(instance.service_name + " " +
                          describe_problem(*problem, printable(message.payload)).what);
  } else if (problem != nullptr && can_cause_a_pass(problem->kind)) {
    warn(instance, describe_problem(*problem, printable(message.payload)).what);
    if (problem->kind == problem_unknown_host &&
        is_named_host(message.payload, instance.service->spec.launch.variables))
      terminal.note_hidden_server();
  } else {
    if (problem != nullptr && problem->kind == problem_clock_moved) terminal.note_advance(problem->number);
    // Runtimes try the absent calls in every run, and do without them.
    return problem != nullptr && problem->kind == problem_absent_call;
  }
  return true;
}

// A test that skips without its server would pass unnoticed, so no limit on warnings may drop this one.
void Supervisor::on_outside_connection(Instance& instance, const ShimConnect& connect,
                                       const std::string& unix_socket) {
  const std::int64_t port = connect.port;
  const ServiceSpec& spec = instance.service->spec;
  if (is_of_docker(port, unix_socket, spec.launch.variables))
    throw Problem{"process.address", kDockerProblem};
  if (unix_socket.empty() && spec.terminal->connect_to_tool(port))
    return respond(instance, ShimConnected{kToolLink});
  const bool is_new_port = unix_socket.empty() && instance.refused_ports.insert(port).second;
  if (unix_socket.empty() ? is_new_port && has_real_listener(port)
                          : is_of_real_server(unix_socket, real_start_)) {
    remarks_.warnings.insert(
        absl::StrCat(instance.service_name, " was refused at ",
                     unix_socket.empty() ? absl::StrCat("port ", port) : printable(unix_socket),
                     ", whose server is outside the simulation, so tests that need it may have skipped. "
                     "Start it inside with --postgres or --peer."));
    spec.terminal->note_hidden_server();
  } else if (is_new_port && connect.was_given_out == 0) {
    spec.terminal->note_refused_port(port);
  }
  respond(instance, ShimConnected{0});
}

// gdb attaches at the start, so that the user can set breakpoints. Other tools only look at the failure.
void Supervisor::on_halt(Instance& instance, const ShimHalt& halt) {
  const std::string& command = settings_.debugger;
  const int library = snapshots_.workspace().library();
  if (halt.reason == halt_start) {
    const Program& program =
        instance.latest_program.path.empty() ? instance.program : instance.latest_program;
    if (instance.debugged != 0 || only_launches(program)) return;
    instance.debugged = halt.real_pid;
    if (!is_gdb(command)) return;
    std::fputs(
        "wavetank: The command stands at its start. Set breakpoints and enter 'continue'. It stops again "
        "when it "
        "fails, and 'threads' prints all stacks.\n",
        stderr);
    instance.debugger = attach_debugger(halt.real_pid, program, library, command);
  } else if (halt.real_pid == instance.debugged && instance.debugged != 0 && !instance.deadlock) {
    if (is_gdb(command)) return stop_in_debugger(halt.real_pid);
    run_debugger(command, instance.service_name, halt.real_pid, instance.program, library);
  }
}

void Supervisor::on_branch(Instance& instance) {
  Terminal& terminal = *instance.service->spec.terminal;
  std::optional<Channel> frozen =
      terminal.wants_branches() && !branch_tree_ ? instance.channel.freeze() : std::nullopt;
  if (!frozen) return;
  branch_tree_ = std::make_shared<FrozenTree>(
      *std::move(frozen), processes(),
      [snapshot = instance.snapshot, pid = instance.pid] { snapshot->tree()->reap(pid); });
  HeldFiles held;
  held.add(branch_tree_->processes());
  branch_files_ = SavedFiles::save_in_place(snapshots_.workspace(), folder_.path(), held);
  const bool goes_on = !branch_files_ || terminal.branch([this] { branch_files_->restore(folder_.path()); });
  go_on_as_fork(instance, branch_tree_);
  if (!goes_on) end(instance, "the end of its branches");
}

// After SIGINT, most test runners say which test was running.
void Supervisor::on_stuck(Instance& instance, const ShimStuck& stuck, const std::string& threads) {
  if (instance.deadlock) throw Problem(*instance.deadlock);
  on_halt(instance, {halt_failure, instance.debugged});
  const std::string lines = printable_lines(threads);
  instance.deadlock = Problem{
      kDeadlockCheck,
      stuck.has_background == 0
          ? "is stuck, because all its threads wait for ever:" + lines
          : absl::StrCat(
                "is stuck, because all its threads wait for ever. For ",
                instance.service->spec.launch.wait_limit_s,
                " s of virtual time (--wait-limit), only those of clusters, clients and runtimes have run:",
                lines)};
  instance.channel.queue({ShimSignal{SIGINT, kShimForeground}});
  respond(instance);
}

// A test may expect a child to crash, and its own crash is in its exit code.
void Supervisor::note_end_in_test(const Instance& instance, const ShimEnded& end,
                                  const std::string& subject) {
  if (end.is_first_process != 0 && instance.deadlock) throw Problem(*instance.deadlock);
  if (end.cause == cause_unseen && WIFSIGNALED(end.status) && WTERMSIG(end.status) != SIGSEGV)
    judge_end(end, subject, "");
  if (end.is_first_process != 0 && !settings_.debugger.empty() && instance.debugged == 0)
    warn(instance, "ran only shells and launchers, so --debugger had no effect.");
  if (end.is_first_process != 0 && instance.has_sanitizer)
    warn(instance, "has a sanitizer, which does not look for leaks in the simulation.");
}

}  // namespace wt::harness::process
