#include "harness/cli/clock_command.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <cstdlib>

#include "harness/cli/arguments.h"
#include "harness/frozen/skip/supervisor.h"
#include "harness/host/system/child.h"
#include "harness/host/system/linux/process_tree.h"
#include "harness/host/system/posix/spawn.h"
#include "harness/host/system/shared_clock.h"

namespace wt::harness::cli {
namespace {

constexpr const char* kClockExamples =
    "Examples:\n"
    "  wavetank clock -- pytest tests/\n"
    "  wavetank clock -- mvn test\n"
    "  wavetank clock --exempt-peer 4317 -- npm test\n"
    "\n"
    "The command, its descendants and the clusters that they start share one clock. Whenever all their "
    "threads\n"
    "are waiting, it jumps to the earliest deadline. With a single cluster, advance() moves it too.\n"
    "Nothing is skipped while the command is in contact with the outside, reads the terminal, or runs a\n"
    "static or Go program.\n"
    "wavetank exits with the command's code.";

// It tells `serve --skip-idle` that its parent is its own supervisor.
constexpr const char* kRestartedVariable = "WAVETANK_CLOCK_RESTARTED";

CLI::Option* add_exempt_peer(CLI::App& app, SkipArguments& out) {
  return app
      .add_option(
          "--exempt-peer", out.exempt_peers,
          "Skip time even while a connection with this port or Unix socket leads out of the command. Its "
          "calls may then time out falsely. Repeatable")
      ->allow_extra_args(false)
      ->option_text("PORT|PATH")
      ->check([](const std::string& text) {
        return std::string(message_of(skip::parse_exemptions({text}).status()));
      });
}

CLI::Option* add_exempt_process(CLI::App& app, SkipArguments& out) {
  return app
      .add_option("--exempt-process", out.exempt_processes,
                  "Skip time whenever the processes with this name are waiting, whatever for. Waits for them "
                  "may then time out falsely. esbuild is always exempt. Repeatable")
      ->allow_extra_args(false)
      ->option_text("NAME")
      ->check([](const std::string& name) {
        return name.empty() || name.find('/') != std::string::npos
                   ? "'" + name + "' is not a program's name without its folder."
                   : "";
      });
}

void print_line(std::string_view text) {
  std::fprintf(stderr, "wavetank: %.*s\n", static_cast<int>(text.size()), text.data());
}

void warn_of_unused_exemptions(const SkipArguments& skip) {
  const std::string reason =
      " has no effect, because an outer wavetank command runs the clock. Pass it there.";
  if (!skip.exempt_peers.empty()) print_line("warning: --exempt-peer" + reason);
  if (!skip.exempt_processes.empty()) print_line("warning: --exempt-process" + reason);
}

// Collects the orphans that have ended, and leaves the command to its Child.
void collect_orphans(int command) {
  for (;;) {
    siginfo_t ended{};
    ::waitid(P_ALL, 0, &ended, WEXITED | WNOHANG | WNOWAIT);
    if (ended.si_pid == 0 || ended.si_pid == command) return;
    ::waitpid(ended.si_pid, nullptr, 0);
  }
}

// A fixture's cluster needs a moment to notice the end of its parent.
void warn_of_survivors() {
  constexpr int kLooks = 100;
  constexpr useconds_t kPause_us = 10'000;
  for (int look = 0; look < kLooks; ++look) {
    collect_orphans(0);
    if (descendants_of(::getpid()).empty()) return;
    ::usleep(kPause_us);
  }
  for (const int pid : descendants_of(::getpid())) {
    print_line(
        "warning: " + skip::Descendants::describe_process(pid).sentence +
        " outlives the command. What it starts from now on cannot load the clock, and gets the real time.");
  }
}

sigset_t block_supervisor_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGCHLD}) sigaddset(&signals, signal);
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  ::signal(SIGPIPE, SIG_IGN);
  return signals;
}

// With a `parent`, the command is asked to end when that process has.
int supervise_command(const SkipArguments& skip, const std::vector<std::string>& command,
                      std::vector<std::string> variables, int parent) {
  constexpr DurationNs kParentPoll_ns = 200 * kMillisecond_ns;
  const sigset_t signals = block_supervisor_signals();
  const TimeNs start_ns = system_wall_clock().monotonic_ns();
  const StatusOr<std::unique_ptr<skip::Supervisor>> created = skip::Supervisor::create(
      skip.exemptions(), [](const skip::Obstacle& obstacle) { print_line("warning: " + obstacle.sentence); });
  if (!created.ok()) {
    print_line(message_of(created.status()));
    return 1;
  }
  skip::Supervisor& supervisor = **created;
  for (std::string& variable : supervisor.variables()) variables.push_back(std::move(variable));
  StatusOr<Child> child = Child::start(command, variables);
  if (!child.ok()) {
    print_line(message_of(child.status()));
    return kExitNoCommand;
  }
  while (!child->exit_code()) {
    const std::optional<siginfo_t> signal =
        supervisor.run_until(kNever_ns, signals, parent == 0 ? kNever_ns : kParentPoll_ns);
    if (parent != 0 && ::getppid() != parent) {
      ::kill(child->target(), SIGTERM);
      parent = 0;
    }
    if (!signal) continue;
    // A terminal signals its whole process group, and so has reached a command that is in this one.
    const bool has_reached_command = signal->si_code == SI_KERNEL && child->target() > 0;
    if (signal->si_signo == SIGCHLD) {
      collect_orphans(std::abs(child->target()));
    } else if (!has_reached_command) {
      ::kill(child->target(), signal->si_signo);
    }
  }
  const DurationNs took_ns = system_wall_clock().monotonic_ns() - start_ns;
  const std::string culprit = supervisor.culprit();
  supervisor.correct_timeouts();
  warn_of_survivors();
  print_line(skip::skipped_text(supervisor.skipped_ns(), took_ns, culprit));
  return *child->exit_code();
}

}  // namespace

skip::Exemptions SkipArguments::exemptions() const {
  skip::Exemptions all = skip::parse_exemptions(exempt_peers).value();
  all.processes.insert(all.processes.end(), exempt_processes.begin(), exempt_processes.end());
  return all;
}

void add_skip_options(CLI::App& app, SkipArguments& out) {
  CLI::Option* const skip_idle =
      app.add_flag("--skip-idle", out.is_on,
                   "Put the command on the cluster's clock, and skip the time in which both are waiting");
  add_exempt_peer(app, out)->needs(skip_idle);
  add_exempt_process(app, out)->needs(skip_idle);
}

void add_clock_command(CLI::App& app, ClockArguments& out) {
  CLI::App& clock_app = *app.add_subcommand(
      "clock", "Older feature: run '-- COMMAND' and its clusters on one clock that skips idle time");
  clock_app.footer(kClockExamples);
  add_exempt_peer(clock_app, out.skip);
  add_exempt_process(clock_app, out.skip);
}

int run_on_clock(const ClockArguments& arguments) {
  if (!process_wall_clock().is_shared()) return supervise_command(arguments.skip, arguments.command, {}, 0);
  warn_of_unused_exemptions(arguments.skip);
  print_line(replace_this_process(arguments.command));
  return kExitNoCommand;
}

std::optional<int> restart_on_clock(const SkipArguments& skip, const std::vector<std::string>& arguments,
                                    bool exits_with_parent) {
  const bool is_restarted = std::getenv(kRestartedVariable) != nullptr;
  ::unsetenv(kRestartedVariable);
  if (process_wall_clock().is_shared()) {
    // Whoever kills the process that they have started means the cluster.
    if (is_restarted) ::prctl(PR_SET_PDEATHSIG, SIGTERM);
    if (!is_restarted) warn_of_unused_exemptions(skip);
    return std::nullopt;
  }
  if (is_restarted) {
    print_line(
        "Idle time cannot be skipped here, because the program does not load the clock's preload library.");
    return 1;
  }
  std::vector<std::string> command = {own_program()};
  command.insert(command.end(), arguments.begin(), arguments.end());
  return supervise_command(skip, command, {std::string(kRestartedVariable) + "=1"},
                           exits_with_parent ? ::getppid() : 0);
}

}  // namespace wt::harness::cli
