// The requests that still wait when `wavetank serve` stops, in the native program and in the WebAssembly
// module alike. Requests with acks=0 queue up behind a slow one, and their client cannot know.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "harness/core/runner/runner.h"
#include "harness/core/simulation/simulated_cluster.h"
#include "harness/host/gateway/frame_scanner.h"

namespace wt::harness::cli {

// The last read takes so much of each connection, which is more than the buffers of two sockets hold.
inline constexpr std::size_t kLastRead_bytes = std::size_t{32} << 20U;
inline constexpr DurationNs kLongestDrain_ns = 5 * kSecond_ns;  // of wall time
inline constexpr const char* kRemoveRules = R"({"do":"remove_rules"})";

// It belongs to the simulation's thread, and ignores the connections that exist before it.
class Backlog final : public Observer {
 public:
  explicit Backlog(SimulatedCluster& simulated);

  // Call it before the simulation gets the input.
  void count(const ConnectionInput& input);
  // Returns whether requests with acks=0 wait while a rule holds something. The last save would then release
  // them without waiting for them. Otherwise the rules should stay, for a run that resumes the recording.
  bool needs_rules_removed() const;
  // Returns by how much to advance the clock next, so that the brokers work the backlog off. Zero means that
  // they have done so, or make no progress.
  DurationNs next_drain_step_ns();
  // Returns an empty text if no Produce request waits. A cluster that saves nothing counts only those with
  // acks=0, because other producers miss their responses.
  std::string warning(bool saves_data) const;

  void on_kafka_arrival(const events::KafkaArrival& arrival) override;
  void on_kafka_handled(const events::KafkaHandled& handled) override;
  void on_fast_produce(const events::FastProduce& produce) override;
  void on_fault_hit(const events::FaultHit& hit) override;
  void on_connection_end(const events::ConnectionEnd& end) override;

 private:
  // The Produce requests of one connection.
  struct Produces {
    FrameScanner frames{};
    std::int64_t queued = 0;
    bool is_in_progress = false;  // One more has left the queue, and its handler has not ended.
    bool has_acks_0 = false;      // as the latest that has left the queue
    bool has_client_left = false;

    std::int64_t waiting() const { return queued + (is_in_progress ? 1 : 0); }
  };
  struct Work {
    std::size_t unread_bytes = 0;
    std::int64_t produces = 0;

    bool operator==(const Work&) const = default;
  };

  Produces* find(ConnectionId connection);
  Work work_left() const;

  SimulatedCluster& simulated_;
  ConnectionId last_ignored_ = 0;
  std::map<ConnectionId, Produces> produces_;
  bool has_begun_drain_ = false;
  Work work_before_step_;
  int steps_without_progress_ = 0;
  Observation observation_;
};

}  // namespace wt::harness::cli
