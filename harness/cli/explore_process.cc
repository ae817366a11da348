#include "harness/cli/explore_process.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>

#include "harness/cli/child.h"
#include "harness/explore/agent.h"
#include "harness/gateway/process_tree.h"

namespace wt::harness::explore {
namespace {

using How = RunEnd::How;

constexpr DurationNs kPoll_ns = 100 * kMillisecond_ns;
constexpr DurationNs kShortPoll_ns = 5 * kMillisecond_ns;
constexpr DurationNs kClusterStart_ns = 2 * kMinute_ns;
// After SIGTERM the user's processes get a moment to clean up, and the clusters get time to finish recording.
constexpr DurationNs kProcessGrace_ns = 2 * kSecond_ns;
constexpr DurationNs kClusterGrace_ns = 20 * kSecond_ns;

TimeNs wall_now_ns() {
  return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

sigset_t awaited_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGCHLD}) sigaddset(&signals, signal);
  return signals;
}

// It returns early when a child ends, and returns false when this process is asked to end.
bool pause_for(DurationNs duration_ns) {
  const sigset_t signals = awaited_signals();
  const timespec limit{0, duration_ns};
  const int signal = ::sigtimedwait(&signals, nullptr, &limit);
  return signal < 0 || signal == SIGCHLD;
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

void end_descendants(const std::string& folder) {
  std::vector<int> clusters;
  for (std::size_t number = 0; std::filesystem::exists(cluster_folder(folder, number)); ++number) {
    const json::value ready = parse_or_null(read_file(cluster_folder(folder, number) + "/ready.json"));
    clusters.push_back(static_cast<int>(number_at(ready, "pid")));
  }
  for (const int pid : descendants_of(::getpid())) ::kill(pid, SIGTERM);
  const auto is_running = [](int pid) {
    const std::optional<ProcessState> state = state_of_process(pid);
    return state && !state->ended;
  };
  for (const TimeNs start_ns = wall_now_ns(); collect_children(); pause_for(kPoll_ns)) {
    const bool recording = std::any_of(clusters.begin(), clusters.end(), is_running);
    if (wall_now_ns() - start_ns > (recording ? kClusterGrace_ns : kProcessGrace_ns)) break;
  }
  kill_descendants();
}

RunEnd failure(How how, std::string_view message) {
  return {how, 0, 0, std::string(message)};
}

RunEnd watch(cli::Child& command, const RunSetup& setup) {
  const TimeNs start_ns = wall_now_ns();
  for (DurationNs look_ns = setup.first_look_ns;;) {
    const DurationNs took_ns = wall_now_ns() - start_ns;
    if (const std::optional<int> code = command.exit_code()) return {How::exited, *code, took_ns, ""};
    if (took_ns > setup.timeout_ns) return {How::timed_out, 0, took_ns, ""};
    if (setup.is_decided && took_ns >= look_ns) {
      if (setup.is_decided()) return {How::decided, 0, took_ns, ""};
      // A look replays the recording, so looking may take only a small share of the time.
      const DurationNs cost_ns = wall_now_ns() - start_ns - took_ns;
      look_ns = took_ns + std::max(kSecond_ns, 10 * cost_ns);
    }
    if (!pause_for(kPoll_ns)) return failure(How::interrupted, "");
  }
}

RunEnd start_and_watch(const RunSetup& setup) {
  const std::string folder_variable = std::string(kRunFolderVariable) + "=" + setup.folder;
  std::error_code error;
  std::vector<std::string> serve = {std::filesystem::read_symlink("/proc/self/exe", error).string(), "serve",
                                    "--exit-with-parent"};
  serve.insert(serve.end(), setup.serve_options.begin(), setup.serve_options.end());
  StatusOr<cli::Child> cluster = cli::Child::start(serve, {folder_variable});
  if (!cluster.ok()) return failure(How::no_cluster, message_of(cluster.status()));
  const std::string ready = cluster_folder(setup.folder, 0) + "/ready.json";
  for (const TimeNs start_ns = wall_now_ns(); !std::filesystem::exists(ready);) {
    if (cluster->exit_code() || wall_now_ns() - start_ns > kClusterStart_ns)
      return failure(How::no_cluster, "The cluster did not start: " + output_of_run(setup.folder));
    if (!pause_for(kShortPoll_ns)) return failure(How::interrupted, "");
  }
  std::vector<std::string> variables = texts_at(parse_or_null(read_file(ready)), "variables");
  variables.push_back(folder_variable);
  variables.push_back("WAVETANK_RUN=" + std::to_string(setup.number));
  ::dup2(STDERR_FILENO, STDOUT_FILENO);
  StatusOr<cli::Child> command = cli::Child::start(setup.command, variables);
  if (!command.ok()) return failure(How::no_command, message_of(command.status()));
  write_file(setup.folder + "/command", std::to_string(std::abs(command->target())));
  return watch(*command, setup);
}

}  // namespace

RunEnd perform_run(const RunSetup& setup) {
  // In a session of its own, the run does not get the terminal's Ctrl-C; the pool ends it in good order
  // instead.
  ::setsid();
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  redirect(STDIN_FILENO, "/dev/null", O_RDONLY);
  redirect(STDOUT_FILENO, "/dev/null", O_WRONLY);
  redirect(STDERR_FILENO, setup.folder + "/output", O_WRONLY | O_CREAT | O_APPEND);
  json::object plan = setup.plan;
  plan["root"] = ::getpid();
  if (!write_file(setup.folder + "/plan.json", json::serialize(plan)))
    return failure(How::no_cluster, "Cannot write to '" + setup.folder + "'.");
  RunEnd end = start_and_watch(setup);
  end_descendants(setup.folder);
  return end;
}

std::string output_of_run(const std::string& folder) {
  return read_file(folder + "/output");
}

RunPool::RunPool(bool ends_with_parent) : parent_(ends_with_parent ? ::getppid() : 0) {
  const sigset_t signals = awaited_signals();
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  ::signal(SIGPIPE, SIG_IGN);
  // If a run's own process is killed, what it has started becomes a child of this one.
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
}

RunPool::~RunPool() {
  for (const auto& [pid, id] : children_) ::kill(pid, SIGTERM);
  while (!children_.empty()) wait();
  kill_descendants();
}

bool RunPool::start(std::size_t id, const std::function<void()>& work) {
  std::fflush(nullptr);
  const int parent = ::getpid();
  const int child = ::fork();
  if (child < 0) return false;
  if (child == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGTERM);
    if (::getppid() == parent) work();
    ::_exit(0);
  }
  children_[child] = id;
  return true;
}

std::optional<std::size_t> RunPool::wait() {
  for (int pid = 0; (pid = ::waitpid(-1, nullptr, WNOHANG)) > 0;) {
    if (const auto child = children_.extract(pid); !child.empty()) return child.mapped();
  }
  if (!pause_for(kPoll_ns) || (parent_ != 0 && ::getppid() != parent_)) interrupted_ = true;
  return std::nullopt;
}

}  // namespace wt::harness::explore
