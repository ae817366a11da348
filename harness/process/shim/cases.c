// What the clusters and the fixtures of a test command tell the shim. system/clock_link.h is their side.
#include <sys/socket.h>

#include "harness/host/system/clock_link.h"
#include "shim.h"

// --- cases ---

static bool has_delayed_thread(void) {
  for (int i = 0; i < tree->thread_count; ++i) {
    if (tree->threads[i] != self && tree->threads[i]->wait == wait_none) return true;
  }
  return false;
}

// A UUID must not come twice, so only a name that is new gets random bytes of its own.
static void seed_entropy(const char* name) {
  enum { kBits = 1 << 20, kWord_bits = 64 };
  uint64_t state = hash_of_text(name) ^ tree->setup.seed;
  const uint64_t bit = next_random(&state) % kBits, mask = (uint64_t)1 << bit % kWord_bits;
  if (tree->test.seen_cases == NULL) tree->test.seen_cases = memset(allocate(kBits / 8), 0, kBits / 8);
  uint64_t* word = &tree->test.seen_cases[bit / kWord_bits];
  if ((*word & mask) != 0) return;
  *word |= mask;
  tree->entropy = next_random(&state);
  memset(tree->test.entropies, 0, sizeof tree->test.entropies);
}

// With one generator, a library that seeds itself in the first case would change that case's UUIDs.
uint64_t* entropy_for(long size) {
  uint64_t* state = &tree->test.entropies[(uint64_t)size % kEntropies];
  if (*state == 0) *state = next_random(&(uint64_t){tree->entropy + size});
  return state;
}

// The pause lets the other threads come to rest. It ends at a whole millisecond, because clients round to
// those.
static void begin_case(const char* name) {
  enum { kMostPauses = 50 };
  int pauses = 0;
  do {
    wait_for(wait_pause, tree->now_ns + kMillisecond_ns);
  } while (++pauses < kMostPauses && has_delayed_thread());
  tree->now_ns += kMillisecond_ns - tree->now_ns % kMillisecond_ns;
  tree->test.case_began_ns = tree->now_ns;
  self->key = hash_of_text(name) + (self->id == me->pid) + 2L * (me == first_process);
  for (int i = 0; i < tree->thread_count; ++i) {
    tree->threads[i]->children = 0;
    memset(&tree->threads[i]->recent, 0, sizeof self->recent);
  }
  self->loop = (Loop){0};
  if (name[0] != 0) seed_entropy(name);
  begin_section("");
}

static bool has_new_listener(void) {
  FOR_OBJECTS(socket) {
    if (socket->kind == kind_free || socket->serial <= tree->test.peer_serial) continue;
    if (socket->is_listening || (socket->type == SOCK_DGRAM && socket->is_bound)) return true;
  }
  return false;
}

bool serve_test_path(const char* path) {
  if (is_same_text(path, WT_TEST_LISTENER_PATH)) return has_new_listener();
  if (is_same_text(path, WT_TEST_PEER_PATH)) {
    tree->test.peer_serial = ++tree->last_serial;
    return me->is_peer = me->only_serves = true;
  }
  if (is_same_text(path, WT_TEST_BRANCH_PATH)) {
    ASK(ShimHalt, .reason = halt_branch);
    return true;
  }
  const char* text = NULL;
  if ((text = after_prefix(path, WT_TEST_WARNING_PATH)) != NULL) {
    warn(problem_warning_of_cluster, 0, text);
  } else if ((text = after_prefix(path, WT_TEST_NOTE_PATH)) != NULL) {
    warn(problem_note_of_cluster, 0, text);
  } else if ((text = after_prefix(path, WT_TEST_CASE_PATH)) != NULL) {
    begin_case(text);
  } else if ((text = after_prefix(path, WT_TEST_START_PATH)) != NULL) {
    begin_section(text);
  }
  return text != NULL || is_same_text(path, WT_TEST_PATH);
}

WT_INTERPOSE struct TestCounts* test_counts(void) __asm__(WT_TEST_COUNTS_FUNCTION);
struct TestCounts* test_counts(void) {
  return self != NULL && is_test() ? &tree->test.counts : NULL;
}

// --- the shared clock ---

static bool is_running_cluster(int slot) {
  const Process* process = find_process(tree->test.clusters[slot].pid);
  if (process == NULL || process->is_zombie) tree->test.clusters[slot].pid = 0;
  return tree->test.clusters[slot].pid != 0;
}

WT_INTERPOSE void note_cluster(const void* address, bool is_running) __asm__(WT_CLOCK_CLUSTER_FUNCTION);
void note_cluster(const void* address, bool is_running) {
  int free_slot = -1;
  for (int slot = 0; slot < kMaxClusters; ++slot) {
    if (tree->test.clusters[slot].pid == me->pid && tree->test.clusters[slot].address == address)
      tree->test.clusters[slot].pid = 0;
    if (!is_running_cluster(slot)) free_slot = slot;
  }
  if (!is_running) return;
  ++tree->test.counts.clusters;
  if (free_slot < 0) give_up(problem_limit, kMaxClusters, "clusters");
  tree->test.clusters[free_slot].pid = me->pid;
  tree->test.clusters[free_slot].address = address;
}

static int64_t moved_ns(void) {
  return tree->test.moved_ns;
}

// The cluster goes first, so that its responses are there when the clients look at their deadlines.
static int64_t move_clock(int64_t by_ns) {
  const int64_t century_ns = 100L * 365 * 24 * 3600 * kSecond_ns;
  int clusters = 0;
  for (int slot = 0; slot < kMaxClusters; ++slot) clusters += is_running_cluster(slot);
  by_ns = larger(0, smaller(by_ns, century_ns - tree->now_ns));
  warn(clusters > 1 ? problem_clock_kept : problem_clock_moved, by_ns, "");
  if (clusters > 1) return 0;
  tree->now_ns += by_ns;
  tree->test.moved_ns += by_ns;
  tree->test.foreground_ran_ns = tree->now_ns;
  tree->test.prompt_until_ns = round_up_to_tick(tree->now_ns + kTimingTick_ns);
  for (int i = 0; i < tree->thread_count; ++i) {
    Thread* thread = tree->threads[i];
    if (thread != self && !thread->process->only_serves) thread->ready_ns = tree->test.prompt_until_ns;
  }
  return by_ns;
}

// No wait takes real time here. Of all main threads, only that of `serve` asks for it.
static void note_polling(bool is_on) {
  self->is_background = true;
  if (self->id == me->pid) me->only_serves = true;
}

WT_INTERPOSE const struct ClockLink* link_clock(void) __asm__(WT_CLOCK_LINK_FUNCTION);
const struct ClockLink* link_clock(void) {
  static const struct ClockLink kLink = {moved_ns, move_clock, note_polling};
  return self != NULL && is_test() ? &kLink : NULL;
}
