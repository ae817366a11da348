// The follower's side of a replica: what it does with its leader's responses.
#include <algorithm>
#include <utility>

#include "sim/broker/events.h"
#include "sim/broker/replicated/manager.h"
#include "sim/broker/replicated/replica.h"
#include "sim/faults/points.h"
#include "sim/kernel/probe.h"

namespace wt::broker::replicated {

FetchPosition Replica::position() const {
  FetchPosition out;
  out.leader_epoch = partition_.leader_epoch();
  out.end = log_->end();
  out.last_epoch = log_->epoch_before(out.end);
  out.high_watermark = partition_.high_watermark();
  out.start = log_->start();
  out.prefix_end = log_->prefix_end();
  out.max_bytes = throttles_receiving() ? manager_.follower_throttle().portion_bytes() : kReplicaFetch_bytes;
  return out;
}

bool Replica::is_current(const FetchedPartition& fetched) const {
  return partition_.role() == Role::follower && fetched.position == position();
}

void Replica::take(FetchedPartition fetched) {
  if (is_busy() || !is_current(fetched)) return;
  if (fetched.entries.empty() && !fetched.diverging && fetched.prefix == nullptr)
    return take_offsets(fetched);
  // A task of its own lets a fault rule hold this partition while the others go on.
  busy_epoch_ = partition_.leader_epoch();
  auto kept = std::make_shared<const FetchedPartition>(std::move(fetched));
  process().spawn(apply(std::move(kept), partition_.shared_from_this()));
}

Task<void> Replica::apply(std::shared_ptr<const FetchedPartition> fetched,
                          [[maybe_unused]] std::shared_ptr<Partition> owner) {
  const FaultSite site = partition_.site("replica.fetch"_point, {});
  const FaultDecision fault = co_await partition_.rules_.at(process(), site);
  if (fault.is(FaultAction::refuse)) {
    co_await process().back_off(kReplicaFetchBackoff_ns);
  } else if (fetched->entries.empty()) {
    co_await truncate(*fetched);
  } else {
    co_await append(*fetched);
  }
  if (throttles_receiving()) co_await wait_for_throttle(*fetched);
  // After a disk failure the replica stays busy, or it would fetch the same records again until it halts.
  if (busy_epoch_ != fetched->position.leader_epoch || manager_.has_failed_disk()) co_return;
  busy_epoch_ = -1;
  if (partition_.role() == Role::follower) manager_.follow(key_, partition_.leader());
}

// The wait follows the transfer, so that the leader's throttle and this one run at the same time.
Task<void> Replica::wait_for_throttle(const FetchedPartition& fetched) {
  const std::int64_t size_bytes = fetched.size_bytes();
  if (size_bytes == 0) co_return;
  const std::uint64_t round = manager_.follower_throttle().charge(size_bytes);
  while (throttles_receiving() && round == manager_.follower_throttle().round()) {
    manager_.watch_throttles(key_);
    co_await changed_.wait();
  }
}

// The leader checks the new end with the next fetch, so several epochs may take several rounds.
Task<void> Replica::truncate(const FetchedPartition& fetched) {
  if (!is_current(fetched)) co_return;
  if (fetched.prefix != nullptr) {
    log_->reset(*fetched.prefix);
  } else {
    const std::int64_t own_end = log_->end_of_epoch(fetched.diverging->epoch).offset;
    const std::int64_t end = std::min(own_end, fetched.diverging->offset);
    if (end < log_->prefix_end()) {
      log_->reset(LogPrefix());
    } else {
      log_->truncate(end);
    }
  }
  // Kafka deletes a snapshot beyond the new end, and reads the producers from the log again.
  if (fetched.prefix != nullptr || log_->end() < partition_.snapshot_.end) partition_.set_snapshot({});
  reload();
  WT_PROBE(fetched.prefix != nullptr, "replica.restarts_from_prefix");
  WT_PROBE(log_->end() < fetched.position.end, "replica.truncates");
  WT_PROBE(log_->end() < fetched.position.high_watermark, "replica.truncates_below_hw");
  if (log_->end() >= fetched.position.end) co_return;
  process().trace("replica.truncated"_label, key_.second, log_->end(),
                  hash_text(partition_.identity().topic));
  observe(process(), events::Truncation{partition_, log_->end()});
  const FaultSite site = partition_.site("replica.truncated"_point, {});
  co_await partition_.rules_.at(process(), site);
}

Task<void> Replica::append(const FetchedPartition& fetched) {
  const FaultSite before = partition_.site("disk.write"_point, {});
  const FaultDecision fault = co_await partition_.rules_.at(process(), before);
  if (!is_current(fetched)) co_return;
  manager_.oracle().check_follower(key_, partition_, *log_);
  if (!write(fetched.entries, fault.is(FaultAction::refuse))) co_return;
  for (const SharedEntry& entry : fetched.entries) partition_.state_.apply(*entry);
  take_offsets(fetched);
  if (must_flush()) {
    const bool flushed = co_await flush();
    if (!flushed) co_return;
  }
  const FaultSite after = partition_.site("replica.appended"_point, {});
  co_await partition_.rules_.at(process(), after);
}

// Retention and compaction are the leader's work. A follower repeats them below its own high watermark.
void Replica::take_offsets(const FetchedPartition& fetched) {
  const PartitionSettings& settings = partition_.settings();
  const std::int64_t high_watermark =
      std::max(partition_.high_watermark(), std::min(fetched.high_watermark, log_->end()));
  const std::int64_t start = std::min(fetched.start, high_watermark);
  const bool trims = start > log_->start();
  if (trims) {
    log_->trim(start, settings.segments);
    partition_.state_.trim(start);
    partition_.state_.trim_segments(start);
    log_->trim_segments(partition_.segments().empty() ? start : partition_.segments().first_offset());
  }
  const bool compacts = fetched.compacted != nullptr && fetched.compacted->state.end <= high_watermark &&
                        fetched.compacted->state.end > log_->prefix_end();
  if (compacts) log_->compact(fetched.compacted, settings.segments);
  if (trims || compacts) log_->expire_producers(to_ms(process().now()), settings.producer_id_expiration_ms);
  if (!compacts) return publish(high_watermark);
  log_->save_high_watermark(high_watermark);
  reload();
}

}  // namespace wt::broker::replicated
