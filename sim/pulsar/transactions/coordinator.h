// One Pulsar transaction coordinator: a partition of the coordinator topic, on the broker that leads it.
//
// The log has a record for each transaction that is not complete, and one for the next sequence number. A
// change counts once it is read back from the log. A decided transaction is then ended at all its
// participants, whether the decision was just written or was found after a failover.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "sim/broker/broker.h"
#include "sim/broker/peers.h"
#include "sim/broker/replayed_log.h"
#include "sim/pulsar/transactions/transaction.h"

namespace wt::pulsar {

// Clients look the coordinator up again and repeat their command when they get this.
Refusal no_coordinator(std::uint64_t coordinator);

class Coordinator final : public broker::LogFollower, public std::enable_shared_from_this<Coordinator> {
 public:
  struct Entry {
    Entry(Process& process, const TxnId& own_id) : id(own_id), lane(process), completed(process) {}
    TxnId id;
    Transaction now;
    Lane lane;  // It admits one change at a time.
    WaitQueue completed;
    // After the decision: the participants that have not confirmed it, with the leader epoch that was asked.
    std::map<Participant, std::int32_t> unconfirmed;
    bool completing = false;
    std::uint64_t connection = 0;  // The client opened it over this one. It is 0 after a failover.
  };
  using EntryPtr = std::shared_ptr<Entry>;

  Coordinator(Process& process, broker::Broker& broker, broker::Peers& peers,
              std::shared_ptr<broker::Partition> partition);
  ~Coordinator() override { process_.cancel(timer_); }
  void start() { log_.start(); }
  // A write of unknown outcome keeps its lane until the log has recovered, so other transactions can go on.
  bool ready() const noexcept { return log_.loaded(); }
  bool stopped() const noexcept { return log_.stopped(); }
  std::int32_t leader_epoch() const noexcept { return log_.leader_epoch(); }

  // The caller of these must keep the coordinator alive.
  Task<std::variant<TxnId, Refusal>> open(std::string role, std::uint64_t timeout_ms);
  // An end returns when the transaction is complete.
  Task<std::optional<Refusal>> change(std::uint64_t sequence, const TxnChange& wanted);
  Task<bool> is_stray(std::uint64_t sequence);
  // Starts to abort the transaction as a timeout does. Returns false if it is not open.
  bool abort(std::uint64_t sequence);

  // The transactions that are not complete, by sequence number.
  const std::map<std::uint64_t, EntryPtr>& ongoing() const noexcept { return entries_; }
  // The latest complete ones, oldest first. Clients cannot see them, but tests can wait for them.
  const std::deque<EntryPtr>& recent() const noexcept { return recent_; }
  // Looks in both, and returns null for an unknown transaction.
  EntryPtr find(std::uint64_t sequence) const;
  std::uint64_t next_sequence() const noexcept { return next_sequence_; }
  // All transactions below this sequence number are complete.
  std::uint64_t complete_before() const;
  // A participant may have another owner.
  void on_metadata();

  void on_opened() override;
  void on_record(const formats::RecordView& record, const broker::RecordPlace& place) override;
  void on_stopped() override;

 private:
  using Self = std::shared_ptr<Coordinator>;

  // coordinator.cc
  Task<void> load(Self self);
  EntryPtr live(std::uint64_t sequence) const;
  Task<std::optional<Refusal>> decide(EntryPtr entry, const TxnChange& wanted);
  // Writes the record of a transaction, or its tombstone if `next` is null. Returns whether that is durable.
  Task<bool> write(std::uint64_t sequence, const Transaction* next, bool is_new);
  Task<bool> append(const Slice& batch);
  Task<void> pass(const FaultPoint& point, std::uint64_t sequence, const Transaction* transaction);
  void take_over(std::uint64_t sequence, Transaction read);
  void report_status(std::uint64_t sequence, TxnStatus status);
  void finish(std::uint64_t sequence);
  void arm();
  static void deadline_event(void* coordinator, std::uint64_t);
  Task<void> time_out(EntryPtr entry, Self self);

  // ending.cc
  void begin_ending(const EntryPtr& entry);
  void ask_participants(const EntryPtr& entry);
  Task<void> ask_owner(EntryPtr entry, std::shared_ptr<const Participant> participant, Self self);
  Task<bool> end_at(const Entry& entry, const Participant& participant);
  Task<void> complete(EntryPtr entry, Self self);
  Task<void> wait_for_change();

  Process& process_;
  broker::Broker& broker_;
  broker::Peers& peers_;
  broker::ReplayedLog log_;
  const std::uint64_t number_;
  std::map<std::uint64_t, EntryPtr> entries_;
  std::deque<EntryPtr> recent_;
  std::uint64_t next_sequence_ = 0;  // As the log has it.
  Lane opening_;  // It keeps the records of new transactions in the order of their numbers.
  std::set<std::uint64_t> ending_;
  std::set<std::pair<std::int64_t, std::uint64_t>> deadlines_;  // Of the open ones, with their sequences.
  EventId timer_;
  TimeNs timer_ns_ = 0;
  WaitQueue metadata_changed_;
};

}  // namespace wt::pulsar
