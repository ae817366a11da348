// When the threads of a test command run. As on Linux, loopback itself has no latency, but a woken thread may
// have to wait for a processor.
//
// A case must take the same course alone and in its suite, although the first one initialises libraries and a
// later one has leftover threads beside it. So no generator runs on. Time passes in ticks, and each draw is a
// hash of the seed, the tick within the case, and the thread's key, which stands for its ancestry in the
// case.
#include "shim.h"

typedef struct {
  int longest_latency_ticks;  // A thread that waits for input always has a latency.
  int pause_rarity, longest_pause_ticks;
  int interleaving_rarity;
} Load;

static const Load kLoads[] = {
    [load_idle] = {.longest_latency_ticks = 4},
    [load_light] = {.longest_latency_ticks = 8, .pause_rarity = 32, .longest_pause_ticks = 30},
    [load_busy] = {.longest_latency_ticks = 16, .pause_rarity = 16, .longest_pause_ticks = 90},
    [load_overloaded] = {.longest_latency_ticks = 16,
                         .pause_rarity = 16,
                         .longest_pause_ticks = 300,
                         .interleaving_rarity = 2},
};

enum Purpose {
  for_priority,
  for_latency,
  for_wake_up,
  for_preemption,
  for_interleaving,
  for_thread,
  for_switch,
  kPurposes
};

// --- draws ---

static int64_t current_tick(void) {
  return (tree->now_ns - tree->test.case_began_ns) / kTimingTick_ns;
}

static int64_t time_in_ticks(long ticks) {
  return tree->test.case_began_ns + (current_tick() + ticks) * kTimingTick_ns;
}

int64_t round_up_to_tick(int64_t time_ns) {
  return time_ns == kNever_ns ? time_ns
                              : time_ns + ((tree->test.case_began_ns - time_ns) & (kTimingTick_ns - 1));
}

static uint64_t fold(uint64_t hash, uint64_t value) {
  hash ^= next_random(&value);
  return next_random(&hash);
}

static uint64_t draw(uint64_t key, enum Purpose purpose, int count) {
  return fold(fold(tree->setup.seed ^ key, current_tick()), (uint64_t)count * kPurposes + purpose);
}

static Thread* in_this_tick(Thread* thread) {
  const int64_t tick = current_tick();
  if (thread->recent.tick != tick) memset(&thread->recent, 0, sizeof thread->recent);
  thread->recent.tick = tick;
  return thread;
}

uint64_t draw_for_running_thread(void) {
  return draw(self->key, for_thread, in_this_tick(self)->recent.draws++);
}

uint64_t draw_for_switch(void) {
  return draw(self->key, for_switch, in_this_tick(self)->recent.switches++);
}

// --- the order within a tick ---

// A runtime's threads have processors of their own, so they go first unless they spin.
uint64_t priority_of(Thread* thread) {
  const int yields = in_this_tick(thread)->recent.yields;
  return thread->is_of_runtime && yields == 0 ? UINT64_MAX : draw(thread->key, for_priority, yields);
}

void redraw_priorities(void) {
  for (int i = 0; i < tree->thread_count; ++i) {
    if (tree->threads[i]->wait == wait_none) ++in_this_tick(tree->threads[i])->recent.yields;
  }
}

// A client's thread has taken its name before it first waits.
static bool has_foreground_sibling(void) {
  for (int i = 0; i < tree->thread_count; ++i) {
    const Thread* thread = tree->threads[i];
    if (thread != self && thread->process == me && is_foreground(thread) && thread->wait_serial != 0)
      return true;
  }
  return false;
}

// A library's initialisation takes locks that no later case takes, so they count only where the test's own
// threads can race.
bool interleaves(void) {
  const int rarity = kLoads[tree->setup.load].interleaving_rarity;
  return rarity != 0 && draw(0, for_interleaving, 0) % rarity == 0 && is_foreground(self) &&
         has_foreground_sibling();
}

// --- delays ---

// Any thread of Go may run any goroutine, so they share their delays.
static uint64_t key_of_delays(const Thread* thread) {
  return thread->process->traits.runtime == runtime_go ? 0 : thread->key;
}

static long draw_pause_ticks(const Thread* thread, enum Purpose purpose) {
  const Load* load = &kLoads[tree->setup.load];
  const uint64_t drawn = draw(key_of_delays(thread), purpose, 0);
  if (load->pause_rarity == 0 || thread->is_of_runtime || drawn % load->pause_rarity != 0) return 0;
  return 1 + (long)(drawn / load->pause_rarity % load->longest_pause_ticks);
}

static void delay(Thread* thread, long ticks) {
  if (ticks == 0 || tree->now_ns < tree->test.prompt_until_ns) return;
  thread->ready_ns = time_in_ticks(ticks);
}

void delay_wake_up(Thread* thread) {
  enum { kMostWakesInTick = 64 };
  if (thread->wait <= wait_pause) return;
  long ticks = draw_pause_ticks(thread, for_wake_up);
  if (thread->wait == wait_io)
    ticks += 1 + (long)(draw(key_of_delays(thread), for_latency, 0) %
                        kLoads[tree->setup.load].longest_latency_ticks);
  delay(thread, ticks);
  // Threads that keep waking each other must not stop the clock.
  if (++in_this_tick(thread)->recent.wakes > kMostWakesInTick)
    thread->ready_ns = larger(thread->ready_ns, round_up_to_tick(tree->now_ns + 1));
}

// A broker takes its time for each request, so its responses on two connections can overtake each other. For
// a client with one thread, no delay of that thread would show this.
void delay_response(Object* socket) {
  const int longest_ticks = kLoads[tree->setup.load].longest_pause_ticks / 2;
  if (longest_ticks == 0 || tree->now_ns < tree->test.prompt_until_ns || draw_for_running_thread() % 2 == 0)
    return;
  socket->timer.due_ns = time_in_ticks(1 + (long)(draw_for_running_thread() % longest_ticks));
  tree->next_timer_ns = smaller(tree->next_timer_ns, socket->timer.due_ns);
}

void delay_start(Thread* child) {
  child->key = fold(self->key, ++self->children);
  delay(child, draw_pause_ticks(child, for_wake_up));
}

void maybe_lose_processor(void) {
  delay(self, draw_pause_ticks(self, for_preemption));
  if (self->ready_ns > tree->now_ns) switch_to(NULL);
  offer_pause(site_handover);
}
