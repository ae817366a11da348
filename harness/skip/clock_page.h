// The memory that the supervisor shares with every process on its clock. This header is also C.
//
// All fields that change are accessed with the compiler's atomic built-ins. The program carries its own copy
// of the preload library, so both sides always have the same layout.
#pragma once

#include <stdint.h>

// This environment variable holds the path of the file that contains the ClockPage.
#define WT_CLOCK_VARIABLE "WAVETANK_CLOCK"

enum {
  // It makes a waiting thread look at the clock again. The JVM uses 62 and Valgrind 64.
  kClockSignal = 61,
  kWaitSlots = 8192,
  // In place of a deadline, this says that the thread waits for a name server.
  kResolvingName = -1,
};

// With at most a century skipped, no sum of times overflows.
static const int64_t kMostSkipped_ns = INT64_C(100) * 365 * 24 * 3600 * 1000 * 1000 * 1000;

// A thread occupies a slot for the length of one timed wait. Each slot has a cache line of its own.
struct __attribute__((aligned(64))) WaitSlot {
  // The process id is in the upper half and the thread id in the lower one. A free slot has 0.
  uint64_t thread;
  // It is on the shared monotonic clock. The supervisor sets it to 0 when it ends the wait.
  int64_t deadline_ns;
  // The kernel's timeout was computed with this value of ClockPage::skipped_ns.
  int64_t skipped_ns;
  // Whether the thread is an event loop that has long been waking up about every millisecond.
  int32_t spins;
};

struct ClockPage {
  // It is added to every clock, and never decreases.
  int64_t skipped_ns;
  // Process ids and sockets mean something else in other namespaces, so a process joins only from these.
  uint64_t pid_namespace;
  uint64_t network_namespace;
  // It grows whenever a process makes or accepts a connection.
  __attribute__((aligned(64))) uint64_t connections;
  // No slot at or above this index has ever been used.
  int32_t slots_used;
  // The last process that could not publish a wait or a timer, or 0.
  int32_t overflowed_pid;
  struct WaitSlot slots[kWaitSlots];
};
