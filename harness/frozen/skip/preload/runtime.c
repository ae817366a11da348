// Joins the shared clock, and shifts the functions that read a clock.
#include "harness/frozen/skip/preload/runtime.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include "harness/host/system/clock_link.h"

static struct NextFunctions next_functions;
static bool has_next_functions;
static struct ClockPage private_page;
static struct ClockPage* current_page;

const struct NextFunctions* next(void) {
  if (WT_LOAD(has_next_functions)) return &next_functions;
    // All are looked up at once, because dlsym() takes a lock that a signal handler or dlopen() must not
    // meet.
#define WT_FIND(name) next_functions.name = dlsym(RTLD_NEXT, #name);
#define WT_FIND_CURRENT(name) next_functions.name = dlvsym(RTLD_NEXT, #name, "GLIBC_2.34");
  WT_NEXT_FUNCTIONS(WT_FIND)
  WT_NEXT_TIMER_FUNCTIONS(WT_FIND_CURRENT)
  WT_STORE(has_next_functions, true);
  return &next_functions;
}

// This and map_page() make system calls directly, because an allocator or a sanitizer may still be starting.
static bool is_in_namespace(const char* path, uint64_t inode) {
  struct stat status;
  return next()->syscall(SYS_newfstatat, AT_FDCWD, path, &status, 0) == 0 && status.st_ino == inode;
}

static struct ClockPage* map_page(const char* path) {
  const long file = next()->syscall(SYS_openat, AT_FDCWD, path, O_RDWR | O_CLOEXEC);
  if (file < 0) return NULL;
  struct ClockPage* mapped = MAP_FAILED;
  if (next()->syscall(SYS_lseek, file, 0L, SEEK_END) == (long)sizeof *mapped) {
    mapped = (struct ClockPage*)next()->syscall(SYS_mmap, NULL, sizeof *mapped, PROT_READ | PROT_WRITE,
                                                MAP_SHARED, file, 0L);
  }
  next()->syscall(SYS_close, file);
  if (mapped == MAP_FAILED) return NULL;
  if (is_in_namespace("/proc/self/ns/pid", mapped->pid_namespace) &&
      is_in_namespace("/proc/self/ns/net", mapped->network_namespace))
    return mapped;
  next()->syscall(SYS_munmap, mapped, sizeof *mapped);
  return NULL;
}

static struct ClockPage* join_clock(void) {
  const int error = errno;
  const char* const path = getenv(WT_CLOCK_VARIABLE);
  struct ClockPage* joined = path == NULL ? NULL : map_page(path);
  const struct sigaction action = {.sa_handler = on_clock_signal, .sa_flags = SA_RESTART | SA_ONSTACK};
  if (joined == NULL || next()->sigaction(kClockSignal, &action, NULL) != 0) joined = &private_page;
  WT_STORE(current_page, joined);
  errno = error;
  return joined;
}

struct ClockPage* page(void) {
  struct ClockPage* const known = WT_LOAD(current_page);
  if (known != NULL) return known;
  // A sanitizer starts before libc has set up the environment.
  return environ == NULL ? &private_page : join_clock();
}

static void after_fork(void) {
  forget_waits_after_fork();
  forget_timers_after_fork();
}

__attribute__((constructor)) static void start_library(void) {
  next();
  page();
  pthread_atfork(NULL, NULL, after_fork);
  if (page() != &private_page) follow_inherited_alarm();
}

// --- arithmetic ---

bool is_valid_time(const struct timespec* time) {
  return time != NULL && time->tv_nsec >= 0 && time->tv_nsec < kOneSecond_ns;
}

int64_t to_ns(const struct timespec* time) {
  const int64_t most_s = 5500000000;  // It is more than today's date plus kMostSkipped_ns.
  if (time->tv_sec < 0) return 0;
  return time->tv_sec >= most_s ? most_s * kOneSecond_ns : time->tv_sec * kOneSecond_ns + time->tv_nsec;
}

struct timespec to_timespec(int64_t time_ns) {
  if (time_ns < 0) time_ns = 0;
  return (struct timespec){time_ns / kOneSecond_ns, time_ns % kOneSecond_ns};
}

bool is_shifted(clockid_t clock) {
  return clock >= 0 && clock != CLOCK_PROCESS_CPUTIME_ID && clock != CLOCK_THREAD_CPUTIME_ID;
}

int64_t real_ns(clockid_t clock) {
  struct timespec time = {0, 0};
  next()->clock_gettime(clock, &time);
  return to_ns(&time);
}

int64_t shared_ns(void) {
  return real_ns(CLOCK_MONOTONIC) + WT_LOAD(page()->skipped_ns);
}

int64_t deadline_after(const struct timespec* duration) {
  return shared_ns() + to_ns(duration);
}

int64_t deadline_at(clockid_t clock, const struct timespec* time) {
  if (clock == CLOCK_MONOTONIC) return to_ns(time);
  // In this order, a delay between the two readings makes the deadline later and never earlier.
  const int64_t other_ns = real_ns(clock);
  return to_ns(time) - other_ns + real_ns(CLOCK_MONOTONIC);
}

int to_result(int error) {
  if (error == 0) return 0;
  errno = error;
  return -1;
}

// --- reading a clock ---

WT_EXPORT int clock_gettime(clockid_t clock, struct timespec* time) {
  const int result = next()->clock_gettime(clock, time);
  if (result != 0 || !is_shifted(clock)) return result;
  const int64_t skipped_ns = WT_LOAD(page()->skipped_ns);
  if (skipped_ns != 0) *time = to_timespec(to_ns(time) + skipped_ns);
  return 0;
}

static struct timespec shared_date(void) {
  return to_timespec(real_ns(CLOCK_REALTIME) + WT_LOAD(page()->skipped_ns));
}

WT_EXPORT int gettimeofday(struct timeval* time, void* zone) {
  // The declaration promises a pointer, but programs pass null to get only the time zone.
  struct timeval* volatile const out = time;
  struct timeval unused;
  if (zone != NULL && next()->gettimeofday(&unused, zone) != 0) return -1;
  const struct timespec date = shared_date();
  if (out != NULL) *out = (struct timeval){date.tv_sec, date.tv_nsec / 1000};
  return 0;
}

WT_EXPORT time_t time(time_t* out) {
  const time_t date_s = shared_date().tv_sec;
  if (out != NULL) *out = date_s;
  return date_s;
}

WT_EXPORT int timespec_get(struct timespec* time, int base) {
  if (base != TIME_UTC) return 0;
  *time = shared_date();
  return base;
}

// --- the signal ---

// Some programs reset every signal at their start, after which kClockSignal would kill them.
static bool is_reserved(int number) {
  return number == kClockSignal && page() != &private_page;
}

WT_EXPORT int sigaction(int number, const struct sigaction* action, struct sigaction* previous) {
  return next()->sigaction(number, is_reserved(number) ? NULL : action, previous);
}

WT_EXPORT sighandler_t signal(int number, sighandler_t handler) {
  return is_reserved(number) ? SIG_DFL : next()->signal(number, handler);
}

// --- the link to a cluster in this process ---

static int64_t read_skipped_ns(void) {
  return WT_LOAD(page()->skipped_ns);
}

static int64_t move_clock(int64_t by_ns) {
  const int64_t room_ns = kMostSkipped_ns - read_skipped_ns();
  if (by_ns > room_ns) by_ns = room_ns;
  if (by_ns <= 0) return 0;
  // A frozen cluster starts in steps of a millisecond, which no test has asked for.
  if (!may_move_clock(by_ns > kOneMillisecond_ns)) return 0;
  __atomic_fetch_add(&page()->skipped_ns, by_ns, __ATOMIC_SEQ_CST);
  return by_ns;
}

WT_EXPORT const struct ClockLink* wavetank_clock_link_v1(void) {
  static const struct ClockLink functions = {read_skipped_ns, move_clock, set_real_time_waits};
  return page() == &private_page ? NULL : &functions;
}
