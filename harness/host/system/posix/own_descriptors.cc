#include "harness/host/system/own_descriptors.h"

#include <pthread.h>
#include <unistd.h>

#include <atomic>
#include <mutex>
#include <set>

namespace wt::harness {
namespace {

struct Registry {
  std::mutex mutex;  // held while the process forks
  std::set<int> open;
  std::atomic<std::uint64_t> forks = 0;
};

void before_fork();
void in_parent();
void in_child();

// Never destroyed: a cluster can be a static object of the host.
Registry& registry() {
  static Registry* const only = [] {
    auto* made = new Registry;
    ::pthread_atfork(before_fork, in_parent, in_child);
    return made;
  }();
  return *only;
}

void before_fork() {
  registry().mutex.lock();
}
void in_parent() {
  registry().mutex.unlock();
}
void in_child() {
  for (const int descriptor : registry().open) ::close(descriptor);
  registry().open.clear();
  ++registry().forks;
  registry().mutex.unlock();
}

}  // namespace

int open_own(const std::function<int()>& open) {
  Registry& all = registry();
  const std::lock_guard lock(all.mutex);
  const int descriptor = open();
  if (descriptor >= 0) all.open.insert(descriptor);
  return descriptor;
}

void close_own(int descriptor) noexcept {
  Registry& all = registry();
  const std::lock_guard lock(all.mutex);
  all.open.erase(descriptor);
  ::close(descriptor);
}

std::uint64_t forks() noexcept {
  return registry().forks.load(std::memory_order_relaxed);
}

}  // namespace wt::harness
