// The memory that the supervisor shares with every process on its clock. This header is also C.
//
// All fields that change are accessed with the compiler's atomic built-ins. The program carries its own copy
// of the preload library, so both sides always have the same layout.
#pragma once

#include <stdint.h>

// This environment variable holds the path of the file that contains the ClockPage.
#define WT_CLOCK_VARIABLE "WAVETANK_CLOCK"
// The name of the library's thread that follows the timers of its process.
#define WT_TIMER_THREAD "wavetank-timers"

enum {
  // It makes a waiting thread look at the clock again. The JVM uses 62 and Valgrind 64.
  kClockSignal = 61,
  kWaitSlots = 8192,
  // In place of a deadline, this says that the thread waits for a name server.
  kResolvingName = -1,
  kContactSlots = 1024,
  kClusterSlots = 1024,
  kAlarmSlots = 256,
  // A TCP port is its own index. The hashes of the names of Unix sockets follow.
  kTcpPorts = 65536,
  kAddressIndexes = 2 * kTcpPorts,
};

// With at most a century skipped, no sum of times overflows.
static const int64_t kMostSkipped_ns = INT64_C(100) * 365 * 24 * 3600 * 1000 * 1000 * 1000;

// A thread occupies a slot for the length of one timed wait. Each slot has a cache line of its own.
struct __attribute__((aligned(64))) WaitSlot {
  // The process id is in the upper half and the thread id in the lower one. A free slot has 0.
  uint64_t thread;
  // It is on the shared monotonic clock. The supervisor sets it to 0 when it ends the wait. A wait that
  // takes real time on purpose has 0 throughout.
  int64_t deadline_ns;
  // The kernel's timeout was computed with this value of ClockPage::skipped_ns.
  int64_t skipped_ns;
  // Whether the thread has long been waking up about every millisecond.
  int32_t spins;
};

enum { kContactFree, kContactClaimed, kContactWritten };

// One call of connect() on a stream socket. The supervisor frees the slot when it has read it.
struct ContactSlot {
  int32_t state;
  int32_t pid;
  char program[16];  // The process may have ended before the supervisor looks.
  uint32_t address_index;
  uint32_t address_bytes;
  unsigned char address[112];  // A sockaddr of any family.
};

// An alarm survives exec(), so the next program needs the value of skipped_ns with which it was set.
struct AlarmSlot {
  int32_t pid;
  int64_t skipped_ns;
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
  // The last process whose advance did not move the clock because of another cluster, or 0.
  int32_t lone_advance_pid;
  // The last test process whose advance has moved the clock, and the last that had a second cluster then, or
  // 0.
  int32_t advance_owner_pid;
  int32_t crowded_advance_pid;
  struct WaitSlot slots[kWaitSlots];
  struct ContactSlot contacts[kContactSlots];
  struct AlarmSlot alarms[kAlarmSlots];
  // The running clusters, and the processes that have ever started one. The upper half is a process id.
  uint64_t clusters[kClusterSlots];
  uint64_t cluster_owners[kClusterSlots];
  // Whether a process on the clock has ever bound an address with this index.
  uint8_t was_bound[kAddressIndexes];
};
