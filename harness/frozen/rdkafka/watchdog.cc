#include "harness/frozen/rdkafka/watchdog.h"

#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <utility>

#include "sim/kernel/time.h"

namespace wt::rdkafka {
namespace {

// The shared clock uses 61, the JVM 62 and Valgrind 64.
constexpr int kWatchdogSignal = 60;
// Time is counted in looks, so a stop in a debugger costs only one of them.
constexpr DurationNs kWatchdogLook_ns = 250 * kMillisecond_ns;
constexpr DurationNs kLongestBlocking_ns = 10 * kSecond_ns;
constexpr DurationNs kLongestComputing_ns = kMinute_ns;
constexpr DurationNs kShortPatience_ns = 2 * kSecond_ns;

DurationNs cpu_time_of(pthread_t thread) {
  clockid_t clock = 0;
  timespec used{};
  if (::pthread_getcpuclockid(thread, &clock) == 0) ::clock_gettime(clock, &used);
  return used.tv_sec * kSecond_ns + used.tv_nsec;
}

}  // namespace

// The new thread must take none of the program's signals.
Watchdog::Watchdog(std::function<bool()> has_foreign_calls)
    : has_foreign_calls_(std::move(has_foreign_calls)) {
  sigset_t all;
  sigset_t previous;
  sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &previous);
  thread_ = std::thread([this] { watch(); });
  ::pthread_sigmask(SIG_SETMASK, &previous, nullptr);
}

Watchdog::~Watchdog() {
  {
    const std::lock_guard lock(mutex_);
    is_stopped_ = true;
  }
  stopping_.notify_one();
  thread_.join();
}

void Watchdog::on_signal(int /*number*/, siginfo_t* info, void* /*context*/) {
  const Watchdog& self = *static_cast<const Watchdog*>(info->si_value.sival_ptr);
  if (Fiber* const fiber = self.guarded_; fiber != nullptr && self.has_expired()) fiber->leave();
}

void Watchdog::expire(std::uint64_t progress) {
  expired_at_ = progress;
  if (guarded_ == nullptr) return;
  struct sigaction action {};
  action.sa_sigaction = on_signal;
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  ::sigaction(kWatchdogSignal, &action, nullptr);
  ::pthread_sigqueue(watched_, kWatchdogSignal, sigval{.sival_ptr = this});
}

void Watchdog::watch() {
  std::uint64_t seen = 0;
  DurationNs cpu_ns = 0;
  DurationNs blocked_ns = 0;
  DurationNs computed_ns = 0;
  std::unique_lock lock(mutex_);
  while (
      !stopping_.wait_for(lock, std::chrono::nanoseconds(kWatchdogLook_ns), [this] { return is_stopped_; })) {
    const DurationNs before_ns = std::exchange(cpu_ns, cpu_time_of(watched_));
    computed_ns += cpu_ns - before_ns;
    if (cpu_ns - before_ns < kWatchdogLook_ns / 100) blocked_ns += kWatchdogLook_ns;
    if (const std::uint64_t progress = progress_; std::exchange(seen, progress) != progress)
      blocked_ns = computed_ns = 0;
    const bool is_lost = blocked_ns >= kLongestBlocking_ns || computed_ns >= kLongestComputing_ns;
    if (is_lost && has_expired() && has_foreign_calls_()) {
      std::fputs(
          "wavetank: rdkafka.thread: The test waits for a second thread that calls librdkafka, and would "
          "hang.\n",
          stderr);
      std::abort();
    }
    if (is_lost || (has_foreign_calls_() && blocked_ns + computed_ns >= kShortPatience_ns)) expire(seen);
  }
}

}  // namespace wt::rdkafka
