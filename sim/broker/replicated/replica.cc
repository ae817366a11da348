// What a replica does in either role: its log on the disk, and the changes of its role.
#include "sim/broker/replicated/replica.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/broker/events.h"
#include "sim/broker/replicated/manager.h"
#include "sim/config/rows.h"
#include "sim/controller/configs.h"
#include "sim/faults/points.h"

namespace wt::broker::replicated {
namespace {

// Linux writes a dirty page back after this long by default.
constexpr std::int64_t kWriteBack_ms = 30'000;

}  // namespace

// The stored log as its leader's Partition sees it.
class Replica::Log final : public PartitionLog {
 public:
  void attach(Replica& replica) { replica_ = &replica; }

  // A follower keeps its state up to date, so only the end of an interrupted append can be missing.
  Task<Status> open(std::int32_t /*leader_epoch*/, DerivedState& state) override {
    state.end_epoch();
    stored().replay(state);
    co_return ok_status();
  }
  Task<Status> save_checkpoint(const DerivedState& /*state*/) override {
    stored().flush();
    co_return ok_status();
  }
  Task<AppendResult> append(const std::vector<formats::Entry>& entries) override {
    Partition& partition = replica_->partition_;
    const std::int32_t epoch = partition.leader_epoch();
    const FaultSite site = partition.site("disk.write"_point, {});
    const FaultDecision fault = co_await partition.rules_.at(partition.process_, site);
    AppendResult result;
    result.base_offset = result.base_ordinal = stored().end();
    if (!partition.leads(epoch)) {
      result.outcome = AppendOutcome::fenced;
    } else {
      std::vector<SharedEntry> shared;
      shared.reserve(entries.size());
      for (const formats::Entry& entry : entries) shared.push_back(share(entry));
      // A client gets KAFKA_STORAGE_ERROR for an unknown outcome, as it does for a failed disk in Kafka.
      bool written = replica_->write(shared, fault.is(FaultAction::refuse));
      if (written && replica_->must_flush()) written = co_await replica_->flush();
      result.outcome = written ? AppendOutcome::committed : AppendOutcome::unknown;
    }
    co_return result;
  }
  bool is_clear() const override { return replica_->can_copy_directly(); }
  AppendResult append_now(std::span<formats::Entry> entries) override {
    AppendResult result;
    result.outcome = AppendOutcome::committed;
    result.base_offset = result.base_ordinal = stored().end();
    replica_->copy_directly(entries);
    return result;
  }
  Task<AppendResult> settle() override { co_return AppendResult(); }
  Task<StatusOr<LogRead>> read(std::int64_t offset, const LogReadLimits& limits) override {
    LogRead out;
    if (!read_cached(offset, limits, out)) co_return make_status(StatusCode::kOutOfRange, "outside the log");
    co_return out;
  }
  bool read_cached(std::int64_t offset, const LogReadLimits& limits, LogRead& out) const override {
    if (offset < start_offset() || offset > end_offset()) return false;
    out = stored().read(offset, limits);
    return true;
  }
  Task<Status> trim(std::int64_t new_start_offset, const DerivedState& /*state*/) override {
    const PartitionSettings& settings = replica_->partition_.settings();
    stored().trim(new_start_offset, settings.segments);
    stored().expire_producers(to_ms(replica_->process().now()), settings.producer_id_expiration_ms);
    co_return ok_status();
  }
  void trim_segments(std::int64_t offset) override { stored().trim_segments(offset); }
  Task<Status> begin_copy() override {
    copied_.clear();
    co_return ok_status();
  }
  Task<Status> write_copy(const std::vector<formats::Entry>& entries) override {
    copied_.insert(copied_.end(), entries.begin(), entries.end());
    co_return ok_status();
  }
  Task<Status> activate_copy(const CompactedState& compacted, const DerivedState& /*state*/) override {
    auto copy = std::make_shared<CompactedCopy>();
    copy->entries = std::exchange(copied_, {});
    copy->state = compacted;
    const PartitionSettings& settings = replica_->partition_.settings();
    stored().compact(std::move(copy), settings.segments);
    stored().expire_producers(to_ms(replica_->process().now()), settings.producer_id_expiration_ms);
    replica_->manager_.sessions().on_changed(replica_->key_);
    co_return ok_status();
  }
  void close() override { copied_.clear(); }
  std::int64_t start_offset() const override { return stored().start(); }
  std::int64_t end_offset() const override { return stored().end(); }

 private:
  StoredLog& stored() const { return *replica_->log_; }

  Replica* replica_ = nullptr;
  std::vector<formats::Entry> copied_;
};

std::shared_ptr<Partition> Replica::make_partition(ReplicaManager& manager, const PartitionKey& key,
                                                   PartitionIdentity identity,
                                                   const PartitionSettings& settings) {
  std::shared_ptr<StoredLog>& stored = manager.disk().logs[key];
  if (stored == nullptr) stored = std::make_shared<StoredLog>(manager.image().end_offset());
  auto owned_log = std::make_unique<Log>();
  Log& log = *owned_log;
  auto partition = std::make_shared<Partition>(manager.broker().process(), manager.broker().rules(),
                                               std::move(identity), std::move(owned_log));
  auto owned_replica = std::make_unique<Replica>(manager, key, *partition, stored);
  Replica& replica = *owned_replica;
  log.attach(replica);
  partition->set_replicas(std::move(owned_replica));
  partition->set_settings(settings);
  replica.recover();
  partition->listen(replica);
  return partition;
}

Replica::Replica(ReplicaManager& manager, PartitionKey key, Partition& partition,
                 std::shared_ptr<StoredLog> log)
    : manager_(manager),
      key_(std::move(key)),
      partition_(partition),
      log_(std::move(log)),
      changed_(partition.process_) {}

void Replica::configure(const controller::TopicState& topic) {
  const config::Resolver configs =
      controller::topic_configs(manager_.image(), topic.name, partition_.identity().broker);
  flush_messages_ = configs.get(config::topic::kFlushMessages);
  flush_after_ns_ = from_ms(std::min(configs.get(config::topic::kFlushMs), kWriteBack_ms));
  const std::string own = absl::StrCat(key_.second, ":", partition_.identity().broker);
  const auto lists_this = [&own](const std::vector<std::string>& replicas) {
    return std::ranges::any_of(replicas, [&own](const std::string& one) { return one == "*" || one == own; });
  };
  const bool was_throttled = is_throttled_as_leader_ || is_throttled_as_follower_;
  is_throttled_as_leader_ = lists_this(configs.get(config::topic::kLeaderReplicationThrottledReplicas));
  is_throttled_as_follower_ = lists_this(configs.get(config::topic::kFollowerReplicationThrottledReplicas));
  if (was_throttled) recheck_throttles();
  advance_soon();  // min.insync.replicas may be lower now.
}

bool Replica::throttles_sending_to(std::int32_t broker) const {
  return is_throttled_as_leader_ && manager_.leader_throttle().is_on() && !assignment_.in_isr(broker);
}

bool Replica::throttles_receiving() const {
  return is_throttled_as_follower_ && manager_.follower_throttle().is_on() &&
         partition_.role() == Role::follower && !assignment_.in_isr(partition_.identity().broker);
}

void Replica::recheck_throttles() {
  changed_.notify_all();
  manager_.sessions().on_changed(key_);
}

bool Replica::write(std::span<const SharedEntry> entries, bool refused) {
  std::int64_t size_bytes = 0;
  for (const SharedEntry& entry : entries) size_bytes += static_cast<std::int64_t>(entry->payload.size());
  if (refused || !manager_.disk().has_room_for(size_bytes)) manager_.fail_disk();
  if (manager_.has_failed_disk()) return false;
  for (const SharedEntry& entry : entries) store(entry);
  return true;
}

void Replica::store(SharedEntry entry) {
  log_->append(std::move(entry), process().now(), flush_after_ns_);
}

Task<bool> Replica::flush() {
  const FaultSite site = partition_.site("disk.flush"_point, {});
  const FaultDecision fault = co_await partition_.rules_.at(process(), site);
  if (fault.is(FaultAction::refuse)) manager_.fail_disk();
  if (manager_.has_failed_disk()) co_return false;
  log_->flush();
  co_return true;
}

void Replica::reload() {
  DerivedState& state = partition_.state_;
  state = log_->prefix().state;
  state.set_segment_limits(partition_.settings().segments);
  state.show_below(log_->high_watermark());
  log_->replay(state);
  state.trim(log_->start());
  publish(log_->high_watermark());
}

void Replica::recover() {
  reload();
  const ProducerSnapshot snapshot = partition_.snapshot_after(log_->reopen());
  if (snapshot.end == 0) return;
  ProducerStates forgotten = log_->take_producers_before(snapshot.begin);
  if (forgotten.size() > 0) reload();
  const ProducerStates loaded = partition_.producers();
  partition_.expire_producers(to_ms(process().now()));
  loaded.for_each([&](std::int64_t id, const ProducerEntry&) {
    if (partition_.producers().find(id) == nullptr) forgotten.borrow(loaded, id);
  });
  partition_.set_snapshot(snapshot);
  observe(process().kernel(), events::ReplicaRestart{partition_, forgotten});
}

void Replica::publish(std::int64_t high_watermark) {
  partition_.high_watermark_ = high_watermark;
  partition_.update_boundaries();
  partition_.tell_listeners();
}

void Replica::on_assignment(const controller::PartitionState& state) {
  if (state.partition_epoch != assignment_.partition_epoch) proposal_.reset();
  assignment_ = state;
  partition_.set_in_sync(state.isr.size(), state.replicas.size());
  const bool follows = partition_.role() == Role::follower;
  manager_.follow(key_, follows ? state.leader : controller::kNoBroker);
  if (follows) {
    partition_.state_.end_epoch();
    log_->replay(partition_.state_);
    publish(partition_.high_watermark());
  } else if (leads()) {
    manager_.oracle().check_isr(key_, partition_, manager_.image());
    add_followers();
    expand_isr();
    advance_soon();
    changed_.notify_all();
  }
  // A follower may have joined the ISR.
  if (is_throttled_as_leader_ || is_throttled_as_follower_) recheck_throttles();
}

void Replica::on_partition_changed(const PartitionChange& change) {
  log_->save_high_watermark(change.to.high_watermark);
  changed_.notify_all();
  if (!leads()) {
    followers_.clear();
    if (change.to.role != Role::opening) ++resignations_;
    return;
  }
  manager_.oracle().on_leader(process(), key_, partition_, manager_.image());
  if (change.from.role != Role::leader) {
    begin_leading();
  } else if (change.to.log_end > change.from.log_end) {
    for (auto& [broker, follower] : followers_) {
      if (follower.end >= change.from.log_end) follower.caught_up_ns = process().now();
    }
  }
  const bool followers_have_it = change.from.log_end < copied_end_ && change.to.log_end == copied_end_ &&
                                 change.from.log_start == change.to.log_start;
  if (followers_.empty() || followers_have_it) return;
  manager_.watch_lag(key_);
  manager_.sessions().on_changed(key_);
}

}  // namespace wt::broker::replicated
