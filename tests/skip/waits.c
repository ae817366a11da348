// Waits for 1000 s in each way that libc offers. It prints the name of each, whether the call returned what
// it should, and the seconds that it took.
#define _GNU_SOURCE
#include <errno.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <threads.h>
#include <time.h>
#include <unistd.h>

enum { kWait_s = 1000, kWait_ms = 1000 * kWait_s };
static const struct timespec kWait = {kWait_s, 0};

static struct timespec deadline;
static pthread_mutex_t own_mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t held_mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_rwlock_t held_lock = PTHREAD_RWLOCK_INITIALIZER;
static sem_t semaphore;
static int pipe_ends[2];

static const struct timespec* later(clockid_t clock) {
  clock_gettime(clock, &deadline);
  deadline.tv_sec += kWait_s;
  return &deadline;
}

static double now_s(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static double started_s;
static void report(const char* name, bool is_right) {
  printf("%s %s %.3f\n", name, is_right ? "right" : "wrong", now_s() - started_s);
  started_s = now_s();
}

static void* hold_locks(void* unused) {
  pthread_mutex_lock(&held_mutex);
  pthread_rwlock_wrlock(&held_lock);
  sem_post(&semaphore);
  for (;;) pause();
  return unused;
}

static void* write_later(void* unused) {
  sleep(kWait_s);
  return write(pipe_ends[1], "x", 1) == 1 ? unused : NULL;
}

static int wait_on_condition(clockid_t clock) {
  pthread_condattr_t attributes;
  pthread_condattr_init(&attributes);
  pthread_condattr_setclock(&attributes, clock);
  pthread_cond_t condition;
  pthread_cond_init(&condition, &attributes);
  const struct timespec* const limit = later(clock);
  int error = 0;
  while (error == 0) error = pthread_cond_timedwait(&condition, &own_mutex, limit);
  return error;
}

static int wait_on_c11_condition(void) {
  cnd_t condition;
  mtx_t mutex;
  cnd_init(&condition);
  mtx_init(&mutex, mtx_plain);
  mtx_lock(&mutex);
  const struct timespec* const limit = later(CLOCK_REALTIME);
  int result = thrd_success;
  while (result == thrd_success) result = cnd_timedwait(&condition, &mutex, limit);
  return result;
}

static void try_sleeps_and_locks(pthread_t holder) {
  report("sleep", sleep(kWait_s) == 0);
  report("usleep", usleep(1000 * kWait_ms) == 0);
  report("nanosleep", nanosleep(&kWait, NULL) == 0);
  report("clock_nanosleep", clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, later(CLOCK_REALTIME), NULL) == 0);
  pthread_mutex_lock(&own_mutex);
  report("monotonic_condition", wait_on_condition(CLOCK_MONOTONIC) == ETIMEDOUT);
  report("realtime_condition", wait_on_condition(CLOCK_REALTIME) == ETIMEDOUT);
  report("c11_condition", wait_on_c11_condition() == thrd_timedout);
  report("semaphore", sem_timedwait(&semaphore, later(CLOCK_REALTIME)) < 0 && errno == ETIMEDOUT);
  report("mutex", pthread_mutex_timedlock(&held_mutex, later(CLOCK_REALTIME)) == ETIMEDOUT);
  report("rwlock",
         pthread_rwlock_clockrdlock(&held_lock, CLOCK_MONOTONIC, later(CLOCK_MONOTONIC)) == ETIMEDOUT);
  report("join", pthread_timedjoin_np(holder, NULL, later(CLOCK_REALTIME)) == ETIMEDOUT);
  uint32_t word = 0;
  report("futex", syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &kWait) < 0 && errno == ETIMEDOUT);
}

static void try_descriptors(void) {
  struct pollfd polled = {pipe_ends[0], POLLIN, 0};
  report("poll", poll(&polled, 1, kWait_ms) == 0);
  report("ppoll", ppoll(&polled, 1, &kWait, NULL) == 0);
  const int epoll = epoll_create1(0);
  struct epoll_event event = {EPOLLIN, {0}};
  epoll_ctl(epoll, EPOLL_CTL_ADD, pipe_ends[0], &event);
  report("epoll", epoll_wait(epoll, &event, 1, kWait_ms) == 0);
  fd_set set;
  FD_ZERO(&set);
  FD_SET(pipe_ends[0], &set);
  struct timeval left = {kWait_s, 0};
  report("select", select(pipe_ends[0] + 1, &set, NULL, NULL, &left) == 0 && !FD_ISSET(pipe_ends[0], &set) &&
                       !timerisset(&left));
  pthread_t writer;
  pthread_create(&writer, NULL, write_later, NULL);
  FD_SET(pipe_ends[0], &set);
  left.tv_sec = 3 * kWait_s;
  report("select_with_data", select(pipe_ends[0] + 1, &set, NULL, NULL, &left) == 1 &&
                                 FD_ISSET(pipe_ends[0], &set) && left.tv_sec > kWait_s);
  pthread_join(writer, NULL);
}

static void try_timer_descriptors(void) {
  uint64_t expiries = 0;
  const int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  timerfd_settime(timer, TFD_TIMER_ABSTIME, &(struct itimerspec){kWait, *later(CLOCK_MONOTONIC)}, NULL);
  report("timerfd", read(timer, &expiries, sizeof expiries) > 0 && expiries == 1);
  sleep(kWait_s / 2);
  struct itimerspec left;
  timerfd_gettime(timer, &left);
  report("timerfd_again", left.it_value.tv_sec <= kWait_s / 2 && read(timer, &expiries, sizeof expiries) > 0);
  close(timer);
}

static void ignore(int signal) {
  (void)signal;
}

static void try_signals(const sigset_t* blocked) {
  report("sigtimedwait", sigtimedwait(blocked, NULL, &kWait) < 0 && errno == EAGAIN);
  timer_t timer;
  timer_create(CLOCK_REALTIME, &(struct sigevent){.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGALRM},
               &timer);
  timer_settime(timer, 0, &(struct itimerspec){{0, 0}, kWait}, NULL);
  report("posix_timer", sigwaitinfo(blocked, NULL) == SIGALRM);
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = ignore}, NULL);
  pthread_sigmask(SIG_UNBLOCK, blocked, NULL);
  alarm(kWait_s);
  const unsigned left_s = sleep(3 * kWait_s);
  report("alarm_during_sleep", left_s > kWait_s && left_s <= 2 * kWait_s);
  for (int number = SIGRTMIN; number <= SIGRTMAX; ++number) signal(number, SIG_DFL);
  report("after_resetting_signals", sleep(kWait_s) == 0);
}

int main(void) {
  sigset_t blocked;
  sigemptyset(&blocked);
  sigaddset(&blocked, SIGALRM);
  pthread_sigmask(SIG_BLOCK, &blocked, NULL);
  sem_init(&semaphore, 0, 0);
  pthread_t holder;
  if (pipe(pipe_ends) != 0 || pthread_create(&holder, NULL, hold_locks, NULL) != 0) return 1;
  sem_wait(&semaphore);
  started_s = now_s();
  try_sleeps_and_locks(holder);
  try_descriptors();
  try_timer_descriptors();
  try_signals(&blocked);
  return 0;
}
