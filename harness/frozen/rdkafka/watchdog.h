// Ends a service that blocks where the scheduler cannot see it, which would otherwise hang the whole test.
#pragma once

#include <pthread.h>
#include <signal.h>

#include <atomic>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

#include "harness/frozen/rdkafka/fiber.h"

namespace wt::rdkafka {

// It watches the thread that creates it, from a thread of its own. All functions are for the watched thread.
class Watchdog {
 public:
  // The predicate is called from the other thread. A run that has failed that way gets less patience.
  explicit Watchdog(std::function<bool()> has_foreign_calls);
  Watchdog(const Watchdog&) = delete;
  Watchdog& operator=(const Watchdog&) = delete;
  ~Watchdog();

  void note_progress() noexcept { progress_.store(progress_.load() + 1, std::memory_order_relaxed); }
  // Sets the fiber that a signal abandons if it hangs, which may be null, and returns the previous one.
  Fiber* guard(Fiber* fiber) noexcept { return guarded_.exchange(fiber); }
  // Whether the patience has run out since the last progress.
  bool has_expired() const noexcept { return expired_at_ == progress_; }

 private:
  static void on_signal(int number, siginfo_t* info, void* context);
  void watch();
  void expire(std::uint64_t progress);

  const std::function<bool()> has_foreign_calls_;
  const pthread_t watched_ = ::pthread_self();
  std::atomic<std::uint64_t> progress_ = 1;
  std::atomic<std::uint64_t> expired_at_ = 0;
  std::atomic<Fiber*> guarded_ = nullptr;
  std::mutex mutex_;
  std::condition_variable stopping_;
  bool is_stopped_ = false;
  std::thread thread_;
};

}  // namespace wt::rdkafka
