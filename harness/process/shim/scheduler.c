// The seed chooses the next thread of the tree, and the supervisor gets its turn when all wait.
#include <sys/time.h>

#include "shim.h"

enum {
  kSwitchRarity = 8,
  kLongestTurn_ns = 10 * kMillisecond_ns,
  kBusyWindow_ns = 250 * kMillisecond_ns,
  kWatchdogTicks = 4,
  kEffortPerPause = 16000,
  kClockRead_ns = 40,
  // .NET doubles several loops until each takes over a microsecond, but computing takes no virtual time.
  kDotnetClockRead_ns = 1100,
  kShortestPause_ns = 50 * kMicrosecond_ns,
  kLongestPause_ns = 50 * kMillisecond_ns,
};

Process* me;
Thread* self;

static volatile int ticks_without_call;

// --- the watchdog ---

static void on_watchdog_tick(void) {
  if (++ticks_without_call > kWatchdogTicks)
    give_up(problem_spin, (self->id - me->pid + kShimIds) % kShimIds + 1, "");
}

void start_watchdog(int64_t limit_ns) {
  const int64_t tick_ns = limit_ns / kWatchdogTicks;
  const struct timeval tick = {tick_ns / kSecond_ns, tick_ns % kSecond_ns / kMicrosecond_ns};
  const struct itimerval timer = {tick, tick};
  set_real_handler(SIGVTALRM, (uintptr_t)on_watchdog_tick);
  REAL(setitimer, ITIMER_VIRTUAL, &timer);
}

// --- choosing ---

void trace(long value) {
  tree->trace = (tree->trace + (uint64_t)value + 1) * 0x9fb21c651e98df25;
}

void wake(Thread* thread, long result) {
  if (is_test()) delay_wake_up(thread);
  thread->is_woken_by_runtime = result == 0 && self != NULL && self->is_of_runtime;
  thread->wait = wait_none;
  thread->wait_result = result;
}

// The supervisor must not take threads that compute for idle ones.
static void report_work(void) {
  const int64_t window_ns = tree->now_ns - tree->window_began_ns;
  if (window_ns < kBusyWindow_ns || is_test()) return;
  if (tree->worked_ns > window_ns / 2) POST(ShimBusy, tree->polled_ns > tree->worked_ns / 2);
  tree->window_began_ns = tree->now_ns;
  tree->worked_ns = tree->polled_ns = 0;
}

static void end_turn(int64_t due_ns) {
  const struct ShimSetup* setup = &tree->setup;
  if (tree->is_instance) {
    report_work();
    report_blocked_threads();
    if (!run_ahead(due_ns))
      ASK(ShimIdle, due_ns == kNever_ns ? kNever_ns : due_ns + setup->boot_ns, tree->trace);
  } else if (due_ns < setup->now_ns + setup->warm_up_ns - setup->boot_ns) {
    tree->now_ns = due_ns;
  } else {
    become_instance();
  }
  tree->turn_began_ns = tree->now_ns;
}

Thread* choose_thread(void) {
  // Threads that keep waking each other must not leave the cluster behind.
  if (tree->now_ns - tree->turn_began_ns > kLongestTurn_ns) end_turn(tree->now_ns);
  for (;;) {
    int64_t due_ns = fire_timers();
    Thread* chosen = NULL;
    uint64_t runnable = 0;
    for (int i = 0; i < tree->thread_count; ++i) {
      Thread* thread = tree->threads[i];
      const Process* process = thread->process;
      if (process->is_lent) continue;
      if (process->fatal_signal != 0) return thread;
      if (process->is_stopped) continue;
      if (thread->wait != wait_none && thread->deadline_ns <= tree->now_ns) wake(thread, -ETIMEDOUT);
      const int64_t ready_ns = larger(thread->ready_ns, thread->is_of_cluster ? 0 : process->paused_until_ns);
      if (thread->wait != wait_none) {
        due_ns = smaller(due_ns, thread->deadline_ns);
      } else if (ready_ns > tree->now_ns) {
        due_ns = smaller(due_ns, ready_ns);
      } else if (++runnable == 1 || (is_test() ? priority_of(thread) > priority_of(chosen)
                                               : next_random(&tree->schedule_random) % runnable == 0)) {
        chosen = thread;
      }
    }
    if (chosen != NULL) {
      if (is_test() && is_foreground(chosen) && !chosen->is_in_blocking_call)
        tree->test.foreground_ran_ns = tree->now_ns;
      return chosen;
    }
    if (!is_test()) {
      end_turn(due_ns);
    } else if (!attend_idle_test(due_ns)) {
      end_turn(round_up_to_tick(due_ns));
    }
    ticks_without_call = 0;
  }
}

// --- switching ---

void switch_to(Thread* next) {
  while (next == NULL || next->process != me) next = next == NULL ? choose_thread() : hand_over(next);
  die_if_doomed();
  if (next == self) return;
  Thread* previous = self;
  self = next;
  trace(self->id);
  leave_signal_stack();
  switch_stack(&previous->stack_pointer, self->stack_pointer);
  install_signal_stack();
}

uint64_t draw_switch(uint64_t* generator) {
  return is_test() ? draw_for_switch() : next_random(generator);
}

void maybe_switch(void) {
  if (tree->thread_count == 1 || (is_test() && !interleaves()) || is_saving_coverage()) return;
  if (draw_switch(&tree->schedule_random) % kSwitchRarity != 0) return;
  if (is_test()) redraw_priorities();
  switch_to(NULL);
}

static long suspend(enum Wait wait, int64_t deadline_ns) {
  self->wait = wait;
  self->deadline_ns = deadline_ns;
  switch_to(NULL);
  return self->wait_result;
}

// A thread that waits for the garbage collector or the interpreter lock is still in its loop. The timers of a
// background thread mostly find nothing to do, and neither do those of Go's own threads.
static void after_wait_in_test(bool was_for_interpreter, long result) {
  if (!self->is_woken_by_runtime && !was_for_interpreter) self->loop = (Loop){0};
  self->is_loading = false;
  if (result != -ETIMEDOUT || (!self->is_background && me->traits.runtime != runtime_go))
    offer_pause(site_wake_up);
}

long wait_for(enum Wait wait, int64_t deadline_ns) {
  if (wait != wait_pause && (pending_signals() & ~self->blocked_signals) != 0) return -EINTR;
  if (deadline_ns <= tree->now_ns) {
    spend(effort_vain_call);
    return -ETIMEDOUT;
  }
  self->effort = self->clock_effort = self->lock_effort = self->vain_effort = 0;
  self->spun_ns = self->free_effort = 0;
  self->wait_serial = ++tree->test.waits;
  const bool is_for_interpreter = wait == wait_futex && is_of_interpreter(self->futex);
  const long result = suspend(wait, deadline_ns);
  if (is_test() && wait != wait_pause) after_wait_in_test(is_for_interpreter, result);
  return result;
}

long on_yield(Call* call) {
  spend(effort_vain_call);
  if (is_test()) redraw_priorities();
  switch_to(NULL);
  return 0;
}

// --- the cost of work ---

static void count_work(int64_t work_ns) {
  self->spun_ns += work_ns;
  self->cpu_ns += work_ns;
  me->cpu_ns += work_ns;
  tree->worked_ns += work_ns;
}

void charge(int64_t work_ns) {
  tree->now_ns += work_ns;
  count_work(work_ns);
}

void work_for(int64_t work_ns) {
  count_work(work_ns);
  suspend(wait_pause, tree->now_ns + work_ns);
}

// Nothing tells long work from a loop that waits for the clock or for another thread. So a stretch without a
// wait begins at about the speed of Linux, and then takes ever more virtual time, which bounds its real time.
// That growth is fastest for calls that find nothing and slowest for locks, and for mere readings of the
// clock it begins after a second.
static int64_t pause_after_effort(bool only_reads_clock) {
  const int64_t reads_ns = kEffortPerPause / 8 * kClockRead_ns;
  if (only_reads_clock) return larger(0, reads_ns * (self->spun_ns / kMillisecond_ns) / 1000 - reads_ns);
  if (self->lock_effort > kEffortPerPause / 16 * 15) return kShortestPause_ns + self->spun_ns / 1024;
  return kShortestPause_ns + self->spun_ns / (self->vain_effort > kEffortPerPause / 2 ? 32 : 128);
}

// What a library does only once must not shift the first case of a test command against the others. So a
// thread's first efforts after a wait take no time, except that no two readings of the clock are equal.
static bool is_free(enum Effort effort) {
  enum { kFreeEffort = 200000, kFreeClockRead_ns = 2 };
  if (!is_test() || effort == effort_vain_call || self->free_effort >= kFreeEffort) return false;
  if (effort == effort_clock && me->traits.runtime == runtime_dotnet) return false;
  self->free_effort += effort == effort_clock || effort == effort_call ? 8 : 1;
  if (effort == effort_clock) charge(kFreeClockRead_ns);
  return true;
}

void spend(enum Effort effort) {
  static const int kWeights[] = {[effort_lock] = 1,
                                 [effort_clock] = 8,
                                 [effort_quiet_call] = 8,
                                 [effort_call] = 8,
                                 [effort_vain_call] = 200};
  ticks_without_call = 0;
  if (is_saving_coverage() || is_free(effort)) return;
  if (effort == effort_clock) {
    charge(me->traits.runtime == runtime_dotnet ? kDotnetClockRead_ns : kClockRead_ns);
    self->clock_effort += kWeights[effort];
  }
  if (effort == effort_lock) self->lock_effort += kWeights[effort];
  if (effort == effort_vain_call) self->vain_effort += kWeights[effort];
  self->effort += kWeights[effort];
  if (self->effort < kEffortPerPause) return;
  const bool only_reads_clock = self->clock_effort > kEffortPerPause / 16 * 15;
  const int64_t pause_ns = smaller(pause_after_effort(only_reads_clock), kLongestPause_ns);
  self->effort = self->clock_effort = self->lock_effort = self->vain_effort = 0;
  if (!only_reads_clock) tree->polled_ns += pause_ns;
  work_for(pause_ns);
}

// The threads of the other runtimes sleep and lock for purposes of their own.
void offer_slow_worker(void) {
  if (is_test()) return;
  if (me->traits.runtime != runtime_native && me->traits.runtime != runtime_python) return;
  if (self->id != me->pid && !self->is_of_client) announce(kShimWork, &(struct ShimWork){{0}}.actor, NULL, 0);
}
