// What a search chooses for the processes of one run. Their date is that of the cluster's clock.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/kernel/time.h"

namespace wt::harness::process {

// Advice in a message names the options of the front end in use.
enum class FrontEnd : std::uint8_t { library, command_line, test_command };

// Why a run was ended before it could have a verdict.
enum class Cut : std::uint8_t { none, deadline, interruption };

// It ends a run within a fraction of a second, however busy its processes are.
struct RealTimeLimit {
  std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::time_point::max();
  std::function<bool()> is_interrupted{};
};

// How a search keeps the machine's files from its processes. A campaign that is not isolated has none.
// All paths are canonical.
struct Sandbox {
  std::string search_folder{};  // All runs and jobs of the search share it.
  std::string working_folder{};
  std::vector<std::string> outside_paths{};  // These are really changed.
  bool is_isolated = false;                  // Not even a log is.
  bool operator==(const Sandbox&) const = default;

  std::string logs() const { return search_folder.empty() ? "" : search_folder + "/logs"; }
  std::string spool() const { return search_folder + "/spool"; }  // What the logs have yet to get.
  // These three are files of SharedLines.
  std::string read_logs() const { return search_folder + "/read"; }
  std::string dropped_paths() const { return search_folder + "/dropped"; }
  std::string warnings() const { return search_folder + "/warnings"; }
};

// The cluster has these ports besides its usual ones. Each is that of the first broker, and the others
// follow.
struct ChosenPorts {
  std::vector<std::uint16_t> kafka{}, pulsar{}, registry{};
};

// A run without faults has this time as its only one in RunSettings::fault_times_ns.
inline constexpr DurationNs kAfterAnyRun_ns = kMinute_ns * 60 * 24 * 365;

struct RunSettings {
  // With false every instance starts anew, whatever its service's options say.
  bool uses_snapshots = true;
  // The process ids of instances depend on this number. It is below 100.
  std::int32_t pid_series = 0;
  // The first instance of each service starts so much later.
  DurationNs start_delay_ns = 0;
  RealTimeLimit real_time{};
  FrontEnd front_end = FrontEnd::library;
  Sandbox sandbox{};
  // The search's faults first strike at these times, of which the last is that of this run. Until then the
  // run must be like all others with such times, so that they can share checkpoints.
  std::vector<TimeNs> fault_times_ns{};
  // This command attaches to an instance whenever a fault strikes it.
  std::string debugger{};
  // An instance that a rule kills leaves its connections to the cluster open.
  bool loses_hosts = false;
  // Few other runs restart a service at the same times as this one.
  bool has_rare_restarts = false;
  // So long after the first fault, an instance may stop, join or be killed. Retries then prolong no outage.
  std::optional<DurationNs> deploy_delay_ns{};
  // Such runs share only the start of their services with the others.
  bool holds_input = false;
  // Such runs start their services at another time, and so share that start only with each other.
  bool has_flowing_input = false;
};

}  // namespace wt::harness::process
