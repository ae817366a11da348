// Work for the driver's thread, from any thread, in order.
#pragma once

#include <atomic>
#include <functional>
#include <mutex>
#include <vector>

namespace wt::harness {

class Mailbox {
 public:
  using Work = std::function<void()>;

  // False once it was closed: the work will never run.
  bool put(Work work) {
    const std::lock_guard lock(mutex_);
    if (closed_) return false;
    waiting_.push_back(std::move(work));
    has_work_.store(true);
    return true;
  }
  std::vector<Work> take() {
    if (empty()) return {};
    const std::lock_guard lock(mutex_);
    has_work_.store(false);
    return std::exchange(waiting_, {});
  }
  // Every turn asks, so it takes no lock.
  bool empty() const { return !has_work_.load(); }
  // What is still in it is dropped; whoever waits for it learns that.
  void close() {
    std::vector<Work> dropped;
    const std::lock_guard lock(mutex_);
    closed_ = true;
    has_work_.store(false);
    dropped.swap(waiting_);
  }

 private:
  std::mutex mutex_;
  std::vector<Work> waiting_;
  std::atomic<bool> has_work_ = false;
  bool closed_ = false;
};

}  // namespace wt::harness
