// One replica of a partition. As the leader it tracks its followers, moves the high watermark (HW) and
// proposes ISR changes. As a follower it truncates and appends what it has fetched.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "sim/broker/replicas.h"
#include "sim/broker/replicated/messages.h"
#include "sim/controller/requests.h"

namespace wt::broker::replicated {

class ReplicaManager;

class Replica final : public Replicas, public PartitionListener {
 public:
  // The partition owns the replica, and both are gone before their process has a successor.
  static std::shared_ptr<Partition> make_partition(ReplicaManager& manager, const PartitionKey& key,
                                                   PartitionIdentity identity,
                                                   const PartitionSettings& settings);
  Replica(ReplicaManager& manager, PartitionKey key, Partition& partition, std::shared_ptr<StoredLog> log);

  void on_assignment(const controller::PartitionState& state) override;
  std::int64_t committed_below(std::int64_t leader_end) const override;
  Task<void> acknowledge(ProduceResult& result, std::int32_t count, const AdmissionOptions& options) override;
  void on_answered(std::int64_t base_offset) override;
  Task<void> until_committed() override;
  std::int64_t low_watermark() const override;
  Task<Refusal> until_deleted(std::int64_t offset, TimeNs deadline_ns) override;
  bool knows_high_watermark() const override { return partition_.high_watermark() >= epoch_start_; }
  std::int32_t preferred_reader(std::string_view rack, std::int64_t offset) const override;
  void on_partition_changed(const PartitionChange& change) override;

  // Reads the configs that only a replicated log has.
  void configure(const controller::TopicState& topic);
  // Lets the transfers go on that no throttle holds back any more.
  void recheck_throttles();

  // --- The leader's side is in replica_leader.cc. ---
  // Takes note of a follower's position, and returns what there is to send to it.
  std::optional<FetchedPartition> serve(std::int32_t broker, std::int64_t broker_epoch,
                                        const FetchPosition& position);
  // Proposes to add the followers that have caught up.
  void expand_isr();
  // Proposes to remove the followers that have lagged for too long. Returns whether anybody is still behind.
  bool check_lag();
  const std::optional<controller::AlterPartitions::Proposal>& proposal() const noexcept { return proposal_; }
  void on_proposal_rejected(std::int32_t partition_epoch);

  // --- The follower's side is in replica_follower.cc. ---
  FetchPosition position() const;
  // Whether a response of the current leader is still being worked on.
  bool is_busy() const noexcept { return busy_epoch_ == partition_.leader_epoch(); }
  void take(FetchedPartition fetched);

 private:
  class Log;
  struct Follower {
    std::int64_t broker_epoch = -1;
    std::int64_t end = -1;  // It is -1 until the follower has fetched in this leader epoch.
    std::int64_t start = 0;
    TimeNs caught_up_ns = 0;
    // A follower that reaches what the leader had at its previous fetch was caught up at that time.
    TimeNs fetched_ns = 0;
    std::int64_t leader_end_at_fetch = 0;
    std::uint64_t throttle_round = 0;  // It gets nothing more until this round of the leader's throttle ends.
  };

  Process& process() const noexcept { return partition_.process_; }
  bool leads() const noexcept { return partition_.role() == Role::leader; }
  std::int64_t log_end() const noexcept { return partition_.state_.end_offset(); }
  // Returns false, and has the broker halted, if the disk fails.
  bool write(std::span<const SharedEntry> entries, bool refused);
  void store(SharedEntry entry);
  bool must_flush() const { return log_->end() - log_->flushed_end(process().now()) >= flush_messages_; }
  // Returns false, and has the broker halted, if the disk fails.
  Task<bool> flush();
  // Rebuilds the derived state from the stored log.
  void reload();
  // Does so in a new process, which forgets what Kafka's producer snapshots lack.
  void recover();
  void publish(std::int64_t high_watermark);

  // As in Kafka, no throttle slows a member of the ISR.
  bool throttles_sending_to(std::int32_t broker) const;
  bool throttles_receiving() const;

  void begin_leading();
  FetchedPartition charged(std::int32_t broker, Follower& follower, FetchedPartition fetched);
  void add_followers();
  void note_fetch(Follower& follower, std::int64_t broker_epoch, const FetchPosition& position);
  std::int64_t replicated_end(std::int64_t leader_end) const;
  void advance_soon();
  Task<void> advance(std::shared_ptr<Partition> owner);
  void propose(const std::vector<std::int32_t>& isr);

  // --- Replication without calls is in replica_direct.cc. ---
  bool writes_without_steps() const;
  // Returns null unless the follower has everything and nothing can keep it from fetching more at once.
  Replica* waiting_follower(std::int32_t broker, const Follower& follower) const;
  bool can_copy_directly() const;
  void copy_directly(std::span<const formats::Entry> entries);

  bool is_current(const FetchedPartition& fetched) const;
  Task<void> apply(std::shared_ptr<const FetchedPartition> fetched, std::shared_ptr<Partition> owner);
  Task<void> wait_for_throttle(const FetchedPartition& fetched);
  Task<void> truncate(const FetchedPartition& fetched);
  Task<void> append(const FetchedPartition& fetched);
  void take_offsets(const FetchedPartition& fetched);

  ReplicaManager& manager_;
  const PartitionKey key_;
  Partition& partition_;
  const std::shared_ptr<StoredLog> log_;
  controller::PartitionState assignment_;
  std::int64_t flush_messages_ = 0;
  DurationNs flush_after_ns_ = 0;
  bool is_throttled_as_leader_ = false;
  bool is_throttled_as_follower_ = false;

  std::map<std::int32_t, Follower> followers_;
  std::optional<controller::AlterPartitions::Proposal> proposal_;  // It stands until its outcome is known.
  std::int64_t epoch_start_ = 0;
  std::int64_t copied_end_ = -1;  // This is the end of the latest write that copy_directly() has replicated.
  std::uint64_t resignations_ = 0;  // After each of these, the log may have been truncated.
  bool advancing_ = false;
  WaitQueue changed_;
  std::int32_t busy_epoch_ = -1;
};

}  // namespace wt::broker::replicated
