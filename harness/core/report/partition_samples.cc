#include "harness/core/report/partition_samples.h"

#include <algorithm>

namespace wt::harness {
namespace {

constexpr std::uint64_t kMostSamples = 3000;  // of one partition; a screen shows no more
// The cost of a report must not grow with turns times partitions, so each turn pays for so many looks. In a
// larger cluster the partitions that have never changed are sampled less often, and their first change shows
// later.
constexpr std::uint64_t kLooksPerTurn = 64;

}  // namespace

PartitionSamples::PartitionSamples(cluster::Cluster& cluster, std::uint64_t entries)
    : cluster_(cluster), every_turns_(std::max<std::uint64_t>(1, entries / kMostSamples)) {}

void PartitionSamples::on_turn(bool leaders_changed) {
  if (++turns_ % every_turns_ != 0 && !leaders_changed) return;
  const std::uint64_t looks_before = looks_;
  if (turns_ >= all_from_turn_) {
    sample_all();
    all_from_turn_ = turns_ + (looks_ - looks_before) / kLooksPerTurn;
  } else if (turns_ >= active_from_turn_) {
    // Sampling an active partition adds none to the list.
    for (const Partition& partition : active_) sample(partition);
    active_from_turn_ = turns_ + (looks_ - looks_before) / kLooksPerTurn;
  }
}

void PartitionSamples::sample_all() {
  const controller::ImagePtr image = cluster_.image();
  if (image == nullptr) return;
  image->for_each_topic([this](const controller::TopicState& topic) {
    if (topic.name.starts_with("__")) return;
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) sample({topic.name, number});
  });
}

void PartitionSamples::sample(const Partition& partition) {
  ++looks_;
  const auto view = cluster_.partition(partition.first, partition.second);
  if (!view) return;
  const Point point{cluster_.kernel().now(),
                    {view->leader, view->leader_epoch, view->log_start, view->leo, view->hw, view->lso}};
  std::vector<Point>& points = series_[partition];
  if (!points.empty() && points.back().values == point.values) return;
  if (points.size() == 1) active_.push_back(partition);
  points.push_back(point);
}

}  // namespace wt::harness
