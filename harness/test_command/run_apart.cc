#include "harness/test_command/run_apart.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "harness/host/system/environment.h"
#include "harness/host/system/files.h"
#include "harness/host/system/linux/descriptor.h"
#include "harness/host/system/linux/process_tree.h"
#include "harness/process/supervisor/channel.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/spawn.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {

namespace {

// A byte asks for a branch, and a byte brings its exit code. start_program() needs the low numbers itself.
constexpr int kTrunkLink = 100;

pid_t start_apart(const TestRun& run, const Start& start, const Descriptor& link) {
  std::error_code ignored;
  std::filesystem::create_directory(run.folder, ignored);
  const Descriptor output(open_file(run.output_file(), O_WRONLY | O_CREAT | O_APPEND));
  if (!output.is_open()) process::throw_system_problem("creating a temporary file", errno);
  Spawn spawn{own_program(), run.options(), start.environment, {{1, output.get()}, {2, output.get()}},
              start.folder,  false};
  spawn.arguments.insert(spawn.arguments.begin(), "wavetank");
  if (!run.debugger.empty()) {
    spawn.arguments.insert(spawn.arguments.end(), {"--debugger", run.debugger});
    spawn.descriptors = {{0, STDIN_FILENO}, {1, STDERR_FILENO}, {2, STDERR_FILENO}};
  }
  spawn.arguments.insert(spawn.arguments.end(), {kLaunchedOption, run.folder, "--"});
  spawn.arguments.insert(spawn.arguments.end(), start.command.begin(), start.command.end());
  if (link.is_open()) spawn.descriptors[kTrunkLink] = link.get();
  return process::spawn_child(spawn);
}

int await_apart(pid_t child, const std::function<void()>& each_second = nullptr) {
  constexpr unsigned kLooksPerSecond = 500;
  unsigned looks = 0;
  for (int status = 0; ending_signal() == 0; ::usleep(1'000'000 / kLooksPerSecond)) {
    if (each_second && ++looks % kLooksPerSecond == 0) each_second();
    if (::waitpid(child, &status, WNOHANG) == child)
      return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  }
  ::kill(child, SIGTERM);
  await_child(child);
  return 128 + ending_signal();
}

}  // namespace

int run_apart(const TestRun& run, const std::function<void()>& each_second) {
  return await_apart(start_apart(run, {run.command, environment_with({})}, Descriptor()), each_second);
}

int run_apart(const TestRun& run, const Start& start) {
  return await_apart(start_apart(run, start, Descriptor()));
}

int Trunk::run_branch(const TestRun& run, const Start& start) {
  if (is_waiting()) {
    ::send(link_.get(), "", 1, MSG_NOSIGNAL);
  } else {
    process_ = start_apart(run, start, process::open_socket_pair(link_));
  }
  if (unsigned char code = 0; await_descriptor(link_.get(), POLLIN) && ::read(link_.get(), &code, 1) == 1)
    return code;
  link_ = Descriptor();
  return await_apart(std::exchange(process_, 0));
}

void Trunk::end() {
  link_ = Descriptor();
  if (is_waiting()) await_child(std::exchange(process_, 0));
}

bool serve_branches(const std::function<void()>& prepare) {
  for (;; prepare()) {
    const pid_t branch = ::fork();
    if (branch < 0) process::throw_system_problem("starting a process", errno);
    if (branch == 0) return true;
    auto code = static_cast<unsigned char>(await_apart(branch));
    if (ending_signal() != 0 || ::send(kTrunkLink, &code, 1, MSG_NOSIGNAL) != 1 ||
        ::read(kTrunkLink, &code, 1) != 1)
      return false;
  }
}

}  // namespace wt::harness::launch
