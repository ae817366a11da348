#include "harness/core/report/partition_samples.h"

#include <algorithm>

#include "harness/core/diagnosis/log_facts.h"
#include "sim/broker/events.h"
#include "sim/cluster/leader_memory.h"
#include "sim/controller/events.h"
#include "sim/faults/events.h"

namespace wt::harness {
namespace {

using SamplePoints = std::vector<PartitionSamples::Point>;

PartitionSamples::Values without_offsets(std::int64_t leader, std::int64_t epoch) {
  return {leader, epoch, -1, -1, -1, -1};
}

bool changes_only_offsets(const SamplePoints& points, std::size_t at) {
  const PartitionSamples::Values& before = points[at - 1].values;
  const PartitionSamples::Values& now = points[at].values;
  return before[0] == now[0] && before[1] == now[1] && (before[2] < 0) == (now[2] < 0);
}

// No two neighbours go at once, so that a steady stream keeps its slope.
SamplePoints without_brief_points(const SamplePoints& points) {
  const auto duration_of = [&points](std::size_t at) { return points[at + 1].time_ns - points[at].time_ns; };
  std::vector<DurationNs> durations_ns;
  for (std::size_t at = 1; at + 1 < points.size(); ++at) {
    if (changes_only_offsets(points, at)) durations_ns.push_back(duration_of(at));
  }
  if (durations_ns.empty()) return points;
  std::ranges::stable_sort(durations_ns);
  const DurationNs brief_ns = durations_ns[durations_ns.size() * 9 / 10];
  SamplePoints kept;
  bool is_dropped = false;
  for (std::size_t at = 0; at < points.size(); ++at) {
    is_dropped = !is_dropped && at > 0 && at + 1 < points.size() && changes_only_offsets(points, at) &&
                 duration_of(at) <= brief_ns;
    if (!is_dropped) kept.push_back(points[at]);
  }
  return kept;
}

}  // namespace

PartitionSamples::PartitionSamples(cluster::Cluster& cluster)
    : cluster_(cluster), observation_(cluster.kernel().observers(), *this) {
  follow_metadata();
}

void PartitionSamples::on_quorum_change(const events::QuorumChange& change) {
  if (change.is_active) follow_metadata();
}

// The broker still counts as alive during this event.
void PartitionSamples::on_process_change(const events::ProcessChange& change) {
  if (change.kind != events::ProcessChange::Kind::killed) return;
  const std::int32_t broker = diagnosis::broker_of(cluster_.kernel(), change.process);
  if (broker < 0) return;
  for (const auto& [partition, series] : series_) {
    const Values& last = series.points.back().values;
    if (last[0] == broker) add(partition, without_offsets(broker, last[1]));
  }
}

void PartitionSamples::on_log_change(const events::LogChange& change) {
  sample(change.leader.identity().topic, change.leader.identity().index);
}

// A rule can hold an append whose LEO has moved, before the log reports its change.
void PartitionSamples::on_fault_hit(const events::FaultHit& hit) {
  if (hit.site.partition >= 0) sample(hit.site.topic, hit.site.partition);
}

void PartitionSamples::follow_metadata() {
  const controller::ImagePtr now = cluster_.image();
  if (now == nullptr || now == image_) return;
  const controller::ImagePtr before = std::exchange(image_, now);
  if (before == nullptr) {
    now->for_each_topic([this](const controller::TopicState& topic) { compare(nullptr, &topic); });
    return;
  }
  controller::MetadataImage::for_each_changed_topic(
      *before, *now,
      [this](const controller::TopicState* was, const controller::TopicState* is) { compare(was, is); });
}

void PartitionSamples::compare(const controller::TopicState* before, const controller::TopicState* now) {
  const controller::TopicState* const topic = now == nullptr ? before : now;
  if (topic == nullptr) return;
  for (std::int32_t number = 0; number < topic->partition_count(); ++number) {
    const controller::PartitionState* const was = before == nullptr ? nullptr : before->partition(number);
    const controller::PartitionState* const is = now == nullptr ? nullptr : now->partition(number);
    if (was == nullptr || is == nullptr || was->leader != is->leader || was->leader_epoch != is->leader_epoch)
      sample(topic->name, number);
  }
}

void PartitionSamples::sample(std::string_view topic, std::int32_t number) {
  if (image_ == nullptr || topic.starts_with("__")) return;
  const Partition partition(topic, number);
  const controller::TopicState* const state = image_->topic(topic);
  const controller::PartitionState* const assigned = state == nullptr ? nullptr : state->partition(number);
  if (assigned == nullptr) {
    if (series_.contains(partition)) add(partition, without_offsets(-1, -1));
    return;
  }
  const broker::Partition* const log = cluster::leader_log(cluster_, *state, number);
  if (log == nullptr || log->leader_epoch() != assigned->leader_epoch)
    return add(partition, without_offsets(assigned->leader, assigned->leader_epoch));
  add(partition, {assigned->leader, assigned->leader_epoch, log->log_start_offset(), log->log_end_offset(),
                  log->high_watermark(), log->last_stable_offset()});
}

void PartitionSamples::add(const Partition& partition, const Values& values) {
  Series& series = series_[partition];
  SamplePoints& points = series.points;
  const TimeNs now_ns = cluster_.kernel().now();
  // Only the state at the end of an instant lasts long enough to be drawn.
  if (!points.empty() && points.back().time_ns == now_ns) points.pop_back();
  if (points.empty() || points.back().values != values) points.push_back({now_ns, values});
  // Changes of leaders all stay, and must not make each further point pay for thinning.
  if (points.size() <= std::max(kMostPoints, series.thinned_size * 5 / 4)) return;
  points = without_brief_points(points);
  series.thinned_size = points.size();
}

}  // namespace wt::harness
