// The end of a run. When the test is done with a cluster, explore lets the service finish what the fault has
// caused, and then runs the check.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "harness/core/runner/wall_clock.h"
#include "harness/search/names.h"

namespace wt::harness::search {

// What the way of running a test contributes.
struct EndingHooks {
  DurationNs limit_ns = 0;  // How long the service may go on working. It is 0 when the cluster is gone.
  std::function<bool(DurationNs)> pause;  // It returns false when the exploration is interrupted.
  std::function<CheckOutput()> check;     // It is empty without --check.
  // The clock that `pause` follows. The cluster's may be frozen, and its recording advances only with
  // requests.
  std::function<TimeNs()> now_ns = [] { return system_wall_clock().monotonic_ns(); };
};

struct EndingSetup {
  std::string run_folder;
  std::size_t cluster = 0;
  const Baseline* baseline = nullptr;  // It is null in a run without faults, whose own traffic stands in.
  oracle::FaultFacts faults{};
  oracle::RoleOverrides overrides{};
  bool has_service = false;  // by --service
  DurationNs start_patience_ns = 0;
  DurationNs idle_ns = 0;  // A live service idles for so long afterwards.
};

// Writes the cluster's ending.json.
void conclude(const EndingSetup& setup, const EndingHooks& hooks);

// Has the cluster write its dump, and returns the file's path, or nothing after a failure.
std::string dump_cluster(const std::string& run_folder, std::size_t cluster);

// The same as conclude() with nothing but this output of the check.
void conclude_with_check(const std::string& run_folder, std::size_t cluster, const CheckOutput& output);

struct Ending {
  TimeNs test_end_ns = kNever_ns;
  bool waited = false;              // The service was alive and had time to finish its work.
  bool service_has_failed = false;  // The command of --service had ended, and was not started again.
  std::optional<CheckOutput> check;
};
Ending read_ending(const std::string& run_folder, std::size_t cluster);

}  // namespace wt::harness::search
