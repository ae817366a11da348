// What the shim under `wavetank test` offers to a cluster in its process. This header is also C.
#pragma once

#include <stdbool.h>
#include <stdint.h>

// The shim exports a function of this name without arguments. It returns a pointer to a ClockLink, or null
// if the process is not on a shared clock.
#define WT_CLOCK_LINK_FUNCTION "wavetank_clock_link_v1"
// The shim also exports `void NAME(const void* cluster, bool is_running)`.
#define WT_CLOCK_CLUSTER_FUNCTION "wavetank_clock_note_cluster_v1"

// access() finds this path only under `wavetank test`. Paths serve the fixtures of every language.
#define WT_TEST_PATH "/proc/wavetank"
// There, access() to this path begins a case, whose timing does not depend on earlier ones. Its name may
// follow.
#define WT_TEST_CASE_PATH WT_TEST_PATH "/case/"
// access() to this path passes on the cluster's warning that follows, which the test runner may hide.
#define WT_TEST_WARNING_PATH WT_TEST_PATH "/warning/"
// The same for a sentence that only the report of a failure shows.
#define WT_TEST_NOTE_PATH WT_TEST_PATH "/note/"
// Under a search, access() to this path says that the test of the name that follows starts.
#define WT_TEST_START_PATH WT_TEST_PATH "/start/"
// Runs with different faults may go on as forks from an access() to this path.
#define WT_TEST_BRANCH_PATH WT_TEST_PATH "/branch"
// The timers of a thread with this name do not show that a test gets anywhere.
#define WT_CLUSTER_THREAD "wt:cluster"

// The shim exports a function of this name without arguments. It returns a pointer to the TestCounts that all
// processes of a test command share, or null.
#define WT_TEST_COUNTS_FUNCTION "wavetank_test_counts_v1"

struct TestCounts {
  int64_t clusters;  // The shim itself adds those of WT_CLOCK_CLUSTER_FUNCTION.
  int64_t requests;
  int64_t simulated_calls;  // Those of simulated clients, which use no socket.
};

// The shim exports a function of this name without arguments. It returns a pointer to a PauseLink under
// `wavetank test --max-delay`, and else null.
#define WT_TEST_PAUSES_FUNCTION "wavetank_test_pauses_v1"

// The kinds of place at which a test can have a pause. process/faults/pauses.h has their words.
enum PauseSite {
  site_request,
  site_response,
  site_message,  // A Pulsar broker sends a command.
  site_metadata,
  // The shim itself passes these.
  site_wake_up,
  site_handover,
  site_work,
  site_process,
  // These are at a broker's own work.
  site_opening,
  site_markers,
  site_one_broker,
  kPauseSites
};

struct PauseLink {
  uint64_t (*seed)(void);
  // Counts a pass of the site, and returns the nanoseconds of its pause, or 0.
  int64_t (*pass)(enum PauseSite site, const char* subject);
};

// The shim exports a function of this name without arguments. It returns a pointer to a RunLink, or null.
#define WT_TEST_RUN_FUNCTION "wavetank_test_run_v1"

// A run of a campaign has a schedule, random bytes and a date that depend on nothing before it.
struct RunLink {
  // If the process ends before end(), the command fails and prints the description.
  void (*begin)(uint64_t seed, const char* description);
  void (*end)(void);
  // The date holds for this process alone, until end().
  void (*set_date)(int64_t unix_ns);
  // Returns the name of a living thread that this process has started since begin(), or null after the last.
  const char* (*thread_name)(int index);
  // Returns how long a thread has waited inside a call of librdkafka without a timeout, or -1 after the last.
  int64_t (*time_in_librdkafka_ns)(int index);
  int64_t (*wait_limit_ns)(void);
  int64_t (*real_monotonic_ns)(void);
};

struct ClockLink {
  // How far the shared clock is ahead of the machine's.
  int64_t (*skipped_ns)(void);
  // Moves the shared clock, and returns by how much. That is less once the clock has reached its limit, and
  // 0 while another cluster shares it.
  int64_t (*move)(int64_t by_ns);
  // While this is on, the timed waits of the calling thread take real time and cause no jump.
  void (*set_real_time_waits)(bool on);
};
