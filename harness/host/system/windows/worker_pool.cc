// Windows cannot fork, so its pool never has a worker.
#include "harness/host/system/worker_pool.h"

#include <cerrno>

namespace wt::harness {

bool WorkerPool::is_available() {
  return false;
}

WorkerPool::~WorkerPool() = default;

bool WorkerPool::start(std::size_t /*id*/, const Value& /*request*/) {
  errno = ENOSYS;
  return false;
}

std::optional<WorkerPool::Done> WorkerPool::wait() {
  return std::nullopt;
}

std::size_t WorkerPool::busy() const {
  return 0;
}

}  // namespace wt::harness
