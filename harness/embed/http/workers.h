// Threads for what may take a while. They come when there is work for them, since most clusters never need
// more than one, and stay until the end.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <list>
#include <mutex>

#include "absl/functional/any_invocable.h"
#include "harness/host/system/thread.h"

namespace wt::harness {

class Workers {
 public:
  using Work = absl::AnyInvocable<void()>;

  explicit Workers(std::size_t most) : most_(most) {}
  Workers(const Workers&) = delete;
  Workers& operator=(const Workers&) = delete;
  ~Workers() { join(); }

  void post(Work work);
  // Returns when all work is done and the threads have ended.
  void join();

 private:
  void run();

  const std::size_t most_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Work> waiting_;
  std::list<Thread> threads_;
  std::size_t idle_ = 0;
  bool ending_ = false;
};

}  // namespace wt::harness
