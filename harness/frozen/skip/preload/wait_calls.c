// The functions of libc that sleep, or wait for a lock, a thread, a signal or a futex.
#include "harness/frozen/skip/preload/runtime.h"

#include <errno.h>
#include <linux/futex.h>
#include <stdarg.h>
#include <string.h>
#include <sys/syscall.h>
#include <threads.h>

static bool is_valid_limit(clockid_t clock, const struct timespec* time) {
  return (clock == CLOCK_MONOTONIC || clock == CLOCK_REALTIME) && is_valid_time(time);
}

static int wait_on_clock(clockid_t clock, const struct timespec* time, WaitUntil call, void* object) {
  return is_valid_limit(clock, time) ? wait_until(deadline_at(clock, time), call, object) : EINVAL;
}

static int to_c11_result(int error) {
  return error == 0 ? thrd_success : error == ETIMEDOUT ? thrd_timedout : thrd_error;
}

// --- sleeps ---

static int call_sleep(void* unused, const struct timespec* limit) {
  (void)unused;
  const int error = next()->clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, limit, NULL);
  return error == 0 ? ETIMEDOUT : error;
}

static int sleep_on(clockid_t clock, int flags, const struct timespec* time, struct timespec* left) {
  const bool can_sleep =
      clock == CLOCK_MONOTONIC || clock == CLOCK_REALTIME || clock == CLOCK_BOOTTIME || clock == CLOCK_TAI;
  if (!can_sleep || !is_valid_time(time) || time->tv_sec < 0)
    return next()->clock_nanosleep(clock, flags, time, left);
  const bool is_absolute = (flags & TIMER_ABSTIME) != 0;
  const int64_t deadline_ns = is_absolute ? deadline_at(clock, time) : deadline_after(time);
  const int error = wait_until(deadline_ns, call_sleep, NULL);
  if (error == EINTR && !is_absolute && left != NULL) *left = to_timespec(deadline_ns - shared_ns());
  return error == ETIMEDOUT ? 0 : error;
}

WT_EXPORT int clock_nanosleep(clockid_t clock, int flags, const struct timespec* time,
                              struct timespec* left) {
  return sleep_on(clock, flags, time, left);
}

WT_EXPORT int nanosleep(const struct timespec* duration, struct timespec* left) {
  return to_result(sleep_on(CLOCK_MONOTONIC, 0, duration, left));
}

WT_EXPORT int thrd_sleep(const struct timespec* duration, struct timespec* left) {
  const int error = sleep_on(CLOCK_MONOTONIC, 0, duration, left);
  return error == 0 ? 0 : error == EINTR ? -1 : -2;
}

WT_EXPORT int usleep(useconds_t duration_us) {
  const struct timespec duration = to_timespec((int64_t)duration_us * 1000);
  return to_result(sleep_on(CLOCK_MONOTONIC, 0, &duration, NULL));
}

WT_EXPORT unsigned sleep(unsigned duration_s) {
  struct timespec left = {duration_s, 0};
  return to_result(sleep_on(CLOCK_MONOTONIC, 0, &left, &left)) == 0 ? 0 : (unsigned)left.tv_sec;
}

// --- condition variables ---

// No function returns the clock of a condition variable, and its place differs between versions of glibc. It
// is the one bit in which two new variables with different clocks differ.
static size_t find_clock_bit(void) {
  pthread_cond_t samples[2];
  memset(samples, 0, sizeof samples);
  pthread_condattr_t attributes;
  pthread_condattr_init(&attributes);
  pthread_cond_init(&samples[0], &attributes);
  pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
  pthread_cond_init(&samples[1], &attributes);
  const unsigned char* const realtime = (const unsigned char*)&samples[0];
  const unsigned char* const monotonic = (const unsigned char*)&samples[1];
  size_t bit = 0;
  while (bit + 1 < 8 * sizeof samples[0] && ((realtime[bit / 8] ^ monotonic[bit / 8]) >> bit % 8 & 1) == 0)
    ++bit;
  return bit;
}

static clockid_t clock_of(const pthread_cond_t* condition) {
  static size_t known_bit = SIZE_MAX;
  if (WT_LOAD(known_bit) == SIZE_MAX) WT_STORE(known_bit, find_clock_bit());
  const size_t bit = WT_LOAD(known_bit);
  const unsigned char* const bytes = (const unsigned char*)condition;
  return (WT_LOAD(bytes[bit / 8]) >> bit % 8 & 1) != 0 ? CLOCK_MONOTONIC : CLOCK_REALTIME;
}

struct ConditionCall {
  pthread_cond_t* condition;
  pthread_mutex_t* mutex;
};

static int call_condition(void* object, const struct timespec* limit) {
  const struct ConditionCall* const call = object;
  return next()->pthread_cond_clockwait(call->condition, call->mutex, CLOCK_MONOTONIC, limit);
}

static int wait_on_condition(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                             const struct timespec* time) {
  struct ConditionCall call = {condition, mutex};
  return is_valid_limit(clock, time) ? wait_once_until(deadline_at(clock, time), call_condition, &call)
                                     : EINVAL;
}

WT_EXPORT int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                                     const struct timespec* time) {
  return wait_on_condition(condition, mutex, clock, time);
}

WT_EXPORT int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                                     const struct timespec* time) {
  return wait_on_condition(condition, mutex, clock_of(condition), time);
}

WT_EXPORT int cnd_timedwait(cnd_t* condition, mtx_t* mutex, const struct timespec* time) {
  return to_c11_result(
      wait_on_condition((pthread_cond_t*)condition, (pthread_mutex_t*)mutex, CLOCK_REALTIME, time));
}

// --- semaphores, locks and threads ---

static int call_semaphore(void* semaphore, const struct timespec* limit) {
  return next()->sem_clockwait(semaphore, CLOCK_MONOTONIC, limit) == 0 ? 0 : errno;
}

WT_EXPORT int sem_clockwait(sem_t* semaphore, clockid_t clock, const struct timespec* time) {
  return to_result(wait_on_clock(clock, time, call_semaphore, semaphore));
}

WT_EXPORT int sem_timedwait(sem_t* semaphore, const struct timespec* time) {
  return to_result(wait_on_clock(CLOCK_REALTIME, time, call_semaphore, semaphore));
}

static int call_mutex(void* mutex, const struct timespec* limit) {
  return next()->pthread_mutex_clocklock(mutex, CLOCK_MONOTONIC, limit);
}

WT_EXPORT int pthread_mutex_clocklock(pthread_mutex_t* mutex, clockid_t clock, const struct timespec* time) {
  return wait_on_clock(clock, time, call_mutex, mutex);
}

WT_EXPORT int pthread_mutex_timedlock(pthread_mutex_t* mutex, const struct timespec* time) {
  return wait_on_clock(CLOCK_REALTIME, time, call_mutex, mutex);
}

WT_EXPORT int mtx_timedlock(mtx_t* mutex, const struct timespec* time) {
  return to_c11_result(wait_on_clock(CLOCK_REALTIME, time, call_mutex, mutex));
}

static int call_read_lock(void* lock, const struct timespec* limit) {
  return next()->pthread_rwlock_clockrdlock(lock, CLOCK_MONOTONIC, limit);
}

WT_EXPORT int pthread_rwlock_clockrdlock(pthread_rwlock_t* lock, clockid_t clock,
                                         const struct timespec* time) {
  return wait_on_clock(clock, time, call_read_lock, lock);
}

WT_EXPORT int pthread_rwlock_timedrdlock(pthread_rwlock_t* lock, const struct timespec* time) {
  return wait_on_clock(CLOCK_REALTIME, time, call_read_lock, lock);
}

static int call_write_lock(void* lock, const struct timespec* limit) {
  return next()->pthread_rwlock_clockwrlock(lock, CLOCK_MONOTONIC, limit);
}

WT_EXPORT int pthread_rwlock_clockwrlock(pthread_rwlock_t* lock, clockid_t clock,
                                         const struct timespec* time) {
  return wait_on_clock(clock, time, call_write_lock, lock);
}

WT_EXPORT int pthread_rwlock_timedwrlock(pthread_rwlock_t* lock, const struct timespec* time) {
  return wait_on_clock(CLOCK_REALTIME, time, call_write_lock, lock);
}

struct JoinCall {
  pthread_t thread;
  void** result;
};

static int call_join(void* object, const struct timespec* limit) {
  const struct JoinCall* const call = object;
  return next()->pthread_clockjoin_np(call->thread, call->result, CLOCK_MONOTONIC, limit);
}

static int join_on_clock(pthread_t thread, void** result, clockid_t clock, const struct timespec* time) {
  struct JoinCall call = {thread, result};
  return time == NULL ? call_join(&call, NULL) : wait_on_clock(clock, time, call_join, &call);
}

WT_EXPORT int pthread_clockjoin_np(pthread_t thread, void** result, clockid_t clock,
                                   const struct timespec* time) {
  return join_on_clock(thread, result, clock, time);
}

WT_EXPORT int pthread_timedjoin_np(pthread_t thread, void** result, const struct timespec* time) {
  return join_on_clock(thread, result, CLOCK_REALTIME, time);
}

// --- signals ---

WT_EXPORT int sigtimedwait(const sigset_t* signals, siginfo_t* info, const struct timespec* duration) {
  if (!is_valid_time(duration) || duration->tv_sec < 0) return next()->sigtimedwait(signals, info, duration);
  return wait_for_signal(deadline_after(duration), signals, info);
}

// --- futexes, which Rust, Abseil and libstdc++ reach through syscall() ---

struct FutexCall {
  const uint32_t* word;
  uint32_t value;
  int flags;
  uint32_t bits;
};

static int call_futex(void* object, const struct timespec* limit) {
  const struct FutexCall* const call = object;
  const int operation = FUTEX_WAIT_BITSET | call->flags;
  return next()->syscall(SYS_futex, call->word, operation, call->value, limit, NULL, call->bits) == 0 ? 0
                                                                                                      : errno;
}

int wait_on_futex(int64_t deadline_ns, const uint32_t* word, uint32_t value, int flags, uint32_t bits) {
  struct FutexCall call = {word, value, flags, bits};
  return wait_until(deadline_ns, call_futex, &call);
}

// Returns false, and does nothing, unless the arguments are those of a futex wait with a timeout.
static bool try_futex_wait(const long* arguments, int* error) {
  const int operation = (int)arguments[1];
  const bool is_relative = (operation & FUTEX_CMD_MASK) == FUTEX_WAIT;
  if (!is_relative && (operation & FUTEX_CMD_MASK) != FUTEX_WAIT_BITSET) return false;
  const struct timespec* const time = (const struct timespec*)arguments[3];
  if (!is_valid_time(time) || time->tv_sec < 0) return false;
  const clockid_t clock = (operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  *error =
      wait_on_futex(is_relative ? deadline_after(time) : deadline_at(clock, time),
                    (const uint32_t*)arguments[0], (uint32_t)arguments[2], operation & FUTEX_PRIVATE_FLAG,
                    is_relative ? FUTEX_BITSET_MATCH_ANY : (uint32_t)arguments[5]);
  return true;
}

WT_EXPORT long syscall(long number, ...) {
  long arguments[6];
  va_list list;
  va_start(list, number);
  for (int i = 0; i < 6; ++i) arguments[i] = va_arg(list, long);
  va_end(list);
  int error = 0;
  if (number == SYS_futex && try_futex_wait(arguments, &error)) return to_result(error);
  if (number == SYS_clock_gettime && arguments[1] != 0)
    return clock_gettime((clockid_t)arguments[0], (struct timespec*)arguments[1]);
  return next()->syscall(number, arguments[0], arguments[1], arguments[2], arguments[3], arguments[4],
                         arguments[5]);
}
