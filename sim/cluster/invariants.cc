#include "sim/cluster/invariants.h"

#include <algorithm>
#include <string>

#include "sim/cluster/cluster.h"

namespace wt::cluster {
namespace {

constexpr std::size_t kPartitionsPerCheckpoint = 200;

}  // namespace

void Invariants::check() {
  std::size_t partitions = 0;
  for (const std::int32_t id : cluster_.broker_ids()) {
    if (const broker::Broker* broker = cluster_.broker(id)) partitions += broker->partitions().size();
  }
  if (++checkpoints_ * kPartitionsPerCheckpoint < partitions) return;
  checkpoints_ = 0;
  forget_deleted();
  for (const std::int32_t id : cluster_.broker_ids()) {
    broker::Broker* broker = cluster_.broker(id);
    if (broker == nullptr) continue;
    check_metadata(*broker);
    for (const auto& [key, partition] : broker->partitions())
      check_leader(key, *partition, broker->process().id());
  }
}

// Images of one offset are compared once; the log keeps the newest only.
void Invariants::check_metadata(const broker::Broker& broker) {
  const controller::MetadataOffset end_offset = broker.image().end_offset();
  WT_INVARIANT(end_offset <= image_->end_offset(), "cluster.metadata.future",
               "broker " + std::to_string(broker.id()) + " knows metadata that is not in the log");
  if (end_offset != image_->end_offset() || std::exchange(compared_[broker.id()], end_offset) == end_offset)
    return;
  WT_INVARIANT(&broker.image() == image_.get() || broker.image().digest() == image_->digest(),
               "cluster.metadata.equal",
               "broker " + std::to_string(broker.id()) + " has other metadata than the log at offset " +
                   std::to_string(end_offset));
}

void Invariants::check_leader(const Key& key, const broker::Partition& partition, ProcessId process) {
  // A broker may not have heard yet that the topic is gone.
  if (partition.role() != broker::Role::leader || image_->topic(key.first) == nullptr) return;
  Seen& seen = partitions_[key];
  // One that does not know yet that it was replaced: the storage refuses what it appends.
  if (partition.leader_epoch() < seen.leader_epoch) return;
  const auto text = [&partition] {
    return partition.identity().name() + " in leader epoch " + std::to_string(partition.leader_epoch());
  };
  WT_INVARIANT(partition.leader_epoch() > seen.leader_epoch || process == seen.leader, "cluster.leaders",
               "two processes take appends for " + text());
  // A replicated log may lose records, and its oracle knows when.
  WT_INVARIANT(partition.log_end_offset() >= seen.high_watermark || partition.replicas() != nullptr,
               "cluster.acknowledged",
               text() + " ends at " + std::to_string(partition.log_end_offset()) +
                   ", but records were acknowledged up to " + std::to_string(seen.high_watermark));
  seen.leader_epoch = partition.leader_epoch();
  seen.leader = process;
  seen.high_watermark = std::max(seen.high_watermark, partition.high_watermark());
}

void Invariants::forget_deleted() {
  const controller::ImagePtr before = std::exchange(image_, log_.image());
  controller::MetadataImage::for_each_changed_topic(
      *before, *image_, [this](const controller::TopicState* old, const controller::TopicState* now) {
        if (now != nullptr) return;
        partitions_.erase(partitions_.lower_bound({old->topic_id, 0}),
                          partitions_.upper_bound({old->topic_id, old->partition_count()}));
      });
}

}  // namespace wt::cluster
