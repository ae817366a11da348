#include "harness/check/witness/position_samples.h"

#include <algorithm>
#include <set>

#include "sim/cluster/share_groups.h"
#include "sim/kafka/groups/coordinator.h"

namespace wt::harness::check {

using clients::History;

void PositionSamples::look(std::size_t most) {
  for (; known_writes_ < history_.offset_writes.size(); ++known_writes_) {
    const History::OffsetWrite& write = history_.offset_writes[known_writes_];
    registers_[{write.group, write.commit.place}].last_write = known_writes_;
  }
  for (; known_clients_ < history_.clients.size(); ++known_clients_) {
    if (const auto& share = history_.clients[known_clients_].share) watch_share_group(share->group);
  }
  register_rotation_.visit(registers_, most,
                           [this](const Key& key, OffsetRegister& known) { sample_offset(key, known); });
  share_rotation_.visit(share_groups_, most, [this](const std::string& group, RequestProgress& sampled) {
    sample_share_group(group, sampled);
  });
  if (!share_groups_.empty()) note_agreement();
}

PositionSamples::RequestProgress PositionSamples::request_progress() const {
  return {history_.exchanges.size(), history_.exchanges.empty() ? 0 : history_.exchanges.back().ended};
}

void PositionSamples::note_agreement() {
  auto& agreements = share_starts_.agreements;
  if (!agreements.empty() && agreements.rbegin()->second == clients::kEndOfRun) return;
  const auto knows_all = [&](std::int32_t id) {
    const broker::Broker* const broker = cluster_.broker(id);
    return broker == nullptr || broker->image().end_offset() >= committed_end_;
  };
  if (std::ranges::all_of(cluster_.broker_ids(), knows_all)) agreements[++history_.last] = clients::kEndOfRun;
}

void PositionSamples::see_metadata_commit(controller::MetadataOffset end) {
  committed_end_ = end;
  if (share_starts_.agreements.empty()) return;
  History::Moment& until = share_starts_.agreements.rbegin()->second;
  until = std::min(until, history_.last);
}

// --- groups ---

std::optional<std::int64_t> PositionSamples::stable_offset(const Key& key) const {
  const auto& [group, place] = key;
  for (const std::int32_t id : cluster_.broker_ids()) {
    const kafka::GroupCoordinator* const coordinator = cluster_.group_coordinator(id);
    kafka::ErrorCode code = kafka::ErrorCode::kNone;
    const auto shard = coordinator == nullptr ? nullptr : coordinator->shard_of(group, code);
    if (shard == nullptr || shard->state() != kafka::GroupShard::State::ready ||
        !settings_.is_rightful(shard->partition()))
      continue;
    if (shard->offsets().is_pending(group, place.first, place.second)) break;
    const kafka::CommittedOffset* const committed = shard->offsets().find(group, place.first, place.second);
    return committed == nullptr ? -1 : committed->offset;
  }
  return std::nullopt;
}

void PositionSamples::sample_offset(const Key& key, OffsetRegister& known) {
  const std::optional<std::int64_t> offset = stable_offset(key);
  if (!offset) return;
  const History::OffsetWrite& write = history_.offset_writes.at(known.last_write);
  const History::Moment committed =
      write.transaction == 0 ? write.commit.begun : history_.transactions[write.transaction - 1].confirmed;
  const std::tuple state(*offset, known.last_write, write.commit.ended, committed, request_progress());
  if (std::exchange(known.sampled, state) == state) return;
  // The model compares each read with each write, so it is spared the samples that are plainly right.
  if (*offset == write.commit.offset && committed != 0 && write.commit.fate == clients::Fate::done &&
      audit_.offset_deletion_after(key.first, key.second, write.commit.begun) == clients::kEndOfRun)
    return;
  const History::Moment now = ++history_.last;
  history_.offset_reads.push_back({.group = key.first,
                                   .place = key.second,
                                   .offset = *offset,
                                   .begun = now,
                                   .ended = now,
                                   .is_fresh = true});
}

// --- share groups ---

void PositionSamples::sample_share_group(const std::string& group, RequestProgress& sampled) {
  // A request that should have moved the group needs a sample of its own, even if the start has stayed.
  const bool follows_request = std::exchange(sampled, request_progress()) != request_progress();
  for (const cluster::SharePartitionView& view : cluster::share_partitions(cluster_, group)) {
    const auto log = cluster_.broker(view.coordinator)
                         ->find(std::string(kafka::kShareStateTopic), view.state_partition)
                         .partition;
    if (log == nullptr || !settings_.is_rightful(*log)) continue;
    std::vector<ShareStarts::Sample>& samples = share_starts_.samples[{group, {view.topic, view.partition}}];
    const std::int64_t start = std::max<std::int64_t>(view.stored.start_offset, -1);
    if (follows_request || samples.empty() || samples.back().start != start)
      samples.push_back({.start = start, .at = ++history_.last, .follows_stall = excuses_.has_stalled()});
  }
}

std::vector<PositionSamples::Key> PositionSamples::missing_share_starts() const {
  std::set<Key> present;
  for (const auto& [group, sampled] : share_groups_) {
    for (const cluster::SharePartitionView& view : cluster::share_partitions(cluster_, group))
      present.insert({group, {view.topic, view.partition}});
  }
  std::vector<Key> missing;
  for (const auto& [key, samples] : share_starts_.samples) {
    if (samples.back().start >= 0 && !present.contains(key) && !audit_.deleted.contains(key.second.first))
      missing.push_back(key);
  }
  return missing;
}

void PositionSamples::note_missing_share_starts() {
  for (const Key& key : missing_share_starts())
    share_starts_.samples[key].push_back({.at = ++history_.last, .follows_stall = excuses_.has_stalled()});
}

}  // namespace wt::harness::check
