// `probe NAME` does one thing that the simulation must control or diagnose.
#define _GNU_SOURCE
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static volatile int shared;
static volatile sig_atomic_t stops;

static void expect(int holds, int line) {
  if (holds) return;
  printf("line %d\n", line);
  exit(1);
}
#define EXPECT(condition) expect(condition, __LINE__)

static void* take_turns(void* letter) {
  for (int i = 0; i < 20; ++i) {
    pthread_mutex_lock(&mutex);
    ++shared;
    fputs(letter, stdout);
    pthread_mutex_unlock(&mutex);
  }
  return NULL;
}

static void* race_on(void* unused) {
  ++shared;
  sleep(1);
  return unused;
}

static void in_two_threads(void* (*function)(void*)) {
  pthread_t first, second;
  pthread_create(&first, NULL, function, "a");
  pthread_create(&second, NULL, function, "b");
  pthread_join(first, NULL);
  pthread_join(second, NULL);
}

#ifdef __aarch64__

static unsigned long long read_counter(void) {
  unsigned long long ticks = 0;
  __asm__ volatile("mrs %0, cntvct_el0" : "=r"(ticks));
  return ticks;
}

// Not every processor has random numbers.
static long draw_uncontrolled(void) {
  struct stat status;
  EXPECT(fstat(memfd_create("probe", 0), &status) == 0);
  return (long)status.st_ino;
}

static void print_features(void) {
  unsigned long pointer = 0, frequency = 0, signatures = 0;
  for (unsigned long salt = 0; salt < 8; ++salt) {  // One signature in 128 is 0.
    __asm__ volatile("mov x17, 4096; mov x16, %1; hint 8; mov %0, x17"
                     : "=r"(pointer)
                     : "r"(salt)
                     : "x16", "x17");
    signatures |= pointer ^ 4096;
  }
  __asm__ volatile("mrs %0, cntfrq_el0" : "=r"(frequency));
  printf("signs=%d rng=%d id=%d frequency=%lu\n", signatures != 0, (getauxval(AT_HWCAP2) & HWCAP2_RNG) != 0,
         (getauxval(AT_HWCAP) & HWCAP_CPUID) != 0, frequency);
}

#else

static unsigned long long read_counter(void) {
  return __builtin_ia32_rdtsc();
}

static long draw_uncontrolled(void) {
  long value = 0;
  __asm__ volatile("rdrand %0" : "=r"(value));
  return value;
}

#endif

static void print_counted_seconds(void) {
  const unsigned long long began = read_counter();
  sleep(60);
  printf("%llu\n", (read_counter() - began) / 1000000000);
}

static void print_identity(void) {
  printf("%s %s\n", realpath("/proc/self/exe", NULL), (const char*)getauxval(AT_EXECFN));
  for (char** variable = environ; *variable != NULL; ++variable) EXPECT(strchr(*variable, '=') != NULL);
}

static void print_chance(void) {
  long random = 0;
  char name[] = "fileXXXXXX", load[100] = "";
  struct stat status;
  EXPECT(getrandom(&random, sizeof random, 0) == sizeof random);
  EXPECT(fstat(mkstemp(name), &status) == 0);
  EXPECT(fgets(load, sizeof load, fopen("/proc/loadavg", "r")) != NULL);
  printf("%ld %ld %s %ld %d %d %llu %ld %s %s", random, *(long*)getauxval(AT_RANDOM), name,
         status.st_ctim.tv_nsec, getpid(), sched_getcpu(), read_counter(), clock(), realpath(".", NULL),
         load);
  in_two_threads(take_turns);
}

static char block[1 << 20];

static void* fill_pipe(void* end) {
  EXPECT(write(*(int*)end, block, sizeof block) == sizeof block);
  close(*(int*)end);
  return NULL;
}

static void use_descriptors(void) {
  const time_t began = time(NULL);
  const int epoll = epoll_create1(0), counter = eventfd(1, 0), timer = timerfd_create(CLOCK_MONOTONIC, 0);
  struct epoll_event event = {EPOLLIN | EPOLLET, {.fd = counter}};
  epoll_ctl(epoll, EPOLL_CTL_ADD, counter, &event);
  EXPECT(epoll_wait(epoll, &event, 1, 0) == 1);
  EXPECT(epoll_wait(epoll, &event, 1, 0) == 0);
  event.data.fd = timer;
  epoll_ctl(epoll, EPOLL_CTL_ADD, timer, &event);
  timerfd_settime(timer, 0, &(struct itimerspec){{0, 0}, {30, 0}}, NULL);
  EXPECT(epoll_wait(epoll, &event, 1, -1) == 1 && event.data.fd == timer && time(NULL) - began == 30);
  while (time(NULL) - began < 32) {
  }

  int ends[2];
  pthread_t writer;
  EXPECT(pipe(ends) == 0);
  pthread_create(&writer, NULL, fill_pipe, &ends[1]);
  FILE* copy = fdopen(dup(ends[0]), "r");
  close(ends[0]);
  EXPECT(fread(block, 1, sizeof block, copy) == sizeof block && fgetc(copy) == EOF);

  sigset_t set;
  struct signalfd_siginfo info;
  sigemptyset(&set);
  sigaddset(&set, SIGALRM);
  pthread_join(writer, NULL);
  sigprocmask(SIG_BLOCK, &set, NULL);
  alarm(1);
  EXPECT(sigwaitinfo(&set, NULL) == SIGALRM);
  alarm(1);
  EXPECT(read(signalfd(-1, &set, 0), &info, sizeof info) > 0 && info.ssi_signo == SIGALRM);
}

static void stop(int signal) {
  stops = signal;
}

static void tick(void (*on_sigterm)(int)) {
  signal(SIGTERM, on_sigterm);
  for (; !stops; sleep(1)) EXPECT(write(1, ".", 1) == 1);
}

static sem_t alarms;

static void count_alarm(int signal) {
  if (signal == SIGALRM) sem_post(&alarms);
}

static void* poll_for_ever(void* unused) {
  while (poll(NULL, 0, 300) == 0) {
  }
  return unused;
}

// The later rounds take the shim's shortcuts.
static void interrupt_calls(void) {
  sem_init(&alarms, 0, 0);
  signal(SIGALRM, count_alarm);
  for (int round = 0; round < 3; ++round) {
    alarm(1);
    EXPECT(poll(NULL, 0, 5000) == -1 && sem_trywait(&alarms) == 0);
    alarm(1);
    EXPECT(sem_wait(&alarms) == 0);
    pthread_t thread;
    void* result = NULL;
    pthread_create(&thread, NULL, poll_for_ever, NULL);
    sleep(1);
    pthread_cancel(thread);
    EXPECT(pthread_join(thread, &result) == 0 && result == PTHREAD_CANCELED);
  }
}

static void overflow_heap(void) {
  char* volatile bytes = malloc(8);
  shared = bytes[8 + shared];
}

static void* yield_on_signal_stack(void* unused) {
  sigaltstack(&(stack_t){malloc(65536), 0, 65536}, NULL);
  for (int i = 0; i < 30000; ++i) sched_yield();
  return unused;
}

// The clock and the mutex stand for work that takes half a minute in virtual time.
static void compute(void) {
  for (const time_t began = time(NULL); time(NULL) - began < 30; pthread_mutex_unlock(&mutex))
    pthread_mutex_lock(&mutex);
  puts("done");
}

static int recurse(const volatile char* outer) {
  const volatile char frame[1024] = {*outer};
  return shared ? 0 : recurse(frame) + frame[0];
}

int main(int count, char** words) {
#define IS(name) (strcmp(words[1], name) == 0)
  EXPECT(count >= 2);
  if (IS("chance")) print_chance();
  if (IS("descriptors")) use_descriptors();
  if (IS("interrupted")) interrupt_calls();
  if (IS("graceful")) tick(stop);
  if (IS("stubborn")) tick(SIG_IGN);
  if (IS("plain")) tick(SIG_DFL);
  if (IS("threads")) in_two_threads(take_turns);
  if (IS("race")) in_two_threads(race_on);
  if (IS("overflow")) overflow_heap();
  if (IS("uncontrolled")) printf("drew %ld\n", draw_uncontrolled());
  if (IS("counter")) print_counted_seconds();
  if (IS("identity")) print_identity();
#ifdef __aarch64__
  if (IS("features")) print_features();
#endif
  if (IS("address")) printf("%p\n", (void*)&count);
  if (IS("unknown")) syscall(SYS_kcmp, 0, 0, -1);
  if (IS("exec")) execv(words[2], words + 2);
  if (IS("recursion")) return recurse("");
  if (IS("signal_stacks")) in_two_threads(yield_on_signal_stack);
  if (IS("computes")) compute();
  if (IS("io_setup")) syscall(SYS_io_setup, 0, NULL);
  if (IS("segv")) *(volatile int*)(long)shared = 1;
  while (IS("spin") && !shared) {
  }
  return 0;
}
