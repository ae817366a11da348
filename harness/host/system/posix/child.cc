#include "harness/host/system/child.h"

#include <absl/cleanup/cleanup.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <cstring>

#include "harness/host/system/environment.h"
#include "harness/host/system/posix/native_sockets.h"
#include "harness/host/system/posix/spawn.h"

namespace wt::harness {
namespace {

std::atomic<int> latest_target = 0;

Spawn spawn_of(const std::vector<std::string>& command, const std::vector<std::string>& variables) {
  return {.path = command.front(),
          .arguments = command,
          .environment = environment_with(variables),
          .folder = "",
          .has_own_group = false,
          .keeps_ignored_signals = true};
}

}  // namespace

StatusOr<Child> Child::start(const std::vector<std::string>& command,
                             const std::vector<std::string>& variables, const std::map<int, int>& streams) {
  Spawn spawn = spawn_of(command, variables);
  // If the program began without one of them, that number is closed or belongs to the cluster.
  for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(standard, F_GETFD) == 0) spawn.descriptors[standard] = standard;
  }
  for (const auto& [standard, descriptor] : streams) spawn.descriptors[standard] = descriptor;
  // What it has started itself ends with it: all are one group. At a terminal they stay in that of the
  // program, which alone may read what is typed, and which Ctrl-C ends as a whole.
  spawn.has_own_group = ::isatty(STDIN_FILENO) == 0;
  const pid_t process = start_program(spawn);
  if (process < 0) return cannot_run(command.front(), std::strerror(errno));
  const Child child(process, spawn.has_own_group ? -process : process);
  latest_target = child.target();
  return child;
}

std::optional<int> Child::exit_code() {
  int status = 0;
  if (code_ || ::waitpid(process_, &status, WNOHANG) != process_) return code_;
  code_ = WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
  return code_;
}

int Child::end() {
  constexpr int kPatience = 100;  // tenths of a second
  for (int waited = 0; !exit_code(); ++waited) {
    if (waited == 0) ::kill(target_, SIGTERM);
    if (waited == kPatience) ::kill(target_, SIGKILL);
    ::usleep(100'000);
  }
  return *code_;
}

void Child::end_all_on_signal() {
  const auto end_all = [](int number) {
    if (const int target = latest_target; target != 0) ::kill(target, SIGTERM);
    ::_exit(128 + number);
  };
  ::signal(SIGTERM, end_all);
  ::signal(SIGINT, end_all);
}

StatusOr<std::string> output_of_command(const std::vector<std::string>& command) {
  std::array<int, 2> ends{};
  if (!native::open_socket_pair(ends))
    return make_status(StatusCode::kResourceExhausted, std::strerror(errno));
  Spawn spawn = spawn_of(command, {});
  spawn.descriptors = {{STDOUT_FILENO, ends[1]}, {STDERR_FILENO, ends[1]}};
  const pid_t child = start_program(spawn);
  const int error = errno;
  ::close(ends[1]);
  const absl::Cleanup reap = [&] {
    ::close(ends[0]);
    if (child > 0) await_child(child);
  };
  if (child < 0) return make_status(StatusCode::kNotFound, std::strerror(error));
  std::string output;
  for (std::array<std::uint8_t, 4096> part{};;) {
    const std::ptrdiff_t count = receive_some(ends[0], part);
    if (count <= 0) return output;
    output.append(part.begin(), part.begin() + count);
  }
}

}  // namespace wt::harness
