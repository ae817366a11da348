// Timer descriptors, POSIX timers and alarms.
//
// The kernel keeps running these timers, in real time. A thread of this library waits for the earliest one on
// the shared clock, and then takes the time that was skipped meanwhile off the kernel's timer.
#include "harness/frozen/skip/preload/runtime.h"

#include <errno.h>
#include <linux/futex.h>
#include <sys/syscall.h>

enum TimerKind { no_timer, descriptor_timer, posix_timer, alarm_timer };

struct Timer {
  enum TimerKind kind;
  intptr_t id;
  int64_t deadline_ns;  // It is 0 while the timer is not armed.
  int64_t skipped_ns;   // The kernel's timer was set with this value of ClockPage::skipped_ns.
};

enum { kMostTimers = 1024 };
// A timer that is this close to its expiry is left alone, or it could expire twice.
static const int64_t kAboutToExpire_ns = 200000;
static const int64_t kNoDeadline_ns = INT64_MAX;

static pthread_mutex_t timers_mutex = PTHREAD_MUTEX_INITIALIZER;
static struct Timer timers[kMostTimers];
static int timers_used;
static bool has_watcher;
static int64_t watched_deadline_ns;
static uint32_t watcher_wakes;

void forget_timers_after_fork(void) {
  timers_mutex = (pthread_mutex_t)PTHREAD_MUTEX_INITIALIZER;
  timers_used = 0;
  has_watcher = false;
}

// Signal handlers set timers too, so no signal may arrive while the mutex is held.
static sigset_t lock_timers(void) {
  sigset_t all;
  sigset_t previous;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &previous);
  pthread_mutex_lock(&timers_mutex);
  return previous;
}

static void unlock_timers(const sigset_t* previous) {
  pthread_mutex_unlock(&timers_mutex);
  pthread_sigmask(SIG_SETMASK, previous, NULL);
}

static struct Timer* find_timer(enum TimerKind kind, intptr_t id) {
  for (int i = 0; i < timers_used; ++i) {
    if (timers[i].kind == kind && timers[i].id == id) return &timers[i];
  }
  return NULL;
}

static struct Timer* add_timer(enum TimerKind kind, intptr_t id) {
  struct Timer* timer = find_timer(no_timer, 0);
  if (timer == NULL && timers_used < kMostTimers) timer = &timers[timers_used++];
  if (timer != NULL) *timer = (struct Timer){kind, id, 0, 0};
  if (timer == NULL) WT_STORE(page()->overflowed_pid, getpid());
  return timer;
}

// A POSIX timer keeps its entry, which says that it does not measure CPU time.
static void disarm(struct Timer* timer) {
  *timer = timer->kind == posix_timer ? (struct Timer){posix_timer, timer->id, 0, 0} : (struct Timer){0};
}

// --- the kernel's timers ---

static struct timeval to_timeval(struct timespec time) {
  const long rounded_us = (time.tv_nsec + 999) / 1000;
  return (struct timeval){time.tv_sec + rounded_us / 1000000, rounded_us % 1000000};
}

static struct itimerval to_itimerval(struct itimerspec setting) {
  return (struct itimerval){to_timeval(setting.it_interval), to_timeval(setting.it_value)};
}

static struct itimerspec to_itimerspec(struct itimerval setting) {
  return (struct itimerspec){{setting.it_interval.tv_sec, setting.it_interval.tv_usec * 1000},
                             {setting.it_value.tv_sec, setting.it_value.tv_usec * 1000}};
}

static int get_in_kernel(enum TimerKind kind, intptr_t id, struct itimerspec* setting) {
  if (kind == descriptor_timer) return next()->timerfd_gettime((int)id, setting);
  if (kind == posix_timer) return next()->timer_gettime((timer_t)id, setting);
  struct itimerval current = {{0, 0}, {0, 0}};
  const int result = next()->getitimer(ITIMER_REAL, &current);
  *setting = to_itimerspec(current);
  return result;
}

static int set_in_kernel(enum TimerKind kind, intptr_t id, int flags, const struct itimerspec* setting,
                         struct itimerspec* previous) {
  if (kind == descriptor_timer) return next()->timerfd_settime((int)id, flags, setting, previous);
  if (kind == posix_timer) return next()->timer_settime((timer_t)id, flags, setting, previous);
  const struct itimerval wanted = to_itimerval(*setting);
  struct itimerval replaced = {{0, 0}, {0, 0}};
  const int result = next()->setitimer(ITIMER_REAL, &wanted, &replaced);
  if (previous != NULL) *previous = to_itimerspec(replaced);
  return result;
}

// A time of zero means that the timer is not armed, so it neither changes nor arises.
static void bring_forward(struct timespec* time, int64_t by_ns) {
  if (!is_valid_time(time) || to_ns(time) == 0 || by_ns == 0) return;
  *time = to_timespec(to_ns(time) > by_ns ? to_ns(time) - by_ns : 1);
}

static struct AlarmSlot* own_alarm_slot(void) {
  return &page()->alarms[getpid() % kAlarmSlots];
}

static void note_setting(struct Timer* timer, int64_t skipped_ns) {
  timer->skipped_ns = skipped_ns;
  if (timer->kind != alarm_timer) return;
  WT_STORE(own_alarm_slot()->pid, getpid());
  WT_STORE(own_alarm_slot()->skipped_ns, skipped_ns);
}

// --- the watching thread ---

static bool has_unread_expiry(const struct Timer* timer) {
  struct pollfd descriptor = {(int)timer->id, POLLIN, 0};
  return timer->kind == descriptor_timer && next()->poll(&descriptor, 1, 0) > 0;
}

static void catch_up(struct Timer* timer) {
  const int64_t skipped_ns = WT_LOAD(page()->skipped_ns);
  struct itimerspec setting;
  if (get_in_kernel(timer->kind, timer->id, &setting) != 0 || to_ns(&setting.it_value) == 0) {
    disarm(timer);
    return;
  }
  // Setting a timer descriptor would discard an expiry that has not been read.
  if (skipped_ns > timer->skipped_ns && to_ns(&setting.it_value) > kAboutToExpire_ns &&
      !has_unread_expiry(timer)) {
    bring_forward(&setting.it_value, skipped_ns - timer->skipped_ns);
    set_in_kernel(timer->kind, timer->id, 0, &setting, NULL);
  }
  const int64_t left_ns = to_ns(&setting.it_value);
  note_setting(timer, skipped_ns);
  timer->deadline_ns =
      real_ns(CLOCK_MONOTONIC) + skipped_ns + (left_ns > kAboutToExpire_ns ? left_ns : kAboutToExpire_ns);
}

static void* watch_timers(void* unused) {
  pthread_setname_np(pthread_self(), WT_TIMER_THREAD);
  for (;;) {
    pthread_mutex_lock(&timers_mutex);
    int64_t earliest_ns = kNoDeadline_ns;
    for (struct Timer* timer = timers; timer < timers + timers_used; ++timer) {
      if (timer->deadline_ns != 0 && timer->deadline_ns <= shared_ns()) catch_up(timer);
      if (timer->deadline_ns != 0 && timer->deadline_ns < earliest_ns) earliest_ns = timer->deadline_ns;
    }
    watched_deadline_ns = earliest_ns;
    const uint32_t wakes = watcher_wakes;
    pthread_mutex_unlock(&timers_mutex);
    if (earliest_ns == kNoDeadline_ns) {
      next()->syscall(SYS_futex, &watcher_wakes, FUTEX_WAIT_PRIVATE, wakes, NULL);
    } else {
      wait_on_futex(earliest_ns, &watcher_wakes, wakes, FUTEX_PRIVATE_FLAG, FUTEX_BITSET_MATCH_ANY);
    }
  }
  return unused;
}

// The new thread inherits the mask of lock_timers(), and so takes none of the program's signals.
static void watch(int64_t deadline_ns) {
  if (!has_watcher) {
    pthread_t watcher;
    has_watcher = pthread_create(&watcher, NULL, watch_timers, NULL) == 0;
    if (!has_watcher) WT_STORE(page()->overflowed_pid, getpid());
  } else if (deadline_ns < watched_deadline_ns) {
    watched_deadline_ns = deadline_ns;
    __atomic_fetch_add(&watcher_wakes, 1, __ATOMIC_SEQ_CST);
    next()->syscall(SYS_futex, &watcher_wakes, FUTEX_WAKE_PRIVATE, 1);
  }
}

// --- setting and reading ---

static void follow(struct Timer* timer, enum TimerKind kind, intptr_t id, int64_t skipped_ns) {
  struct itimerspec setting;
  if (get_in_kernel(kind, id, &setting) != 0 || to_ns(&setting.it_value) == 0) {
    if (timer != NULL) disarm(timer);
    return;
  }
  if (timer == NULL) timer = add_timer(kind, id);
  if (timer == NULL) return;
  note_setting(timer, skipped_ns);
  timer->deadline_ns = real_ns(CLOCK_MONOTONIC) + skipped_ns + to_ns(&setting.it_value);
  watch(timer->deadline_ns);
}

void follow_inherited_alarm(void) {
  const sigset_t mask = lock_timers();
  const struct AlarmSlot* const slot = own_alarm_slot();
  const int64_t skipped_ns =
      WT_LOAD(slot->pid) == getpid() ? WT_LOAD(slot->skipped_ns) : WT_LOAD(page()->skipped_ns);
  follow(find_timer(alarm_timer, 0), alarm_timer, 0, skipped_ns);
  unlock_timers(&mask);
}

static void correct_reading(const struct Timer* timer, struct itimerspec* setting) {
  if (timer != NULL && timer->deadline_ns != 0 && setting != NULL)
    bring_forward(&setting->it_value, WT_LOAD(page()->skipped_ns) - timer->skipped_ns);
}

_Static_assert(TIMER_ABSTIME == TFD_TIMER_ABSTIME, "set_timer() takes the flags of both kinds of timers.");

static int set_timer(enum TimerKind kind, intptr_t id, int flags, const struct itimerspec* setting,
                     struct itimerspec* previous) {
  if (setting == NULL) return to_result(EFAULT);
  const sigset_t mask = lock_timers();
  struct Timer* const timer = find_timer(kind, id);
  const bool is_followed = timer != NULL || kind != posix_timer;
  const int64_t skipped_ns = WT_LOAD(page()->skipped_ns);
  struct itimerspec real = *setting;
  if (is_followed && (flags & TIMER_ABSTIME) != 0) bring_forward(&real.it_value, skipped_ns);
  const int error = set_in_kernel(kind, id, flags, &real, previous) == 0 ? 0 : errno;
  if (error == 0) correct_reading(timer, previous);
  if (error == 0 && is_followed) follow(timer, kind, id, skipped_ns);
  unlock_timers(&mask);
  return to_result(error);
}

static int get_timer(enum TimerKind kind, intptr_t id, struct itimerspec* setting) {
  const sigset_t mask = lock_timers();
  const int error = get_in_kernel(kind, id, setting) == 0 ? 0 : errno;
  if (error == 0) correct_reading(find_timer(kind, id), setting);
  unlock_timers(&mask);
  return to_result(error);
}

WT_EXPORT int timerfd_settime(int descriptor, int flags, const struct itimerspec* setting,
                              struct itimerspec* previous) {
  return set_timer(descriptor_timer, descriptor, flags, setting, previous);
}

WT_EXPORT int timerfd_gettime(int descriptor, struct itimerspec* setting) {
  return get_timer(descriptor_timer, descriptor, setting);
}

WT_EXPORT int timer_create(clockid_t clock, struct sigevent* event, timer_t* id) {
  const int result = next()->timer_create(clock, event, id);
  if (result != 0 || !is_shifted(clock)) return result;
  const sigset_t mask = lock_timers();
  add_timer(posix_timer, (intptr_t)*id);
  unlock_timers(&mask);
  return 0;
}

WT_EXPORT int timer_delete(timer_t id) {
  const sigset_t mask = lock_timers();
  struct Timer* const timer = find_timer(posix_timer, (intptr_t)id);
  if (timer != NULL) *timer = (struct Timer){0};
  unlock_timers(&mask);
  return next()->timer_delete(id);
}

WT_EXPORT int timer_settime(timer_t id, int flags, const struct itimerspec* setting,
                            struct itimerspec* previous) {
  return set_timer(posix_timer, (intptr_t)id, flags, setting, previous);
}

WT_EXPORT int timer_gettime(timer_t id, struct itimerspec* setting) {
  return get_timer(posix_timer, (intptr_t)id, setting);
}

static bool is_valid_timeval(struct timeval time) {
  return time.tv_usec >= 0 && time.tv_usec < 1000000;
}

WT_EXPORT int setitimer(__itimer_which_t which, const struct itimerval* setting, struct itimerval* previous) {
  if (which != ITIMER_REAL || setting == NULL || !is_valid_timeval(setting->it_value) ||
      !is_valid_timeval(setting->it_interval))
    return next()->setitimer(which, setting, previous);
  const struct itimerspec wanted = to_itimerspec(*setting);
  struct itimerspec replaced;
  const int result = set_timer(alarm_timer, 0, 0, &wanted, &replaced);
  if (result == 0 && previous != NULL) *previous = to_itimerval(replaced);
  return result;
}

WT_EXPORT int getitimer(__itimer_which_t which, struct itimerval* setting) {
  if (which != ITIMER_REAL || setting == NULL) return next()->getitimer(which, setting);
  struct itimerspec current;
  const int result = get_timer(alarm_timer, 0, &current);
  if (result == 0) *setting = to_itimerval(current);
  return result;
}

WT_EXPORT unsigned alarm(unsigned duration_s) {
  const struct itimerspec wanted = {{0, 0}, {duration_s, 0}};
  struct itimerspec replaced;
  if (set_timer(alarm_timer, 0, 0, &wanted, &replaced) != 0) return 0;
  // As in the kernel, the rest is rounded to the nearest second, but a pending alarm never gives 0.
  const int64_t left_ns = to_ns(&replaced.it_value);
  if (left_ns > 0 && left_ns < kOneSecond_ns) return 1;
  return (unsigned)((left_ns + kOneSecond_ns / 2) / kOneSecond_ns);
}
