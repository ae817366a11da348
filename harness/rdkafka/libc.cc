// The functions of the C library through which a service sleeps, reads the clock and exits. A program finds
// these definitions first. They act on virtual time on the thread of a run, and pass every other call on.
#include <dlfcn.h>
#include <pthread.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <ctime>

#include "absl/strings/str_cat.h"
#include "harness/rdkafka/call.h"

namespace wt::rdkafka {
namespace {

// The monotonic clock starts here in every run. A wait of the kernel for such a time ends at once.
constexpr DurationNs kUptimeAtStart_ns = kSecond_ns;
// Nothing tells a timed wait of a notification, so it wakes up spuriously at this interval.
constexpr DurationNs kSpuriousWakeInterval_ns = 10 * kMillisecond_ns;

template <class Function>
Function* next_definition(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

// AddressSanitizer reads the clock while its allocator is locked, and dlsym uses that allocator. So the
// lookup cannot wait for the first call. The pointer is null until this library has been initialised.
const auto next_clock_gettime = next_definition<int(clockid_t, timespec*)>("clock_gettime");

bool is_wall_clock(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
}

ClientPort* port_for(clockid_t clock) {
  const bool is_monotonic = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_RAW ||
                            clock == CLOCK_MONOTONIC_COARSE || clock == CLOCK_BOOTTIME;
  return is_monotonic || is_wall_clock(clock) ? wavetank::detail::current_port() : nullptr;
}

TimeNs read_clock(ClientPort& port, clockid_t clock) {
  return port.read_clock_ns() - (is_wall_clock(clock) ? 0 : port.began_ns() - kUptimeAtStart_ns);
}

bool is_valid(const timespec* time) {
  return time != nullptr && time->tv_sec >= 0 && time->tv_nsec >= 0 && time->tv_nsec < kSecond_ns;
}

DurationNs nanoseconds_of(const timespec& time) {
  constexpr std::int64_t kMaxSeconds = kNever_ns / kSecond_ns - 1;
  return std::min<std::int64_t>(time.tv_sec, kMaxSeconds) * kSecond_ns + time.tv_nsec;
}

int sleep_for(DurationNs duration_ns) {
  const int saved_errno = errno;
  Call("sleep", CallKind::poll, nullptr, false).run(0, [duration_ns] {
    Scheduler& scheduler = *Scheduler::existing();
    scheduler.current().empty_polls = 0;
    scheduler.sleep_until(saturating_add(scheduler.now(), std::max<DurationNs>(duration_ns, 0)));
    return 0;
  });
  errno = saved_errno;
  return 0;
}

}  // namespace
}  // namespace wt::rdkafka

using namespace wt::rdkafka;

#pragma GCC visibility push(default)
extern "C" {

int clock_gettime(clockid_t clock, timespec* time) noexcept {
  ClientPort* const port = port_for(clock);
  if (port == nullptr) {
    return next_clock_gettime != nullptr ? next_clock_gettime(clock, time)
                                         : static_cast<int>(::syscall(SYS_clock_gettime, clock, time));
  }
  const wt::TimeNs now_ns = read_clock(*port, clock);
  *time = {now_ns / wt::kSecond_ns, now_ns % wt::kSecond_ns};
  return 0;
}

int gettimeofday(timeval* time, void* zone) noexcept {
  ClientPort* const port = port_for(CLOCK_REALTIME);
  if (port == nullptr) {
    static const auto next = next_definition<int(timeval*, void*)>("gettimeofday");
    return next(time, zone);
  }
  const wt::TimeNs now_ns = port->read_clock_ns();
  *time = {now_ns / wt::kSecond_ns, now_ns % wt::kSecond_ns / wt::kMicrosecond_ns};
  return 0;
}

time_t time(time_t* result) noexcept {
  ClientPort* const port = port_for(CLOCK_REALTIME);
  if (port == nullptr) {
    static const auto next = next_definition<time_t(time_t*)>("time");
    return next(result);
  }
  const time_t seconds = port->read_clock_ns() / wt::kSecond_ns;
  if (result != nullptr) *result = seconds;
  return seconds;
}

int clock_nanosleep(clockid_t clock, int flags, const timespec* time, timespec* remaining) {
  ClientPort* const port = port_for(clock);
  if (port == nullptr || !is_valid(time)) {
    static const auto next =
        next_definition<int(clockid_t, int, const timespec*, timespec*)>("clock_nanosleep");
    return next(clock, flags, time, remaining);
  }
  return sleep_for(nanoseconds_of(*time) - ((flags & TIMER_ABSTIME) != 0 ? read_clock(*port, clock) : 0));
}

int nanosleep(const timespec* duration, timespec* remaining) {
  if (port_for(CLOCK_MONOTONIC) != nullptr && is_valid(duration)) return sleep_for(nanoseconds_of(*duration));
  static const auto next = next_definition<int(const timespec*, timespec*)>("nanosleep");
  return next(duration, remaining);
}

int usleep(useconds_t microseconds) {
  if (port_for(CLOCK_MONOTONIC) != nullptr) return sleep_for(microseconds * wt::kMicrosecond_ns);
  static const auto next = next_definition<int(useconds_t)>("usleep");
  return next(microseconds);
}

unsigned int sleep(unsigned int seconds) {
  if (port_for(CLOCK_MONOTONIC) != nullptr)
    return static_cast<unsigned int>(sleep_for(seconds * wt::kSecond_ns));
  static const auto next = next_definition<unsigned int(unsigned int)>("sleep");
  return next(seconds);
}

// std::condition_variable::wait_for comes here, which services use as a sleep that can be interrupted.
int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                           const timespec* deadline) {
  ClientPort* const port = port_for(clock);
  if (port == nullptr || !is_valid(deadline)) {
    static const auto next =
        next_definition<int(pthread_cond_t*, pthread_mutex_t*, clockid_t, const timespec*)>(
            "pthread_cond_clockwait");
    return next(condition, mutex, clock, deadline);
  }
  const wt::DurationNs left_ns = nanoseconds_of(*deadline) - read_clock(*port, clock);
  ::pthread_mutex_unlock(mutex);
  sleep_for(std::min(left_ns, kSpuriousWakeInterval_ns));
  ::pthread_mutex_lock(mutex);
  return left_ns <= kSpuriousWakeInterval_ns ? ETIMEDOUT : 0;
}

void exit(int code) noexcept {
  Scheduler* const scheduler = Scheduler::existing();
  if (scheduler != nullptr && scheduler->in_service())
    scheduler->exit(code, absl::StrCat("exit code ", code));
  next_definition<void(int)>("exit")(code);
  std::abort();
}

}  // extern "C"
#pragma GCC visibility pop
