#include "harness/embed/http/workers.h"

#include <utility>

namespace wt::harness {

void Workers::post(Work work) {
  const std::lock_guard<std::mutex> lock(mutex_);
  waiting_.push_back(std::move(work));
  if (waiting_.size() > idle_ && threads_.size() < most_) threads_.emplace_back([this] { run(); });
  changed_.notify_one();
}

void Workers::run() {
  std::unique_lock<std::mutex> lock(mutex_);
  for (;;) {
    ++idle_;
    changed_.wait(lock, [this] { return ending_ || !waiting_.empty(); });
    --idle_;
    if (waiting_.empty()) return;
    Work work = std::move(waiting_.front());
    waiting_.pop_front();
    lock.unlock();
    std::exchange(work, nullptr)();  // gone before the lock is back: it may hold the last of a connection
    lock.lock();
  }
}

void Workers::join() {
  std::unique_lock<std::mutex> lock(mutex_);
  ending_ = true;
  changed_.notify_all();
  while (!threads_.empty()) {
    std::list<Thread> leaving = std::exchange(threads_, {});
    lock.unlock();
    leaving.clear();
    lock.lock();
  }
  ending_ = false;
}

}  // namespace wt::harness
