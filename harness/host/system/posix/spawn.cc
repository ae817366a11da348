#include "harness/host/system/posix/spawn.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "harness/host/system/child.h"

#ifdef WT_LINUX_FEATURES
#include <sys/prctl.h>
#endif

namespace wt::harness {
namespace {

std::vector<char*> pointers_to(const std::vector<std::string>& words) {
  std::vector<char*> pointers(words.size() + 1);
  std::ranges::transform(words, pointers.begin(),
                         [](const std::string& word) { return const_cast<char*>(word.c_str()); });
  return pointers;
}

// The descriptors wait at low numbers while all others are closed. No target may lie among those numbers.
// Returns false if a target is beyond the limit of open files. It allocates nothing, so it may follow a fork.
template <class Actions>
bool arrange_descriptors(Actions& actions, const std::map<int, int>& descriptors) {
  const auto free_after = [&descriptors](int number) {
    const auto has_number = [&number](const auto& entry) { return entry.second == number; };
    for (++number; std::ranges::any_of(descriptors, has_number);) ++number;
    return number;
  };
  int parked = STDERR_FILENO;
  for (const auto& entry : descriptors) actions.copy(entry.second, parked = free_after(parked));
  actions.close_from(parked + 1);
  for (int standard = 0; standard <= STDERR_FILENO; ++standard) {
    if (!descriptors.contains(standard)) actions.open_null(standard);
  }
  parked = STDERR_FILENO;
  for (const auto& entry : descriptors) {
    if (!actions.copy(parked = free_after(parked), entry.first)) return false;
  }
  for (; parked > STDERR_FILENO; --parked) actions.close(parked);
  return true;
}

struct PlannedActions {
  posix_spawn_file_actions_t list{};
  int flags = POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK;

  bool copy(int source, int target) { return ::posix_spawn_file_actions_adddup2(&list, source, target) == 0; }
  void open_null(int target) { ::posix_spawn_file_actions_addopen(&list, target, "/dev/null", O_RDWR, 0); }
  void close(int descriptor) { ::posix_spawn_file_actions_addclose(&list, descriptor); }
  void close_from([[maybe_unused]] int first) {
#ifdef __APPLE__
    flags |= POSIX_SPAWN_CLOEXEC_DEFAULT;
#else
    ::posix_spawn_file_actions_addclosefrom_np(&list, first);
#endif
  }
};

#ifdef WT_LINUX_FEATURES

// They close descriptors only at the exec, which still needs that of the program.
struct ImmediateActions {
  int program;

  bool copy(int source, int target) {
    if (target == program) program = ::fcntl(program, F_DUPFD_CLOEXEC, program);
    return ::dup2(source, target) >= 0;
  }
  void open_null(int target) { copy(::open("/dev/null", O_RDWR | O_CLOEXEC), target); }
  static void close(int descriptor) { ::fcntl(descriptor, F_SETFD, FD_CLOEXEC); }
  static void close_from(int first) {
    constexpr int kCloseOnExec = 4;  // CLOSE_RANGE_CLOEXEC, which older headers lack
    ::close_range(static_cast<unsigned>(first), ~0U, kCloseOnExec);
  }
};

// posix_spawn can neither execute a descriptor nor tie a child to its parent.
pid_t fork_and_execute(const Spawn& spawn, char* const* arguments, char* const* environment) {
  if (const pid_t child = ::fork(); child != 0) return child;
  // The parent has threads, so only system calls are safe from here on.
  signal_at_parent_end(SIGKILL);
  for (int signal = 1; signal < NSIG; ++signal) {
    if (signal == SIGPIPE || !spawn.keeps_ignored_signals) std::signal(signal, SIG_DFL);
  }
  const sigset_t none{};
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  if (spawn.has_own_group) ::setpgid(0, 0);
  ImmediateActions actions{spawn.open_program};
  if (arrange_descriptors(actions, spawn.descriptors) &&
      (spawn.folder.empty() || ::chdir(spawn.folder.c_str()) == 0))
    ::fexecve(actions.program, arguments, environment);
  ::_exit(127);
}

#endif

}  // namespace

pid_t start_program(const Spawn& spawn) {
  const std::vector<char*> arguments = pointers_to(spawn.arguments);
  const std::vector<char*> environment = pointers_to(spawn.environment);
#ifdef WT_LINUX_FEATURES
  if (spawn.open_program >= 0) return fork_and_execute(spawn, arguments.data(), environment.data());
#endif
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  sigset_t signals;
  sigemptyset(&signals);
  ::posix_spawnattr_setsigmask(&attributes, &signals);
  if (!spawn.keeps_ignored_signals) sigfillset(&signals);
  sigaddset(&signals, SIGPIPE);
  ::posix_spawnattr_setsigdefault(&attributes, &signals);
  PlannedActions actions;
  ::posix_spawn_file_actions_init(&actions.list);
  if (spawn.has_own_group) actions.flags |= POSIX_SPAWN_SETPGROUP;
  if (!spawn.folder.empty()) ::posix_spawn_file_actions_addchdir_np(&actions.list, spawn.folder.c_str());
  pid_t child = 0;
  int error = EMFILE;
  if (arrange_descriptors(actions, spawn.descriptors)) {
    ::posix_spawnattr_setflags(&attributes, static_cast<short>(actions.flags));
    error = ::posix_spawnp(&child, spawn.path.c_str(), &actions.list, &attributes, arguments.data(),
                           environment.data());
  }
  ::posix_spawn_file_actions_destroy(&actions.list);
  ::posix_spawnattr_destroy(&attributes);
  errno = error;
  return error == 0 ? child : -1;
}

int await_child(pid_t child) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

std::string replace_this_process(const std::vector<std::string>& command) {
  const std::vector<char*> arguments = pointers_to(command);
  ::execvp(arguments.front(), arguments.data());
  return std::string(message_of(cannot_run(command.front(), std::strerror(errno))));
}

void signal_at_parent_end([[maybe_unused]] int signal) {
#ifdef WT_LINUX_FEATURES
  ::prctl(PR_SET_PDEATHSIG, signal);
#endif
}

}  // namespace wt::harness
