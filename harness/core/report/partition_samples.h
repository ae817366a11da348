// The leader and the offsets of every partition over time, sampled while a recording is replayed.
#pragma once

#include <array>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/cluster/cluster.h"

namespace wt::harness {

class PartitionSamples {
 public:
  using Partition = std::pair<std::string, std::int32_t>;
  struct Point {
    TimeNs time_ns = 0;
    std::array<std::int64_t, 6> values{};  // leader, leader epoch, log start, LEO, HW, LSO
  };

  // `entries` is the length of the recording. A long one is sampled less often.
  PartitionSamples(cluster::Cluster& cluster, std::uint64_t entries);

  // Called between the steps of the replay. `leaders_changed` asks for a sample out of turn.
  void on_turn(bool leaders_changed);
  // Samples every partition of the clients' topics now.
  void sample_all();

  const std::map<Partition, std::vector<Point>>& series() const noexcept { return series_; }
  // How often a partition was looked at, which is what sampling costs.
  std::uint64_t looks() const noexcept { return looks_; }

 private:
  void sample(const Partition& partition);

  cluster::Cluster& cluster_;
  std::uint64_t every_turns_;
  std::uint64_t turns_ = 0;
  std::uint64_t looks_ = 0;
  // The turns from which the next sample of all partitions, and of the active ones, is affordable.
  std::uint64_t all_from_turn_ = 0;
  std::uint64_t active_from_turn_ = 0;
  std::map<Partition, std::vector<Point>> series_;
  std::vector<Partition> active_;  // those that have changed since their first sample
};

}  // namespace wt::harness
