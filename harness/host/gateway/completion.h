// Tells a waiting thread that another has finished its work.
//
// std::future would do the same with atomics. ThreadSanitizer cannot see those in a library that was compiled
// without it, and would report every result that crosses threads as a race. It does see a mutex.
#pragma once

#include <condition_variable>
#include <mutex>
#include <string>

#include "sim/kernel/status.h"

namespace wt::harness {

class Completion {
 public:
  // It notifies under the lock, because the waiter may destroy this object as soon as it has the lock.
  void set_done() {
    const std::scoped_lock lock(mutex_);
    is_done_ = true;
    changed_.notify_one();
  }
  bool is_done() const {
    const std::scoped_lock lock(mutex_);
    return is_done_;
  }
  void wait() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return is_done_; });
  }

 private:
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  bool is_done_ = false;
};

// Copies of an error share its message and count their references with atomics, so a result that crosses
// threads gets a message of its own.
inline Status unshared(const Status& status) {
  return status.ok() ? status : make_status(status.code(), std::string(message_of(status)));
}
template <class Value>
StatusOr<Value> unshared(StatusOr<Value> result) {
  return result.ok() ? std::move(result) : StatusOr<Value>(unshared(result.status()));
}

}  // namespace wt::harness
