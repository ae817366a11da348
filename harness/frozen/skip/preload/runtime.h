// What the parts of the preload library share. The library is C and depends on libc alone.
//
// Every clock of the process is the machine's plus ClockPage::skipped_ns. A timed wait publishes its deadline
// and gives the kernel the real time that remains. After a jump, the supervisor sends kClockSignal to the
// threads whose deadline has passed. A thread that has waited blocks that signal outside its waits, so that
// no other call is interrupted.
#pragma once

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdbool.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#include "harness/frozen/skip/clock_page.h"

#define WT_EXPORT __attribute__((visibility("default")))
#define WT_LOAD(place) __atomic_load_n(&(place), __ATOMIC_ACQUIRE)
#define WT_STORE(place, value) __atomic_store_n(&(place), value, __ATOMIC_RELEASE)

// clang-format off
#define WT_NEXT_FUNCTIONS(X)                                                                                  \
  X(syscall) X(clock_gettime) X(gettimeofday) X(sigaction) X(signal) X(sigtimedwait) X(clock_nanosleep)       \
  X(pthread_cond_clockwait) X(sem_clockwait) X(pthread_mutex_clocklock) X(pthread_rwlock_clockrdlock)         \
  X(pthread_rwlock_clockwrlock) X(pthread_clockjoin_np) X(poll) X(ppoll) X(select) X(pselect) X(epoll_pwait)  \
  X(timerfd_settime) X(timerfd_gettime) X(setitimer) X(getitimer) X(connect) X(listen) X(accept) X(accept4)   \
  X(bind) X(setsockopt) X(getaddrinfo) X(getnameinfo) X(gethostbyname) X(gethostbyname_r)                      \
  X(gethostbyaddr_r)
// These also exist in an old version with another type of timer id.
#define WT_NEXT_TIMER_FUNCTIONS(X) X(timer_create) X(timer_delete) X(timer_settime) X(timer_gettime)
// clang-format on

// The functions that this library hides.
struct NextFunctions {
#define WT_MEMBER(name) __typeof__(name)* name;  // NOLINT(bugprone-macro-parentheses): It is a declaration.
  WT_NEXT_FUNCTIONS(WT_MEMBER)
  WT_NEXT_TIMER_FUNCTIONS(WT_MEMBER)
#undef WT_MEMBER
};

static const int64_t kOneSecond_ns = 1000000000;
static const int64_t kOneMillisecond_ns = 1000000;

// --- runtime.c ---

// Both may be called before the library's constructor. A process that is on no clock gets a private page.
const struct NextFunctions* next(void);
struct ClockPage* page(void);

bool is_valid_time(const struct timespec* time);
// The result saturates, so that it can be added to any clock.
int64_t to_ns(const struct timespec* time);
// A negative time becomes zero.
struct timespec to_timespec(int64_t time_ns);
// Whether the clock measures elapsed time and not CPU time.
bool is_shifted(clockid_t clock);
int64_t real_ns(clockid_t clock);
// This and all deadlines are on the shared monotonic clock.
int64_t shared_ns(void);
int64_t deadline_after(const struct timespec* duration);
int64_t deadline_at(clockid_t clock, const struct timespec* time);
// Returns 0 for no error, and otherwise sets errno and returns -1.
int to_result(int error);

// --- waits.c ---

// It makes one call that waits until `limit` on the machine's monotonic clock, and returns an errno value.
typedef int (*WaitUntil)(void* object, const struct timespec* limit);
// It makes one call that waits for `limit` with this signal mask, and returns what poll() would.
typedef int (*WaitFor)(void* object, const struct timespec* limit, const sigset_t* mask);

// These repeat the call until it has a result or the deadline has come, and return what the call would.
int wait_until(int64_t deadline_ns, WaitUntil call, void* object);
int wait_for_descriptors(int64_t deadline_ns, WaitFor call, void* object, const sigset_t* mask);
// A condition variable could miss its signal between two calls, so this one returns 0 instead of repeating.
int wait_once_until(int64_t deadline_ns, WaitUntil call, void* object);
int wait_for_signal(int64_t deadline_ns, const sigset_t* signals, siginfo_t* info);

// No time is skipped between these two calls.
void begin_resolving(void);
void end_resolving(void);

void on_clock_signal(int signal);
void set_real_time_waits(bool on);
void forget_waits_after_fork(void);

// --- wait_calls.c ---

// Waits while `*word` has this value, and returns an errno value.
int wait_on_futex(int64_t deadline_ns, const uint32_t* word, uint32_t value, int flags, uint32_t bits);

// --- timers.c ---

void forget_timers_after_fork(void);
void follow_inherited_alarm(void);

// --- contacts.c ---

// Both ignore all but stream sockets, and keep errno.
void publish_bound_address(int descriptor);
void publish_contact(int descriptor, const struct sockaddr* address, socklen_t size_bytes);

// --- clusters.c ---

// Returns false if another process has started a cluster, because it may be in a test or between two. If a
// test has asked for the advance, the supervisor is told what has become of it.
bool may_move_clock(bool is_asked_for);
