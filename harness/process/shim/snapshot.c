// The snapshot is a tree that was frozen early in its life. Every instance is a fork of it. A checkpoint is
// an instance that was frozen later, and its forks go on from there.
#include "descriptors.h"

enum { kLockSearchRarity = 4 };

// --- the setup ---

void receive_setup(void) {
  const struct ShimSetup setup = ASK(ShimHello, 0).ShimSetup;
  receive_bytes(&tree->paths, sizeof tree->paths);
  await_resume();
  tree->setup = setup;
  tree->now_ns = larger(tree->has_read_clock ? tree->now_ns : 0, setup.now_ns - setup.boot_ns);
  tree->turn_began_ns = tree->window_began_ns = tree->now_ns;
  FOR_PROCESSES(process) {
    if (!tree->has_read_clock) process->began_ns = tree->now_ns;
    process->cpu_ns = process->children_cpu_ns = 0;
  }
  // What the start has done depends on the host, so none of it may reach the schedule.
  uint64_t seeds = setup.seed;
  tree->schedule_random = next_random(&seeds);
  tree->lock_random = next_random(&seeds);
  tree->entropy = next_random(&seeds);
  tree->searches_locks = next_random(&seeds) % kLockSearchRarity == 0;
  if (is_test()) tree->searches_locks = setup.load == load_overloaded;
  memset(tree->test.entropies, 0, sizeof tree->test.entropies);
  tree->test.case_began_ns = tree->test.foreground_ran_ns = tree->now_ns;
  tree->trace = 0;
  tree->worked_ns = tree->polled_ns = 0;
  for (int i = 0; i < tree->thread_count; ++i) {
    Thread* thread = tree->threads[i];
    thread->effort = thread->clock_effort = thread->lock_effort = thread->vain_effort = 0;
    thread->spun_ns = thread->cpu_ns = thread->ticked_ns = 0;
  }
  me->real_pid = (int)REAL(getpid, 0);
}

// Neither a fork nor an exec keeps the watchdog.
void control_process(void) {
  start_watchdog(tree->setup.spin_limit_ns);
  trap_system_calls();
}

// --- the snapshot ---

void begin_instance_of_process(void) {
  if (me->traits.runtime == runtime_java) arm_lock_sites();
  reseed_python();
}

void become_instance(void) {
  enum { kRounding_ns = 10 * kMillisecond_ns };
  if (tree->is_instance) return;
  if (!can_freeze()) {
    POST(ShimTooLate, tree->forks_from_solitude);
    flush_channel();
    for (;;) REAL(ppoll, NULL);
  }
  tree->now_ns += kRounding_ns - tree->now_ns % kRounding_ns;
  tree->is_instance = true;
  POST(ShimSnapshot, tree->has_read_clock ? tree->now_ns + tree->setup.boot_ns : 0);
  freeze();
  receive_setup();
  settle_in();
}

// --- checkpoints ---

void take_checkpoint(void) {
  const bool is_possible = can_freeze();
  POST(ShimFrozen, is_possible);
  flush_channel();
  if (!is_possible) return;
  tree->is_resumed = true;
  freeze();
}
