// The options of a session that every host has, whatever its sockets and files are.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "harness/core/runner/runner.h"
#include "harness/core/simulation/simulated_cluster.h"
#include "sim/kafka/events.h"

namespace wt::harness {

inline constexpr DurationNs kLongestJump_ns = 3'650 * kDay_ns;

struct RecordingOptions {
  enum class Where : std::uint8_t { off, memory, file };
  Where where = Where::memory;
  std::string path;                                        // of a file
  std::uint64_t limit_bytes = kDefaultJournalLimit_bytes;  // Beyond this size the recording is partial.
};

struct CoreOptions {
  cluster::ClusterOptions cluster;
  ClockMode clock = ClockMode::flow;
  bool may_flow = false;  // See RunnerOptions.
  double rate = 1.0;
  std::optional<TimeNs> date_ns;  // The clock begins here, whatever its mode is.
  // Whether links between nodes take time, as in a data centre.
  bool real_delays = false;
  RecordingOptions recording;
  // A cluster with ports has Pulsar and the schema registry unless they are turned off.
  bool with_pulsar = true;
  bool with_registry = true;
  // Simulated clients record what they do and see in this history, which must outlive the session.
  clients::History* history = nullptr;
  // This is the head of the recording that the session goes on with. `cluster` must have its options, in
  // which real secrets may replace the stand-ins, and
  // SessionCore::resume() takes the place of wait_until_ready().
  std::optional<JournalHead> resumed;
  // Those of `wavetank serve`, with which attached fixtures compare their own.
  std::vector<std::string> arguments;
};

// The status is InvalidArgument with a sentence.
Status validate(const CoreOptions& options);

// Kafka waits so that more members can come to a new group, and so that many changes make one assignment.
// Unless a cluster has real delays, these configs are 0 by default.
struct GroupWait {
  std::string config;
  std::int64_t kafka_ms;
  kafka::GroupKind group_kind;
  bool counts_from_first_join;  // Otherwise each join starts the wait anew.
};
std::span<const GroupWait> group_waits();

// Sets the cluster's options that follow from the others, such as its epoch.
void prepare(CoreOptions& options, WallClock& wall);

// Returns the options of the simulation, which has stand-ins for their secrets. They must be prepared.
cluster::ClusterOptions simulated_options(const CoreOptions& options);

// Fills in the clock and the head of the recording. `simulated` was made from simulated_options().
Status configure_runner(const CoreOptions& options, const SimulatedCluster& simulated, RunnerOptions& runner);

}  // namespace wt::harness
