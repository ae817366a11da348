#include "sim/broker/replicated/oracle.h"

#include <algorithm>
#include <iterator>
#include <limits>

#include "sim/broker/events.h"
#include "sim/controller/elections.h"
#include "sim/kernel/kernel.h"

namespace wt::broker::replicated {
namespace {

constexpr std::size_t kMostFormerLeaders = 64;

// Logs that have the same leader epoch at an offset are equal up to there. Trimmed offsets count as equal.
std::int64_t common_end(const EpochCache& one, const EpochCache& other, std::int64_t end) {
  std::int64_t low = 0;
  while (low < end) {
    const std::int64_t middle = low + (end - low) / 2;
    const std::int32_t epoch = one.epoch_at(middle);
    const std::int32_t other_epoch = other.epoch_at(middle);
    if (epoch < 0 || other_epoch < 0 || epoch == other_epoch) {
      low = middle + 1;
    } else {
      end = middle;
    }
  }
  return end;
}

std::string name_of(const Partition& partition) {
  return partition.identity().name() + " in leader epoch " + std::to_string(partition.leader_epoch());
}

Loss loss_from(const PartitionKey& key, const Partition& partition, std::int32_t leader_epoch,
               std::int64_t begin) {
  Loss loss;
  loss.topic = partition.identity().topic;
  loss.topic_id = key.first;
  loss.partition = partition.identity().index;
  loss.leader_epoch = leader_epoch;
  loss.begin = loss.committed_end = loss.end = begin;
  return loss;
}

}  // namespace

void Oracle::on_leader(Process& process, const PartitionKey& key, const Partition& leader,
                       const controller::MetadataImage& image) {
  Lineage& lineage = lineages_[key];
  if (leader.leader_epoch() < lineage.leader_epoch) return on_former_leader(process, lineage, key, leader);
  if (leader.leader_epoch() > lineage.leader_epoch) on_new_leader(process, lineage, key, leader, image);
  // After a restart, the first leader gets the entries of all earlier epochs from the file.
  if (leader.epochs().latest() > leader.leader_epoch()) lineage.epochs = leader.epochs();
  lineage.metadata_offset = image.end_offset();
  lineage.end = leader.log_end_offset();
  lineage.committed_end = std::max(lineage.committed_end, leader.high_watermark());
  while (!lineage.acknowledged.empty() && lineage.acknowledged.front().second <= lineage.committed_end)
    lineage.acknowledged.pop_front();
}

void Oracle::on_new_leader(Process& process, Lineage& lineage, const PartitionKey& key,
                           const Partition& leader, const controller::MetadataImage& image) {
  const controller::PartitionState& state = *image.partition(key.first, key.second);
  const std::int64_t kept =
      common_end(lineage.epochs, leader.epochs(), std::min(lineage.end, leader.log_end_offset()));
  if (state.unclean_epoch > lineage.leader_epoch) {
    lineage.excused_epoch = leader.leader_epoch();
    lineage.excuse = state.unclean_election == controller::Election::unclean ? LossCause::unclean_election
                                                                             : LossCause::last_known_leader;
  } else if (!controller::has_elr_since(image, lineage.metadata_offset) &&
             disks_.at(leader.identity().broker).has_lost_data) {
    lineage.excused_epoch = leader.leader_epoch();
    lineage.excuse = LossCause::lost_disk;
  }
  WT_INVARIANT(kept >= lineage.committed_end || lineage.excused_epoch == leader.leader_epoch(),
               "cluster.acknowledged",
               name_of(leader) + " has the records before " + std::to_string(kept) +
                   " after a clean election, but records were committed up to " +
                   std::to_string(lineage.committed_end));
  if (kept < lineage.end) {
    Loss loss = loss_from(key, leader, lineage.leader_epoch, kept);
    loss.committed_end = std::max(kept, lineage.committed_end);
    loss.end = lineage.end;
    loss.acknowledged = loss.committed_end - kept;
    for (auto& [place, write] : lineage.unanswered) {
      const std::int64_t begin = place.first;
      if (write.is_lost || begin < kept || write.end > loss.committed_end ||
          lineage.epochs.epoch_at(begin) != write.leader_epoch)
        continue;
      write.is_lost = true;
      loss.acknowledged -= write.end - begin;
    }
    for (const auto& [begin, end] : lineage.acknowledged)
      loss.acknowledged += std::max<std::int64_t>(0, end - std::max(begin, loss.committed_end));
    if (loss.committed_end > kept) loss.cause = lineage.excuse;
    note(process, std::move(loss));
  }
  std::erase_if(lineage.acknowledged, [kept](const auto& range) { return range.first >= kept; });
  if (!lineage.acknowledged.empty())
    lineage.acknowledged.back().second = std::min(lineage.acknowledged.back().second, kept);
  for (auto& [epoch, end] : lineage.survived) end = std::min(end, kept);
  lineage.survived[lineage.leader_epoch] = kept;
  if (lineage.survived.size() > kMostFormerLeaders) lineage.survived.erase(lineage.survived.begin());
  lineage.leader_epoch = leader.leader_epoch();
  lineage.epochs = leader.epochs();
  lineage.committed_end = std::min(lineage.committed_end, kept);
}

// Whatever a leader appends after it has been replaced is lost from the start.
void Oracle::on_former_leader(Process& process, Lineage& lineage, const PartitionKey& key,
                              const Partition& leader) {
  const std::int64_t end = leader.log_end_offset();
  const auto known = lineage.survived.find(leader.leader_epoch());
  const std::int64_t kept = known != lineage.survived.end()
                                ? known->second
                                : common_end(lineage.epochs, leader.epochs(), std::min(lineage.end, end));
  const std::int64_t committed_end = std::max(kept, leader.high_watermark());
  WT_INVARIANT(committed_end == kept || lineage.excused_epoch > leader.leader_epoch(), "cluster.acknowledged",
               name_of(leader) + " commits records up to " + std::to_string(committed_end) +
                   ", but its successor only has those before " + std::to_string(kept));
  // It may also commit what its successor has, before the successor does.
  lineage.committed_end = std::max(lineage.committed_end, std::min(kept, leader.high_watermark()));
  if (end <= kept) return;
  const auto known_loss = find_loss(key, leader.leader_epoch());
  if (known_loss != losses_.end() && known_loss->begin <= kept) {
    const bool commits_more = committed_end > std::max(kept, known_loss->committed_end);
    if (!commits_more && end <= known_loss->end) return;
    known_loss->end = std::max(known_loss->end, end);
    if (commits_more) {
      known_loss->committed_end = committed_end;
      known_loss->acknowledged = std::max(known_loss->acknowledged, committed_end - known_loss->begin);
      known_loss->cause = lineage.excuse;
    }
    return note_growth(process, known_loss);
  }
  Loss first = loss_from(key, leader, leader.leader_epoch(), kept);
  first.committed_end = committed_end;
  first.end = end;
  first.acknowledged = committed_end - kept;
  if (committed_end > kept) first.cause = lineage.excuse;
  note(process, std::move(first));
}

std::deque<Loss>::iterator Oracle::find_loss(const PartitionKey& key, std::int32_t leader_epoch) {
  const auto found = std::find_if(losses_.rbegin(), losses_.rend(), [&key, leader_epoch](const Loss& one) {
    return one.leader_epoch == leader_epoch && one.topic_id == key.first && one.partition == key.second;
  });
  return found == losses_.rend() ? losses_.end() : std::prev(found.base());
}

void Oracle::note_growth(Process& process, const std::deque<Loss>::iterator& grown) {
  const std::int64_t number = dropped_losses_ + (grown - losses_.begin());
  process.trace("replica.loss.grown"_label, number, grown->end);
  observe(process,
          events::LogLoss{.server = process.id(), .loss = *grown, .number = number, .has_grown = true});
}

void Oracle::note(Process& process, Loss lost) {
  const std::int64_t number = dropped_losses_ + std::ssize(losses_);
  const Loss& noted = losses_.emplace_back(std::move(lost));
  process.trace("replica.loss"_label, number, noted.begin, hash_text(noted.topic));
  observe(process, events::LogLoss{.server = process.id(), .loss = noted, .number = number});
  if (losses_.size() <= kMostLosses) return;
  losses_.pop_front();
  ++dropped_losses_;
}

void Oracle::on_written(const PartitionKey& key, const Partition& leader, const ProduceResult& result,
                        std::int32_t count) {
  constexpr std::size_t kMostUnanswered = 10'000;
  const std::int64_t begin = result.base_offset;
  auto& unanswered = lineages_[key].unanswered;
  // A retry takes the place of the first attempt, whichever broker had that.
  if (result.duplicate)
    unanswered.erase(unanswered.lower_bound({begin, -1}), unanswered.lower_bound({begin + 1, -1}));
  if (unanswered.size() >= kMostUnanswered) unanswered.erase(unanswered.begin());
  unanswered[{begin, leader.identity().broker}] = {leader.epochs().epoch_at(begin), begin + count};
}

void Oracle::on_acknowledged(Process& process, const PartitionKey& key, const Partition& writer,
                             std::int64_t begin) {
  const auto found = lineages_.find(key);
  if (found == lineages_.end()) return;
  Lineage& lineage = found->second;
  const auto answered = lineage.unanswered.extract({begin, writer.identity().broker});
  if (answered.empty()) return;
  const Unanswered& write = answered.mapped();
  const auto survived = lineage.survived.find(write.leader_epoch);
  if (survived != lineage.survived.end() && write.end > survived->second) {
    const auto known = std::ranges::find_if(losses_, [&](const Loss& one) {
      return one.topic_id == key.first && one.partition == key.second &&
             one.leader_epoch >= write.leader_epoch && one.begin <= begin && begin < one.end;
    });
    if (known == losses_.end() || (write.end <= known->committed_end && !write.is_lost)) return;
    known->acknowledged = std::min(known->acknowledged + write.end - begin, known->end - known->begin);
    return note_growth(process, known);
  }
  if (write.end <= lineage.committed_end) return;
  // The responses to different clients can overtake each other.
  auto& ranges = lineage.acknowledged;
  const auto next = std::ranges::upper_bound(ranges, begin, {}, [](const auto& one) { return one.first; });
  if (next != ranges.begin() && std::prev(next)->second >= begin) {
    std::prev(next)->second = std::max(std::prev(next)->second, write.end);
  } else {
    ranges.emplace(next, begin, write.end);
  }
}

void Oracle::check_isr(const PartitionKey& key, const Partition& leader,
                       const controller::MetadataImage& image) const {
  const auto lineage = lineages_.find(key);
  if (lineage == lineages_.end() || lineage->second.leader_epoch != leader.leader_epoch()) return;
  for (const std::int32_t member : image.partition(key.first, key.second)->isr) {
    const Disk& disk = disks_.at(member);
    const auto log = disk.logs.find(key);
    // The controller may not know yet that a member has died or has been reassigned.
    if (disk.broker_epoch != image.broker(member)->broker_epoch || log == disk.logs.end()) continue;
    // A leader with old metadata lists a member that has since been removed, and added again without a log.
    if (log->second->created_at() > image.end_offset()) continue;
    WT_INVARIANT(log->second->end() >= lineage->second.committed_end, "replica.complete",
                 "broker " + std::to_string(member) + " is in the ISR of " + name_of(leader) +
                     " with a log that ends at " + std::to_string(log->second->end()) +
                     ", but records were committed up to " + std::to_string(lineage->second.committed_end));
  }
}

void Oracle::check_follower(const PartitionKey& key, const Partition& follower, const StoredLog& log) const {
  const auto lineage = lineages_.find(key);
  if (lineage == lineages_.end() || lineage->second.leader_epoch != follower.leader_epoch()) return;
  const std::int32_t expected = lineage->second.epochs.epoch_at(log.end() - 1);
  WT_INVARIANT(expected < 0 || expected == log.epoch_before(log.end()), "replica.matching",
               "broker " + std::to_string(follower.identity().broker) + " follows " + name_of(follower) +
                   " with another record at offset " + std::to_string(log.end() - 1) + " than its leader's");
}

void Oracle::forget(const Uuid& topic_id) {
  lineages_.erase(lineages_.lower_bound({topic_id, 0}),
                  lineages_.upper_bound({topic_id, std::numeric_limits<std::int32_t>::max()}));
}

}  // namespace wt::broker::replicated
