#include "harness/cli/launch/command_run.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <set>

#include "harness/host/system/child.h"
#include "harness/host/system/linux/process_tree.h"

namespace wt::harness::launch {
namespace {

using namespace search;
using How = RunEnd::How;

constexpr DurationNs kPoll_ns = 100 * kMillisecond_ns;
constexpr DurationNs kShortPoll_ns = 5 * kMillisecond_ns;
constexpr DurationNs kClusterStart_ns = 2 * kMinute_ns;
constexpr DurationNs kLongestCheck_ns = kMinute_ns;
constexpr std::size_t kMaxCheckOutput_bytes = std::size_t{16} << 20;
// After SIGTERM the clusters get time to finish recording.
constexpr DurationNs kClusterGrace_ns = 20 * kSecond_ns;
constexpr std::array kInterrupts = {SIGINT, SIGTERM, SIGHUP};

sigset_t awaited_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int signal : kInterrupts) sigaddset(&signals, signal);
  sigaddset(&signals, SIGCHLD);
  return signals;
}

bool asks_to_end(int signal) {
  return signal != 0 && signal != SIGCHLD;
}

// It returns early when a child ends, and returns false when this process is asked to end.
bool pause_on(RunClock& clock, DurationNs duration_ns) {
  return !asks_to_end(clock.pause_for(duration_ns, awaited_signals()));
}

// The same in real time.
bool pause_for(DurationNs duration_ns) {
  RunClock machine;
  return pause_on(machine, duration_ns);
}

void redirect(int descriptor, const std::string& path, int flags) {
  const int file = ::open(path.c_str(), flags, S_IRUSR | S_IWUSR);
  if (file < 0 || file == descriptor) return;
  ::dup2(file, descriptor);
  ::close(file);
}

// Returns whether any child is left.
bool collect_children() {
  for (;;) {
    const int pid = ::waitpid(-1, nullptr, WNOHANG);
    if (pid <= 0) return pid == 0;
  }
}

// This process adopts orphans, so it has no descendant left once it has no child.
void kill_descendants() {
  while (collect_children()) {
    for (const int pid : descendants_of(::getpid())) ::kill(pid, SIGKILL);
    pause_for(kShortPoll_ns);
  }
}

json::value ready_file(const std::string& folder, std::size_t cluster) {
  return parse_or_null(read_file(cluster_folder(folder, cluster) + "/ready.json"));
}

bool is_running(int pid) {
  const std::optional<ProcessState> state = state_of_process(pid);
  return state && !state->ended;
}

void end_descendants(const RealRun& setup, DurationNs grace_ns, RunClock& clock) {
  write_file(setup.folder + "/over", "");
  std::vector<int> clusters;
  for (std::size_t number = 0; file_exists(cluster_folder(setup.folder, number)); ++number)
    clusters.push_back(static_cast<int>(number_at(ready_file(setup.folder, number), "pid")));
  for (const int pid : descendants_of(::getpid())) ::kill(pid, SIGTERM);
  for (const TimeNs start_ns = clock.now_ns(); collect_children(); pause_on(clock, kPoll_ns)) {
    const bool recording = std::any_of(clusters.begin(), clusters.end(), is_running);
    if (clock.now_ns() - start_ns > (recording ? kClusterGrace_ns : grace_ns)) break;
  }
  kill_descendants();
}

RunEnd failure(How how, std::string_view message) {
  return {how, 0, 0, std::string(message)};
}

bool is_interrupt_pending() {
  sigset_t pending;
  ::sigpending(&pending);
  return std::ranges::any_of(kInterrupts,
                             [&pending](int signal) { return sigismember(&pending, signal) == 1; });
}

// The words of `wrapper` run the shell of the check.
CheckOutput check_on(const RunClock& clock, std::vector<std::string> wrapper, const std::string& command,
                     const std::string& folder, const std::vector<std::string>& variables,
                     DurationNs limit_ns, const std::function<bool()>& pause) {
  constexpr int kTimedOut = 124;  // as timeout(1) reports it
  const std::string text = folder + "/check-output";
  const std::string errors = folder + "/check-errors";
  wrapper.insert(wrapper.begin(), {"/bin/sh", "-c", R"(exec "$@" >"$0-wrapper" 2>&1)", text});
  wrapper.insert(wrapper.end(),
                 {"/bin/sh", "-c", R"(exec /bin/sh -c "$0" >"$1" 2>"$2")", command, text, errors});
  (void)std::remove(text.c_str());
  StatusOr<Child> child = Child::start(wrapper, variables);
  if (!child.ok()) return {1, "", std::string(message_of(child.status()))};
  std::ofstream(folder + "/checks", std::ios::app)
      << json::serialize(json::object{{"event", "check"}, {"pid", std::abs(child->target())}}) << '\n';
  const auto is_too_long = [](const std::string& path) {
    std::error_code error;
    const std::uintmax_t size_bytes = std::filesystem::file_size(path, error);
    return !error && size_bytes > kMaxCheckOutput_bytes;
  };
  for (const TimeNs start_ns = clock.now_ns();
       !child->exit_code() || is_too_long(text) || is_too_long(errors);) {
    const bool floods = is_too_long(text) || is_too_long(errors);
    if (!floods && clock.now_ns() - start_ns < limit_ns && pause()) continue;
    if (!child->exit_code()) ::kill(child->target(), SIGKILL);
    return {kTimedOut, "",
            floods ? "The check printed more than 16 MiB."
                   : "The check did not end within " + std::to_string(limit_ns / kSecond_ns) + " s.",
            true};
  }
  return {*child->exit_code(), read_file(text), read_file(file_exists(text) ? errors : text + "-wrapper")};
}

// Watches the user's command, and concludes each cluster that the test is done with.
class Watch {
 public:
  Watch(const RealRun& setup, std::string check, RunClock& clock, std::vector<std::string> variables)
      : setup_(setup), check_(std::move(check)), clock_(clock), variables_(std::move(variables)) {}

  RunEnd until_end(Child& command) {
    RunEnd end = wait_for(command);
    const bool passed = end.how == How::exited && end.exit_code == 0;
    for (std::size_t cluster = 0; file_exists(cluster_folder(setup_.folder, cluster)); ++cluster) {
      if (interrupted_ || (!passed && !setup_.concludes_failed_test)) break;
      const auto pid = static_cast<int>(number_at(ready_file(setup_.folder, cluster), "pid"));
      conclude(cluster, end.how == How::exited && is_running(pid), is_running(pid));
    }
    end.is_given_up = given_up_;
    return interrupted_ ? failure(How::interrupted, "") : end;
  }

 private:
  RunEnd wait_for(Child& command) {
    TimeNs start_ns = clock_.now_ns();
    for (DurationNs look_ns = setup_.first_look_ns; !interrupted_;) {
      const DurationNs took_ns = clock_.now_ns() - start_ns;
      if (const std::optional<int> code = command.exit_code()) return {How::exited, *code, took_ns, ""};
      if (took_ns > setup_.timeout_ns || is_given_up()) return {How::timed_out, 0, took_ns, ""};
      if (setup_.is_decided && took_ns >= look_ns) {
        clock_.before_work();
        if (setup_.is_decided()) return {How::decided, 0, took_ns, ""};
        // A look replays the recording, so looking may take only a small share of the time.
        const DurationNs cost_ns = clock_.now_ns() - start_ns - took_ns;
        // Skipped time costs far less than a look, so the looks become rarer.
        look_ns = took_ns + std::max({kSecond_ns / 4, 10 * cost_ns, clock_.skips() ? took_ns / 2 : 0});
      }
      // The time that the test waits for explore does not count towards its timeout.
      const TimeNs before_ns = clock_.now_ns();
      while (const std::optional<std::size_t> cluster = closing_cluster()) conclude(*cluster, true, true);
      start_ns += clock_.now_ns() - before_ns;
      // A conclusion may have taken the signal of the command's end.
      if (interrupted_ || command.exit_code()) continue;
      const DurationNs next_ns = std::min(setup_.timeout_ns, setup_.is_decided ? look_ns : kNever_ns);
      interrupted_ = asks_to_end(clock_.pause_until(
          next_ns - (clock_.now_ns() - start_ns),
          [this] { return closing_cluster().has_value() || is_given_up(); }, awaited_signals()));
    }
    return failure(How::interrupted, "");
  }

  // Returns a fixture's cluster that waits to be concluded.
  std::optional<std::size_t> closing_cluster() const {
    for (std::size_t cluster = 1; file_exists(cluster_folder(setup_.folder, cluster)); ++cluster) {
      if (!concluded_.contains(cluster) && file_exists(cluster_folder(setup_.folder, cluster) + "/closing"))
        return cluster;
    }
    return std::nullopt;
  }

  void conclude(std::size_t cluster, bool may_wait, bool is_open) {
    if (!concluded_.insert(cluster).second) return;
    EndingHooks hooks{may_wait ? setup_.timeout_ns : 0,
                      [this](DurationNs duration_ns) { return sleep(duration_ns); }, nullptr};
    hooks.now_ns = [this] { return clock_.now_ns(); };
    if (!check_.empty() && !given_up_)
      hooks.check = [this, cluster, is_open] { return check(cluster, is_open); };
    clock_.before_work();
    setup_.conclude(cluster, hooks);
    const std::string ending = cluster_folder(setup_.folder, cluster) + "/ending.json";
    if (!file_exists(ending)) write_file(ending, "{}");
  }

  CheckOutput check(std::size_t cluster, bool is_open) {
    std::vector<std::string> variables = texts_at(ready_file(setup_.folder, cluster), "variables");
    variables.insert(variables.end(), variables_.begin(), variables_.end());
    if (is_open) variables.push_back("WAVETANK_RECORDS=" + dump_cluster(setup_.folder, cluster));
    return check_on(clock_, {}, check_, setup_.folder, variables,
                    std::min(kLongestCheck_ns, setup_.timeout_ns), [this] { return pause(kPoll_ns); });
  }

  bool is_given_up() { return given_up_ = given_up_ || (setup_.is_out_of_time && setup_.is_out_of_time()); }

  bool pause(DurationNs duration_ns) {
    interrupted_ = interrupted_ || !pause_on(clock_, duration_ns);
    return !interrupted_ && !is_given_up();
  }

  // Unlike pause(), it does not return early when a child ends.
  bool sleep(DurationNs duration_ns) {
    const TimeNs end_ns = clock_.now_ns() + duration_ns;
    while (duration_ns > 0 && pause(duration_ns)) duration_ns = end_ns - clock_.now_ns();
    clock_.before_work();
    return !interrupted_ && !is_given_up();
  }

  const RealRun& setup_;
  const std::string check_;
  RunClock& clock_;
  const std::vector<std::string> variables_;
  std::set<std::size_t> concluded_;
  bool interrupted_ = false;
  bool given_up_ = false;
};

RunEnd start_and_watch(const CommandSetup& commands, const RealRun& setup, RunClock& clock,
                       std::vector<std::string> run_variables) {
  const std::string folder_variable = std::string(kRunFolderVariable) + "=" + setup.folder;
  std::vector<std::string> serve = {own_program(), "serve", "--exit-with-parent"};
  serve.insert(serve.end(), commands.serve_options.begin(), commands.serve_options.end());
  std::vector<std::string> cluster_variables = clock.variables();
  run_variables.insert(run_variables.end(), cluster_variables.begin(), cluster_variables.end());
  cluster_variables.push_back(folder_variable);
  StatusOr<Child> cluster = Child::start(serve, cluster_variables);
  if (!cluster.ok()) return failure(How::no_cluster, message_of(cluster.status()));
  const std::string ready = cluster_folder(setup.folder, 0) + "/ready.json";
  for (const TimeNs start_ns = clock.now_ns(); !file_exists(ready);) {
    if (cluster->exit_code() || clock.now_ns() - start_ns > kClusterStart_ns)
      return failure(How::no_cluster, "The cluster did not start: " + read_file(setup.folder + "/output"));
    if (!pause_for(kShortPoll_ns)) return failure(How::interrupted, "");
  }
  std::vector<std::string> variables = texts_at(ready_file(setup.folder, 0), "variables");
  variables.push_back(folder_variable);
  variables.insert(variables.end(), run_variables.begin(), run_variables.end());
  ::dup2(STDERR_FILENO, STDOUT_FILENO);
  StatusOr<Child> command = Child::start(
      setup.runs_test ? commands.command : std::vector<std::string>{"/bin/sh", "-c", ":"}, variables);
  if (!command.ok()) return failure(How::no_command, message_of(command.status()));
  write_file(setup.folder + "/command", std::to_string(std::abs(command->target())));
  return Watch(setup, commands.check, clock, run_variables).until_end(*command);
}

}  // namespace

RunEnd perform_run(const CommandSetup& setup, const RealRun& run) {
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const std::vector<std::string> variables = prepare_run_folder(run.folder, run.number);
  redirect(STDIN_FILENO, "/dev/null", O_RDONLY);
  redirect(STDOUT_FILENO, "/dev/null", O_WRONLY);
  redirect(STDERR_FILENO, run.folder + "/output", O_WRONLY | O_CREAT | O_APPEND);
  json::object plan = run.plan;
  plan["waits_for_ending"] = true;
  if (!write_plan(run.folder, std::move(plan), variables))
    return failure(How::no_cluster, "Cannot write to '" + run.folder + "'.");
  const StatusOr<std::unique_ptr<RunClock>> clock = RunClock::create(setup.skips, setup.clock_log);
  if (!clock.ok()) return failure(How::no_cluster, message_of(clock.status()));
  RunEnd end = start_and_watch(setup, run, **clock, variables);
  end_descendants(run, setup.grace_ns, **clock);
  return end;
}

CheckOutput run_check(const std::string& command, const std::string& folder,
                      const std::vector<std::string>& serve_options,
                      const std::vector<std::string>& variables) {
  std::vector<std::string> serve = {own_program(), "serve", "--exit-with-parent"};
  serve.insert(serve.end(), serve_options.begin(), serve_options.end());
  serve.emplace_back("--");
  return check_on(RunClock(), std::move(serve), command, folder, variables, kLongestCheck_ns, [] {
    sigset_t child;
    sigemptyset(&child);
    sigaddset(&child, SIGCHLD);
    RunClock().pause_for(kPoll_ns, child);
    return !is_interrupt_pending();
  });
}

SignalScope::SignalScope(bool ends_with_parent)
    : owner_(::getpid()), parent_(ends_with_parent ? ::getppid() : 0) {
  const sigset_t signals = awaited_signals();
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  ::signal(SIGPIPE, SIG_IGN);
  // If a run's own process is killed, what it has started becomes a child of this one.
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
}

SignalScope::~SignalScope() {
  kill_descendants();
}

bool SignalScope::is_interrupted() const {
  return is_interrupt_pending() || (parent_ != 0 && ::getpid() == owner_ && ::getppid() != parent_);
}

}  // namespace wt::harness::launch
