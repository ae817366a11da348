// A loop that retries until a deadline only computes and reads the clock. If computing took no time, it would
// run for many times its deadline. No real time may decide a run's course, so its work is estimated.
#include "shim.h"

enum { kBlock_readings = 64 };

// Python allocates an object for nearly all that it does. The estimate is a power of four, because the
// interpreter's caches change the count a little.
static int64_t work_of_python(Loop* loop) {
  enum { kFreeReadings = 1024, kObject_ns = 120, kLeastObjects = 16 * kBlock_readings };
  if (loop->readings < kFreeReadings) return 0;
  const int64_t before = loop->allocations;
  loop->allocations = count_python_objects();
  const int64_t objects = loop->readings == kFreeReadings ? 0 : loop->allocations - before;
  return objects < kLeastObjects ? 0 : (int64_t)kObject_ns << ((63 - __builtin_clzl(objects)) & ~1);
}

// Other runtimes show nothing of their work, so the readings of a long loop become ever slower. A loop that
// only stamps many items looks the same, and without --max-delay it must not be slowed down.
static int64_t work_of_long_loop(const Loop* loop) {
  enum { kReadingsPerNanosecond = 4, kSlowestReading_ns = 20 * kMicrosecond_ns };
  const int64_t free_readings = tree->setup.has_pauses != 0 ? 20000 : 1 << 20;
  const int64_t reading_ns = larger(0, loop->charged_readings - free_readings) / kReadingsPerNanosecond;
  return smaller(reading_ns, kSlowestReading_ns) * kBlock_readings;
}

// The real time decides only this warning.
static void warn_if_far_behind(Loop* loop) {
  enum { kPatience_s = 5, kSlowdown = 4 };
  struct timespec cpu;
  if (tree->test.is_known_to_lag || REAL(clock_gettime, CLOCK_THREAD_CPUTIME_ID, &cpu) != 0) return;
  if (loop->readings == kBlock_readings) {
    loop->began_ns = tree->now_ns;
    loop->began_cpu_ns = to_ns(&cpu);
  }
  const int64_t cpu_ns = to_ns(&cpu) - loop->began_cpu_ns, virtual_ns = tree->now_ns - loop->began_ns;
  if (cpu_ns / kSecond_ns < kPatience_s || virtual_ns > cpu_ns / kSlowdown) return;
  tree->test.is_known_to_lag = true;
  warn(problem_clock_behind, cpu_ns / larger(virtual_ns, 1), me->name);
  flush_channel();
}

// The scheduler of Go reads the monotonic clock whenever goroutines switch, and time.Now() both clocks.
int64_t work_before_reading(int clock) {
  Loop* loop = &self->loop;
  if (self->is_of_runtime || self->is_of_cluster) return 0;
  const bool ends_block = ++loop->readings % kBlock_readings == 0;
  if (ends_block) warn_if_far_behind(loop);
  if (me->traits.runtime == runtime_python) return ends_block ? work_of_python(loop) : 0;
  if (me->traits.runtime == runtime_go && origin_of(clock) == 0) return 0;
  return ++loop->charged_readings % kBlock_readings == 0 ? work_of_long_loop(loop) : 0;
}
