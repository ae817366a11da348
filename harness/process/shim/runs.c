// The runs of a campaign below a test command. RunLink in system/clock_link.h is their side.
#include "harness/host/system/clock_link.h"
#include "shim.h"

// What the test had before the run. A campaign inside a run leaves it alone.
static struct {
  int depth;
  long ports_taken;
  uint64_t seed, entropy, entropies[kEntropies];
  enum ShimLoad load;
} outer;

// The ports are part of a run's course, so each run gets those of the one before.
static long first_port = -1;

static void begin_run(uint64_t seed, const char* description) {
  if (outer.depth++ > 0) return;
  ++tree->test.open_runs;
  for (int i = 0; i < tree->thread_count; ++i) tree->threads[i]->precedes_run = true;
  outer.ports_taken = tree->test.ports_taken;
  if (first_port < 0) first_port = outer.ports_taken;
  tree->test.ports_taken = first_port;
  outer.seed = tree->setup.seed;
  outer.load = tree->setup.load;
  outer.entropy = tree->entropy;
  memcpy(outer.entropies, tree->test.entropies, sizeof outer.entropies);
  tree->setup.seed = seed;
  tree->setup.load = (enum ShimLoad)(load_idle + (seed - 1) % load_overloaded);
  tree->entropy = next_random(&seed);
  memset(tree->test.entropies, 0, sizeof tree->test.entropies);
  warn(problem_open_run, 0, description);
  flush_channel();  // Nothing would do that after a SIGKILL.
}

static void end_run(void) {
  if (--outer.depth > 0) return;
  --tree->test.open_runs;
  tree->test.ports_taken = larger(tree->test.ports_taken, outer.ports_taken);
  // A client that is left would reach the next cluster.
  for (int i = 0; i < tree->thread_count; ++i) {
    if (tree->threads[i]->process == me && !tree->threads[i]->precedes_run) first_port = -1;
  }
  tree->setup.seed = outer.seed;
  tree->setup.load = outer.load;
  tree->entropy = outer.entropy;
  memcpy(tree->test.entropies, outer.entropies, sizeof outer.entropies);
  me->date_shift_ns = 0;
  warn(problem_open_run, 0, "");
}

static void set_date(int64_t unix_ns) {
  me->date_shift_ns = unix_ns - tree->setup.boot_ns - tree->now_ns;
}

static const char* name_of_new_thread(int index) {
  for (int i = 0; i < tree->thread_count; ++i) {
    const Thread* thread = tree->threads[i];
    if (thread->process == me && !thread->precedes_run && index-- == 0) return thread->name;
  }
  return NULL;
}

static int64_t time_in_librdkafka_ns(int index) {
  for (int i = 0; i < tree->thread_count; ++i) {
    const Thread* thread = tree->threads[i];
    if (thread->process != me || thread->is_of_client || thread->wait != wait_futex ||
        thread->deadline_ns != kNever_ns || thread->lock_depth < 1 || thread->lock_depth > COUNT_OF(thread->lock_callers))
      continue;
    if (is_in_library(thread->lock_callers[thread->lock_depth - 1], "librdkafka") && index-- == 0)
      return tree->now_ns - thread->locked_ns;
  }
  return -1;
}

static int64_t wait_limit_ns(void) {
  return (int64_t)tree->setup.wait_limit_s * kSecond_ns;
}

static int64_t real_monotonic_ns(void) {
  struct timespec now;
  REAL(clock_gettime, CLOCK_MONOTONIC, &now);
  return to_ns(&now);
}

WT_INTERPOSE const struct RunLink* link_runs(void) __asm__(WT_TEST_RUN_FUNCTION);
const struct RunLink* link_runs(void) {
  static const struct RunLink kLink = {begin_run,          end_run,       set_date,
                                       name_of_new_thread, time_in_librdkafka_ns, wait_limit_ns, real_monotonic_ns};
  return self != NULL && is_test() ? &kLink : NULL;
}
