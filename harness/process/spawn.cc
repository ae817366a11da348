#include "harness/process/spawn.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/personality.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "harness/process/problem.h"

namespace wt::harness::process {
namespace {

// A personality belongs to one thread, and children inherit it.
class FixedAddresses {
 public:
  FixedAddresses()
      : previous_(static_cast<unsigned>(::personality(0xffffffff))),
        holds_(::personality(previous_ | ADDR_NO_RANDOMIZE) != -1) {}
  FixedAddresses(const FixedAddresses&) = delete;
  FixedAddresses& operator=(const FixedAddresses&) = delete;
  ~FixedAddresses() { ::personality(previous_); }
  bool holds() const { return holds_; }

 private:
  unsigned previous_;
  bool holds_;
};

std::vector<char*> pointers_to(const std::vector<std::string>& words) {
  std::vector<char*> pointers(words.size() + 1);
  std::ranges::transform(words, pointers.begin(),
                         [](const std::string& word) { return const_cast<char*>(word.c_str()); });
  return pointers;
}

// The descriptors wait at low numbers while all others are closed. No target may lie among those numbers.
// Returns false if a target is beyond the limit of open files.
bool arrange_descriptors(posix_spawn_file_actions_t& actions, const std::map<int, int>& descriptors) {
  std::map<int, int> parked;
  int next = 3;
  for (const auto& [target, source] : descriptors) {
    while (std::ranges::any_of(descriptors, [next](const auto& entry) { return entry.second == next; }))
      ++next;
    ::posix_spawn_file_actions_adddup2(&actions, source, next);
    parked[target] = next++;
  }
  ::posix_spawn_file_actions_addclosefrom_np(&actions, next);
  for (int standard = 0; standard < 3; ++standard)
    ::posix_spawn_file_actions_addopen(&actions, standard, "/dev/null", O_RDWR, 0);
  for (const auto& [target, source] : parked) {
    if (::posix_spawn_file_actions_adddup2(&actions, source, target) != 0) return false;
  }
  while (--next >= 3) ::posix_spawn_file_actions_addclose(&actions, next);
  return true;
}

thread_local int kept_processor = -1;

void move_to_processor(pid_t process, int processor) {
  cpu_set_t one{};
  CPU_SET(processor, &one);
  ::sched_setaffinity(process, sizeof one, &one);
}

}  // namespace

OneProcessor::OneProcessor() : outer_(kept_processor) {
  if (::sched_getaffinity(0, sizeof allowed_, &allowed_) != 0) return;
  kept_processor = ::sched_getcpu();
  move_to_processor(0, kept_processor);
}

OneProcessor::~OneProcessor() {
  ::sched_setaffinity(0, sizeof allowed_, &allowed_);
  kept_processor = outer_;
}

void OneProcessor::bring(pid_t process, int& where) {
  if (kept_processor < 0 || where == kept_processor) return;
  where = kept_processor;
  move_to_processor(process, where);
}

bool can_fix_addresses() {
  return FixedAddresses().holds();
}

bool can_reload_programs() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur == RLIM_INFINITY;
}

pid_t spawn_child(const Spawn& spawn) {
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  sigset_t all;
  ::sigfillset(&all);
  ::posix_spawnattr_setsigdefault(&attributes, &all);
  const int flags =
      POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK | (spawn.has_own_group ? POSIX_SPAWN_SETPGROUP : 0);
  ::posix_spawnattr_setflags(&attributes, static_cast<short>(flags));
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_addchdir_np(&actions, spawn.folder.c_str());
  const FixedAddresses fixed;
  pid_t child = 0;
  int error = EMFILE;
  if (arrange_descriptors(actions, spawn.descriptors)) {
    error = ::posix_spawn(&child, spawn.path.c_str(), &actions, &attributes,
                          pointers_to(spawn.arguments).data(), pointers_to(spawn.environment).data());
  }
  ::posix_spawn_file_actions_destroy(&actions);
  ::posix_spawnattr_destroy(&attributes);
  if (error != 0) throw_system_problem("starting '" + spawn.path + "'", error);
  return child;
}

int await_child(pid_t child) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

}  // namespace wt::harness::process
