// The leader and the offsets of every partition over time, taken at the events that change them.
#pragma once

#include <array>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/cluster/cluster.h"

namespace wt::harness {

class PartitionSamples final : public Observer {
 public:
  using Partition = std::pair<std::string, std::int32_t>;
  // The leader, its epoch, the log start, LEO, HW and LSO. The offsets are -1 unless the leader runs and has
  // opened its log, and all six are -1 once the topic is deleted.
  using Values = std::array<std::int64_t, 6>;
  struct Point {
    TimeNs time_ns = 0;
    Values values{};
  };
  struct Series {
    std::vector<Point> points;
    std::size_t thinned_size = 0;
  };
  // A screen shows no more. Beyond that, the offsets that have lasted least are left out.
  static constexpr std::size_t kMostPoints = 6000;

  // It leaves out the internal topics.
  explicit PartitionSamples(cluster::Cluster& cluster);

  const std::map<Partition, Series>& series() const noexcept { return series_; }

  void on_metadata_applied(const events::MetadataApplied& /*batch*/) override { follow_metadata(); }
  void on_quorum_change(const events::QuorumChange& change) override;
  void on_process_change(const events::ProcessChange& change) override;
  void on_log_change(const events::LogChange& change) override;
  void on_fault_hit(const events::FaultHit& hit) override;

 private:
  void follow_metadata();
  void compare(const controller::TopicState* before, const controller::TopicState* now);
  void sample(std::string_view topic, std::int32_t number);
  void add(const Partition& partition, const Values& values);

  cluster::Cluster& cluster_;
  controller::ImagePtr image_;  // It changes when the timeline's does, so both name the same leaders.
  std::map<Partition, Series> series_;
  Observation observation_;
};

}  // namespace wt::harness
