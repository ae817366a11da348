#include "harness/launch/child.h"

#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

namespace wt::harness::launch {
namespace {

std::vector<char*> pointers(std::vector<std::string>& texts) {
  std::vector<char*> out;
  out.reserve(texts.size() + 1);
  for (std::string& text : texts) out.push_back(text.data());
  out.push_back(nullptr);
  return out;
}

// The program's own variables, but for those that are given.
std::vector<std::string> environment_with(const std::vector<std::string>& variables) {
  std::vector<std::string> all = variables;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string_view text(*variable);
    const std::string_view name = text.substr(0, text.find('=') + 1);
    bool given = false;
    for (const std::string& other : variables) given = given || (!name.empty() && other.starts_with(name));
    if (!given) all.emplace_back(text);
  }
  return all;
}

Status cannot_run(const std::string& program, int error) {
  return make_status(StatusCode::kNotFound, "Cannot run '" + program + "': " + std::strerror(error) + ".");
}

}  // namespace

std::string own_program() {
  std::error_code ignored;
  return std::filesystem::read_symlink("/proc/self/exe", ignored).string();
}

StatusOr<Child> Child::start(const std::vector<std::string>& command,
                             const std::vector<std::string>& variables) {
  std::vector<std::string> arguments = command;
  std::vector<std::string> environment = environment_with(variables);
  // This program blocks signals and ignores one; the command must not inherit that.
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t none;
  sigemptyset(&none);
  sigset_t usual;
  sigemptyset(&usual);
  sigaddset(&usual, SIGPIPE);
  posix_spawnattr_setsigmask(&attributes, &none);
  posix_spawnattr_setsigdefault(&attributes, &usual);
  // What it has started itself ends with it: all are one group. At a terminal they stay in that of the
  // program, which alone may read what is typed, and which Ctrl-C ends as a whole.
  const bool is_group = ::isatty(STDIN_FILENO) == 0;
  posix_spawnattr_setpgroup(&attributes, 0);
  posix_spawnattr_setflags(&attributes, static_cast<short>(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF |
                                                           (is_group ? POSIX_SPAWN_SETPGROUP : 0)));
  // Nor the cluster's sockets: whatever the command leaves behind would hold its ports.
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  pid_t process = 0;
  const int error = posix_spawnp(&process, arguments.front().c_str(), &files, &attributes,
                                 pointers(arguments).data(), pointers(environment).data());
  posix_spawn_file_actions_destroy(&files);
  posix_spawnattr_destroy(&attributes);
  if (error != 0) return cannot_run(command.front(), error);
  return Child(process, is_group ? -process : process);
}

Status Child::replace_this_process(std::vector<std::string> command) {
  const std::vector<char*> arguments = pointers(command);
  ::execvp(arguments.front(), arguments.data());
  return cannot_run(command.front(), errno);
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

}  // namespace wt::harness::launch
