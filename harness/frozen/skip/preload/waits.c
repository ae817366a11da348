// Publishes the deadline of a timed wait, and keeps the kernel's timeout in step with the shared clock.
#include "harness/frozen/skip/preload/runtime.h"

#include <errno.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

// Without a supervisor nobody corrects a timeout after a jump, so no call waits longer than this.
static const int64_t kLongestCall_ns = 1000000000;
// A condition variable sees the end of a call as a spurious wake-up, which should stay rare.
static const int64_t kLongestSingleCall_ns = 10000000000;

// A thread spins once it has made so many short waits in a row. Event loops and timer threads catch up with
// the clock after a late wake-up. Other threads may be counting their sleeps, so they get more patience.
static const int64_t kShortWait_ns = 2000000;
enum { kShortWaitsOfSpin = 500, kShortSleepsOfSpin = 5000 };

// It is returned in place of an errno value.
enum { kWaitAgain = -1 };

struct Waiter {
  uint64_t thread;  // It is as in WaitSlot, or 0 before the first wait.
  struct WaitSlot* slot;
  int32_t last_slot;
  int32_t short_waits;
  bool is_real_time;
  bool is_resolving;
  bool spins;
  volatile bool was_signalled;
  int64_t deadline_ns;
  int64_t longest_ns;
  // The kernel reads the timeout from here, so the signal handler can change it even inside a function of
  // libc that repeats its system call.
  struct timespec limit;
};

static __thread struct Waiter waiter __attribute__((tls_model("initial-exec")));

void forget_waits_after_fork(void) {
  waiter.thread = 0;
  waiter.slot = NULL;
  waiter.short_waits = 0;
  waiter.spins = false;
}

void set_real_time_waits(bool on) {
  waiter.is_real_time = on;
}

// These threads of the JVM wake up many times a second for statistics and cleaning, which nobody waits for.
// They would cause most of the jumps of a Java test. The kernel cuts names to 15 characters.
static bool is_housekeeping_thread(void) {
  static const char* const kNames[] = {"VM Periodic Tas", "G1 Service", "G1 Young RemSet", "Monitor Deflati"};
  char name[16] = "";
  prctl(PR_GET_NAME, name);
  for (size_t i = 0; i < sizeof kNames / sizeof kNames[0]; ++i) {
    if (strcmp(name, kNames[i]) == 0) return true;
  }
  return false;
}

static void identify_thread(void) {
  if (waiter.thread != 0) return;
  waiter.thread = (uint64_t)getpid() << 32 | (uint64_t)gettid();
  if (is_housekeeping_thread()) waiter.is_real_time = true;
}

// --- slots ---

static void raise_slots_used(struct ClockPage* shared, int32_t count) {
  int32_t used = WT_LOAD(shared->slots_used);
  while (used < count && !__atomic_compare_exchange_n(&shared->slots_used, &used, count, true,
                                                      __ATOMIC_SEQ_CST, __ATOMIC_RELAXED)) {
  }
}

static bool try_slot(struct ClockPage* shared, int32_t index) {
  struct WaitSlot* const slot = &shared->slots[index];
  uint64_t nobody = 0;
  if (WT_LOAD(slot->thread) != 0 || !__atomic_compare_exchange_n(&slot->thread, &nobody, waiter.thread, false,
                                                                 __ATOMIC_SEQ_CST, __ATOMIC_RELAXED))
    return false;
  raise_slots_used(shared, index + 1);
  waiter.last_slot = index;
  waiter.slot = slot;
  return true;
}

// A thread still has its slot if a signal handler has interrupted its wait or has jumped out of it.
static bool occupy_slot(void) {
  struct ClockPage* const shared = page();
  if (waiter.slot != NULL || try_slot(shared, waiter.last_slot)) return true;
  for (int32_t index = 0; index < kWaitSlots; ++index) {
    if (try_slot(shared, index)) return true;
  }
  WT_STORE(shared->overflowed_pid, getpid());
  return false;
}

static void leave_slot(void) {
  struct WaitSlot* const slot = waiter.slot;
  if (slot == NULL) return;
  waiter.slot = NULL;
  WT_STORE(slot->deadline_ns, 0);
  WT_STORE(slot->thread, 0);
}

void begin_resolving(void) {
  identify_thread();
  if (occupy_slot()) WT_STORE(waiter.slot->deadline_ns, kResolvingName);
  waiter.is_resolving = true;
}

void end_resolving(void) {
  waiter.is_resolving = false;
  leave_slot();
}

// --- one call ---

// Returns the real time that remains until the limit.
static int64_t update_limit(void) {
  const int64_t skipped_ns = WT_LOAD(page()->skipped_ns);
  const int64_t now_ns = real_ns(CLOCK_MONOTONIC);
  int64_t left_ns = waiter.deadline_ns - skipped_ns - now_ns;
  if (left_ns > waiter.longest_ns) left_ns = waiter.longest_ns;
  // A wait that is due has no published deadline, so it must not sleep. For a limit that has only just
  // passed, the kernel would let it sleep for the rest of the timer slack.
  waiter.limit = to_timespec(left_ns > 0 ? now_ns + left_ns : 0);
  if (waiter.slot != NULL) WT_STORE(waiter.slot->skipped_ns, skipped_ns);
  return left_ns;
}

void on_clock_signal(int signal) {
  (void)signal;
  waiter.was_signalled = true;
  update_limit();
}

static void mask_clock_signal(int how, sigset_t* previous) {
  const uint64_t set = UINT64_C(1) << (kClockSignal - 1);
  next()->syscall(SYS_rt_sigprocmask, how, &set, previous, sizeof set);
}

static bool is_timer_thread(void) {
  char name[16] = "";
  prctl(PR_GET_NAME, name);
  return strcasestr(name, "timer") != NULL && strcmp(name, WT_TIMER_THREAD) != 0;
}

// The sleeps of a main thread are the program's own pace, and always keep their length.
static void count_wait(int64_t left_ns, bool is_event_loop) {
  const bool is_main_thread = waiter.thread >> 32 == (waiter.thread & UINT32_MAX);
  if (left_ns > kShortWait_ns || (is_main_thread && !is_event_loop)) {
    waiter.short_waits = 0;
    waiter.spins = false;
  } else if (!waiter.spins && waiter.short_waits < kShortSleepsOfSpin &&
             ++waiter.short_waits >= kShortWaitsOfSpin) {
    waiter.spins = is_event_loop || waiter.short_waits == kShortSleepsOfSpin || is_timer_thread();
  }
}

static struct timespec begin_call(int64_t deadline_ns, int64_t longest_ns, bool is_event_loop) {
  identify_thread();
  // A wait in real time has a slot too, or the supervisor would take it for one that bypasses this library.
  const bool publishes = occupy_slot() && !waiter.is_real_time && !waiter.is_resolving;
  waiter.was_signalled = false;
  waiter.deadline_ns = deadline_ns;
  waiter.longest_ns = longest_ns;
  const int64_t left_ns = update_limit();
  count_wait(left_ns, is_event_loop);
  if (publishes && waiter.slot != NULL && left_ns > 0) {
    WT_STORE(waiter.slot->spins, waiter.spins);
    WT_STORE(waiter.slot->deadline_ns, deadline_ns);
  }
  return to_timespec(left_ns);
}

// Turns the errno value of one call into that of the whole wait, or into kWaitAgain.
static int end_call(int64_t deadline_ns, int error) {
  if (!waiter.is_resolving) leave_slot();
  if (error != ETIMEDOUT && !(error == EINTR && waiter.was_signalled)) return error;
  return shared_ns() >= deadline_ns ? ETIMEDOUT : kWaitAgain;
}

static int call_until(int64_t deadline_ns, int64_t longest_ns, WaitUntil call, void* object) {
  begin_call(deadline_ns, longest_ns, false);
  mask_clock_signal(SIG_UNBLOCK, NULL);
  // A signal that was left from an earlier wait has just arrived, and must not hide one of the program's.
  waiter.was_signalled = false;
  const int error = call(object, &waiter.limit);
  mask_clock_signal(SIG_BLOCK, NULL);
  return end_call(deadline_ns, error);
}

// --- whole waits ---

int wait_until(int64_t deadline_ns, WaitUntil call, void* object) {
  const int callers_errno = errno;
  int error = kWaitAgain;
  while (error == kWaitAgain) error = call_until(deadline_ns, kLongestCall_ns, call, object);
  errno = callers_errno;
  return error;
}

int wait_once_until(int64_t deadline_ns, WaitUntil call, void* object) {
  const int error = call_until(deadline_ns, kLongestSingleCall_ns, call, object);
  return error == kWaitAgain ? 0 : error;
}

int wait_for_descriptors(int64_t deadline_ns, WaitFor call, void* object, const sigset_t* mask) {
  const int callers_errno = errno;
  sigset_t during;
  sigemptyset(&during);
  mask_clock_signal(SIG_BLOCK, &during);
  if (mask != NULL) during = *mask;
  sigdelset(&during, kClockSignal);
  for (;;) {
    const struct timespec limit = begin_call(deadline_ns, kLongestCall_ns, true);
    const int ready = call(object, &limit, &during);
    const int error = end_call(deadline_ns, ready > 0 ? 0 : ready == 0 ? ETIMEDOUT : errno);
    if (error == kWaitAgain) continue;
    if (error != 0 && error != ETIMEDOUT) return to_result(error);
    errno = callers_errno;
    return error == 0 ? ready : 0;
  }
}

int wait_for_signal(int64_t deadline_ns, const sigset_t* signals, siginfo_t* info) {
  sigset_t awaited = *signals;
  sigaddset(&awaited, kClockSignal);
  mask_clock_signal(SIG_BLOCK, NULL);
  for (;;) {
    const struct timespec limit = begin_call(deadline_ns, kLongestCall_ns, false);
    const int number = next()->sigtimedwait(&awaited, info, &limit);
    const bool found_nothing = number == kClockSignal || (number < 0 && errno == EAGAIN);
    const int error = end_call(deadline_ns, found_nothing ? ETIMEDOUT : number < 0 ? errno : 0);
    if (error == 0) return number;
    if (error != kWaitAgain) return to_result(error == ETIMEDOUT ? EAGAIN : error);
  }
}
