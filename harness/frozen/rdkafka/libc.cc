// The functions of the C library through which a service waits, reads the clock, draws entropy and ends. A
// program finds these definitions first. They act on virtual time on the thread of a run, and pass every
// other call on.
#include <dlfcn.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <threads.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "harness/frozen/rdkafka/call.h"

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

// dlsym() may return the version for programs from before glibc 2.3.2, whose condition variables differ.
template <class Function>
Function* next_condition_function(const char* name) {
  void* const current = ::dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2");
  return current != nullptr ? reinterpret_cast<Function*>(current) : next_definition<Function>(name);
}

int wait_in_real_time(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                      const timespec* deadline) {
  static const auto next =
      next_definition<int(pthread_cond_t*, pthread_mutex_t*, clockid_t, const timespec*)>(
          "pthread_cond_clockwait");
  return next(condition, mutex, clock, deadline);
}

// Sleeps until the next spurious wake-up, and returns whether the deadline has come. A failed run's time
// stands still.
bool sleep_towards(ClientPort& port, clockid_t clock, const timespec& deadline) {
  const DurationNs left_ns = nanoseconds_of(deadline) - read_clock(port, clock);
  sleep_for(std::min(left_ns, kSpuriousWakeInterval_ns));
  return left_ns <= kSpuriousWakeInterval_ns || port.failed();
}

Scheduler* scheduler_of_service() {
  Scheduler* const scheduler = Scheduler::existing();
  return scheduler != nullptr && scheduler->in_service() ? scheduler : nullptr;
}

// A restart would hide the failed assertion, so the run fails too. It returns only outside a service.
void abort_service(const char* assertion, const char* file, unsigned int line) {
  Scheduler* const scheduler = scheduler_of_service();
  if (scheduler == nullptr) return;
  scheduler->port().note_failure(
      "rdkafka.abort",
      scheduler->current().name + (assertion == nullptr ? " called abort()."
                                                        : absl::StrCat(" failed the assertion '", assertion,
                                                                       "' at ", file, ":", line, ".")));
  scheduler->crash(scheduler->current(), "an abort");
  scheduler->exit(0, {});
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
  if (port == nullptr || !is_valid(deadline)) return wait_in_real_time(condition, mutex, clock, deadline);
  ::pthread_mutex_unlock(mutex);
  const bool is_over = sleep_towards(*port, clock, *deadline);
  ::pthread_mutex_lock(mutex);
  return is_over ? ETIMEDOUT : 0;
}

int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex, const timespec* deadline) {
  const ClientPort* const port = port_for(CLOCK_REALTIME);
  if (port == nullptr || !is_valid(deadline)) {
    static const auto next = next_condition_function<int(pthread_cond_t*, pthread_mutex_t*, const timespec*)>(
        "pthread_cond_timedwait");
    return next(condition, mutex, deadline);
  }
  // No function returns the clock of a condition variable, but the two clocks of a run are decades apart.
  const bool is_date = nanoseconds_of(*deadline) > port->began_ns() / 2;
  return pthread_cond_clockwait(condition, mutex, is_date ? CLOCK_REALTIME : CLOCK_MONOTONIC, deadline);
}

int cnd_timedwait(cnd_t* condition, mtx_t* mutex, const timespec* deadline) {
  const int error =
      pthread_cond_clockwait(reinterpret_cast<pthread_cond_t*>(condition),
                             reinterpret_cast<pthread_mutex_t*>(mutex), CLOCK_REALTIME, deadline);
  return error == 0 ? thrd_success : error == ETIMEDOUT ? thrd_timedout : thrd_error;
}

int timespec_get(timespec* time, int base) noexcept {
  return base == TIME_UTC && clock_gettime(CLOCK_REALTIME, time) == 0 ? base : 0;
}

// The watchdog must not abandon a service inside this wait, or destroying the condition variable would hang.
int pthread_cond_wait(pthread_cond_t* condition, pthread_mutex_t* mutex) {
  Scheduler* const scheduler = scheduler_of_service();
  if (scheduler == nullptr) {
    static const auto next =
        next_condition_function<int(pthread_cond_t*, pthread_mutex_t*)>("pthread_cond_wait");
    return next(condition, mutex);
  }
  timespec deadline{};
  next_clock_gettime(CLOCK_MONOTONIC, &deadline);
  ++deadline.tv_sec;
  Fiber* const fiber = scheduler->watchdog().guard(nullptr);
  const int error = wait_in_real_time(condition, mutex, CLOCK_MONOTONIC, &deadline);
  if (scheduler->watchdog().has_expired()) {
    ::pthread_mutex_unlock(mutex);
    scheduler->exit(0, {});
  }
  scheduler->watchdog().guard(fiber);
  return error == ETIMEDOUT ? 0 : error;
}

int sem_clockwait(sem_t* semaphore, clockid_t clock, const timespec* deadline) {
  ClientPort* const port = port_for(clock);
  if (port == nullptr || !is_valid(deadline)) {
    static const auto next = next_definition<int(sem_t*, clockid_t, const timespec*)>("sem_clockwait");
    return next(semaphore, clock, deadline);
  }
  for (bool is_over = false; ::sem_trywait(semaphore) != 0;
       is_over = sleep_towards(*port, clock, *deadline)) {
    if (!is_over) continue;
    errno = ETIMEDOUT;
    return -1;
  }
  return 0;
}

int sem_timedwait(sem_t* semaphore, const timespec* deadline) {
  return sem_clockwait(semaphore, CLOCK_REALTIME, deadline);
}

// std::random_device::operator() calls this member in libstdc++. modern-cpp-kafka draws its client.id there.
unsigned int draw_from_random_device(void* device) __asm__("_ZNSt13random_device9_M_getvalEv");
unsigned int draw_from_random_device(void* /*device*/) {
  if (Scheduler* const scheduler = scheduler_of_service())
    return static_cast<unsigned int>(scheduler->entropy().next());
  unsigned int value = 0;
  if (::getentropy(&value, sizeof value) != 0)
    throw std::system_error(errno, std::generic_category(), "getentropy");
  return value;
}

void __assert_fail(const char* assertion, const char* file, unsigned int line,
                   const char* function) noexcept {
  abort_service(assertion, file, line);
  next_definition<void(const char*, const char*, unsigned int, const char*)>("__assert_fail")(assertion, file,
                                                                                              line, function);
  __builtin_trap();
}

void abort() noexcept {
  abort_service(nullptr, nullptr, 0);
  next_definition<void()>("abort")();
  __builtin_trap();
}

void exit(int code) noexcept {
  if (Scheduler* const scheduler = scheduler_of_service())
    scheduler->exit(code, absl::StrCat("exit code ", code));
  next_definition<void(int)>("exit")(code);
  std::abort();
}

}  // extern "C"
#pragma GCC visibility pop
