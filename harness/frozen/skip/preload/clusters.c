// Lists the clusters on the clock, so that an advance can tell whether it would disturb another test.
#include "harness/frozen/skip/preload/runtime.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static pid_t pid_of_entry(uint64_t entry) {
  return (pid_t)(entry >> 32);
}

// A killed process leaves its entries behind. Unlike kill(), the link also tells a zombie from the living.
static bool is_live_entry(uint64_t entry) {
  if (entry == 0) return false;
  char path[32];
  char first = 0;
  snprintf(path, sizeof path, "/proc/%d/exe", pid_of_entry(entry));
  return readlink(path, &first, 1) >= 0 || errno != ENOENT;
}

static bool replace_entry(uint64_t* place, uint64_t expected, uint64_t entry) {
  return __atomic_compare_exchange_n(place, &expected, entry, false, __ATOMIC_SEQ_CST, __ATOMIC_RELAXED);
}

// A full table needs no further entry, because everybody has neighbours then.
static void add_entry(uint64_t* table, uint64_t entry) {
  for (int i = 0; i < kClusterSlots; ++i) {
    if (WT_LOAD(table[i]) == entry) return;
  }
  for (int i = 0; i < kClusterSlots; ++i) {
    const uint64_t found = WT_LOAD(table[i]);
    if (!is_live_entry(found) && replace_entry(&table[i], found, entry)) return;
  }
}

// The test is in the parent of `wavetank serve`, and in the same process as an embedded cluster.
static uint64_t owner_entry(void) {
  return (uint64_t)(strcmp(program_invocation_short_name, "wavetank") == 0 ? getppid() : getpid()) << 32;
}

// A test may end as soon as its cluster has, and the supervisor can then no longer tell who its relatives
// were.
static void await_look_at_advance(void) {
  const pid_t owner = pid_of_entry(owner_entry());
  const struct timespec pause = to_timespec(kOneMillisecond_ns);
  const int64_t limit_ns = real_ns(CLOCK_MONOTONIC) + 2 * kOneSecond_ns;
  while (WT_LOAD(page()->advance_owner_pid) == owner && real_ns(CLOCK_MONOTONIC) < limit_ns)
    next()->clock_nanosleep(CLOCK_MONOTONIC, 0, &pause, NULL);
}

WT_EXPORT void wavetank_clock_note_cluster_v1(const void* cluster, bool is_running) {
  const uint64_t entry = (uint64_t)getpid() << 32 | (uint32_t)((uintptr_t)cluster % UINT32_MAX);
  if (is_running) {
    add_entry(page()->clusters, entry);
    add_entry(page()->cluster_owners, owner_entry());
  } else {
    await_look_at_advance();
    for (int i = 0; i < kClusterSlots; ++i) replace_entry(&page()->clusters[i], entry, 0);
  }
}

static bool has_other_owner(void) {
  const uint64_t own_owner = owner_entry();
  for (int i = 0; i < kClusterSlots; ++i) {
    const uint64_t owner = WT_LOAD(page()->cluster_owners[i]);
    if (owner != own_owner && is_live_entry(owner)) return true;
  }
  return false;
}

static bool has_other_cluster(void) {
  int in_this_process = 0;
  for (int i = 0; i < kClusterSlots; ++i) {
    const uint64_t cluster = WT_LOAD(page()->clusters[i]);
    if (is_live_entry(cluster) && (pid_of_entry(cluster) != getpid() || ++in_this_process > 1)) return true;
  }
  return false;
}

// docs/reference/releases.md describes the variable.
static bool follows_release(const char* minor) {
  const char* const chosen = getenv("WAVETANK_COMPAT");
  return chosen != NULL && strcmp(chosen, minor) == 0;
}

bool may_move_clock(bool is_asked_for) {
  const bool is_crowded = has_other_cluster();
  const bool stays = !follows_release("3") && (has_other_owner() || (is_crowded && follows_release("4")));
  if (!is_asked_for) return !stays;
  const pid_t owner = pid_of_entry(owner_entry());
  if (stays) WT_STORE(page()->lone_advance_pid, getpid());
  if (!stays) WT_STORE(page()->advance_owner_pid, owner);
  if (!stays && is_crowded) WT_STORE(page()->crowded_advance_pid, owner);
  return !stays;
}
