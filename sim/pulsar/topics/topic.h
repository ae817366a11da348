// One topic that this broker leads (or one partition of it): its producers, what they send, its
// subscriptions.
//
// It serves clients under one leader epoch at a time. When the leadership ends or begins anew, all of them
// are told to come back, and they look the topic up again. Everything here is in memory, but for the
// acknowledgements.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/broker/client_traffic.h"
#include "sim/broker/partition.h"
#include "sim/faults/rules.h"
#include "sim/kernel/kernel.h"
#include "sim/kernel/sync.h"
#include "sim/pulsar/cursors/cursor.h"
#include "sim/pulsar/policies/limits.h"
#include "sim/pulsar/subscriptions/subscription.h"
#include "sim/pulsar/topics/inactive_producers.h"
#include "sim/pulsar/topics/ledgers.h"
#include "sim/pulsar/topics/positions.h"
#include "sim/pulsar/topics/producers.h"

namespace wt::pulsar {

class HandOvers;

struct Producer {
  ProducerKey key = 0;
  std::uint64_t id = 0;  // the client's, unique in its connection
  std::string name;
  std::uint64_t epoch = 0;  // grows when the client connects it again
  std::weak_ptr<ClientLink> link;
  std::uint64_t request_id = 0;  // that has made it
  bool ready = false;            // the request is answered for good
  bool closed = false;           // by the broker; what it still sends is dropped
  bool fenced = false;           // by another one; whoever sends all the same has to connect anew
  bool has_met_fault = false;    // A rule has struck one of its commands, and may be used up since.
  std::size_t unanswered = 0;    // messages on their way into the log

  Slice schema_version;  // It is empty for a producer without a schema.

  // For administrators.
  TimeNs since_ns = 0;
  AccessMode mode = AccessMode::shared;
  std::vector<KeyValue> metadata;
  Traffic sent;
};

// What became of a transaction marker.
enum class MarkerState : std::uint8_t { queued, written, failed };

// A message on its way into the log; its entry goes beside it.
struct Publish {
  std::shared_ptr<Producer> producer;  // It is null for a marker.
  std::shared_ptr<MarkerState> marker;
  bool commits = false;  // It applies to a marker.
  std::uint64_t sequence_id = 0;
  std::uint64_t highest_sequence_id = 0;
  bool has_more = false;  // chunks of the same message

  // What it raises its producer's last sequence id to.
  std::int64_t last_sequence() const {
    return static_cast<std::int64_t>(std::max(sequence_id, highest_sequence_id));
  }
};

class Topic final : public broker::PartitionListener, public std::enable_shared_from_this<Topic> {
 public:
  // `name` as clients say it; `prefix` that of its subscriptions' records.
  Topic(Process& process, FaultRules& rules, CursorStore& cursors,
        std::shared_ptr<broker::Partition> partition, std::string name, std::int32_t partition_index,
        std::string prefix);
  ~Topic() override;

  // What the topic's policies say now.
  void set_limits(const TopicLimits& limits);
  void close_unauthorized();
  const TopicLimits& limits() const noexcept { return limits_; }

  const std::string& name() const noexcept { return name_; }
  MessageOrigin origin() const;
  const std::shared_ptr<broker::Partition>& shared_partition() const noexcept { return partition_; }

  // Waits until clients can be served: the log is open, the subscriptions are this broker's. False when it
  // does not lead, or not in time.
  Task<bool> ready(TimeNs deadline_ns);
  bool is_open() const noexcept { return open_epoch_ >= 0 && !settling_; }
  // What was read while this changed may be incomplete.
  std::int32_t open_epoch() const noexcept { return open_epoch_; }
  // That of the last producer that has had the topic for itself.
  std::optional<std::uint64_t> producer_epoch() const noexcept { return admission_.epoch(); }
  // Asks the store, which may know of a later owner before the metadata tells; then all clients have to go.
  Task<void> check_ownership();
  // The same in a task of its own.
  void check_ownership_soon();
  // Stores what the cursors have left for later, and waits for that, also if the topic is closed.
  Task<void> store_cursors(TimeNs deadline_ns);

  // Messages are kept until all subscriptions have acknowledged them; false for a non-persistent topic.
  bool is_kept() const noexcept { return !prefix_.empty(); }
  // Ends the topic: its producers are told to go, its consumers when they have everything.
  Task<broker::Refusal> terminate();
  // It is null for a non-persistent topic.
  const std::shared_ptr<Compaction>& compaction() const noexcept { return compaction_; }
  void set_compaction(std::shared_ptr<Compaction> compaction) { compaction_ = std::move(compaction); }
  const std::shared_ptr<HiddenRange>& hidden_tail() const noexcept { return hidden_tail_; }
  // Both outlive the topic. A non-persistent topic has neither.
  void set_hand_overs(HandOvers& hand_overs) noexcept { hand_overs_ = &hand_overs; }
  void set_clock_lead(const DurationNs& lead_ns) noexcept { clock_lead_ns_ = &lead_ns; }

  // --- producers ---
  // Why a producer cannot come now, whoever else is there; nothing when it can.
  Task<std::optional<Refusal>> refuse_producer(std::shared_ptr<const CommandProducer> command);
  // The answer goes to the client's link: success, a promise, or an error.
  void add_producer(const std::shared_ptr<Producer>& producer, const CommandProducer& command);
  void remove_producer(Producer& producer);
  void publish(Publish message, formats::Entry entry);
  bool is_full() const {
    return queue_.size() >= kMaxWaiting || throttles_.publish_ready_ns() > process_.now();
  }
  TopicThrottles& throttles() noexcept { return throttles_; }
  const TopicThrottles& throttles() const noexcept { return throttles_; }
  // Returns why the client's host may not have another producer.
  std::optional<Refusal> refuse_host(const std::weak_ptr<ClientLink>& link) const;
  // With those that wait for the topic to be free.
  const std::map<ProducerKey, std::shared_ptr<Producer>>& producers() const noexcept { return producers_; }
  // It also holds for a producer that has left too recently for deduplication to forget it.
  bool has_publisher(const std::string& name) const override;
  // Kafka's producers count as Shared ones. A non-persistent topic has none.
  void watch_kafka_producers(const broker::ClientTraffic& traffic) { kafka_traffic_ = &traffic; }
  void count_kafka_producers();
  // Returns null if no producer has the name.
  std::shared_ptr<ClientLink> link_of_producer(const std::string& name) const;
  bool is_exclusive() const noexcept { return admission_.is_exclusive(); }
  bool is_publishing(ProducerKey producer) const { return admission_.is_ready(producer); }
  // The highest sequence id that the topic knows of a producer's name; -1 without one, or without
  // deduplication.
  std::int64_t last_sequence(const std::string& producer) const;
  // All are told to come back.
  void close_producers();
  // From all producers since the topic was loaded.
  const Traffic& received() const noexcept { return received_; }
  std::int64_t committed_transactions() const noexcept { return committed_; }
  std::int64_t aborted_transactions() const noexcept { return aborted_; }
  TimeNs last_publish_ns() const noexcept { return last_publish_ns_; }
  // Returns when messages are taken again.
  Task<void> until_room();
  Task<void> until_answered(std::shared_ptr<Producer> producer);

  // "" when nobody is connected, and there are no other producers either.
  std::string describe_clients(std::size_t other_producers = 0) const;

  // --- subscriptions ---
  // Why there cannot be one more consumer, or a new subscription; nothing when there can.
  std::optional<Refusal> refuse_consumer(const CommandSubscribe& command) const;
  // Returns why a producer cannot have this subscription created. An empty name asks for none.
  std::optional<Refusal> refuse_initial_subscription(const std::string& name) const;
  // Returns why there cannot be one more subscription.
  std::optional<Refusal> refuse_further_subscription() const;
  // Makes the checks that happen once for each SUBSCRIBE, and counts it towards the subscribe rate.
  std::optional<Refusal> admit_consumer(const CommandSubscribe& command,
                                        const std::weak_ptr<ClientLink>& link);
  // Returns when what a subscription wants to have kept is durable, and no retention that did not know of it
  // is at work any more. False when this broker must not write it.
  Task<bool> hold(std::shared_ptr<Subscription> subscription);
  std::shared_ptr<Subscription> find(const std::string& subscription) const;
  const std::map<std::string, std::shared_ptr<Subscription>>& subscriptions() const noexcept {
    return subscriptions_;
  }
  std::shared_ptr<Subscription> create_durable(const std::string& name, std::int64_t mark,
                                               const std::vector<KeyValue>& properties);
  std::shared_ptr<Subscription> create_in_memory(const std::string& name, std::int64_t mark);
  // Forgets it; a durable one keeps its record unless that was removed.
  // Ends it for good: its consumers are told, its record is removed. False when this broker must not do that.
  Task<bool> remove(std::shared_ptr<Subscription> subscription);
  // Forgets one that is in memory only once nobody reads it: its position is of no use to others.
  void forget_unused(const std::shared_ptr<Subscription>& subscription);
  // The first ordinal that a new subscription gets.
  std::int64_t start_ordinal(InitialPosition position) const;
  // The first ordinal behind or at an id, inside the log. Of another incarnation of the topic nothing is
  // left: such an id is before everything, or behind it.
  std::int64_t ordinal_of(const MessageId& id) const;

  // --- transactions (transactions/topic_transactions.cc) ---
  // Makes the entry part of the transaction, or returns why it cannot be.
  std::optional<Refusal> join_transaction(const TxnId& id, formats::EntryHeader& header) const;
  // Writes a marker behind the messages that have arrived. Returns false if it may not be in the log.
  Task<bool> write_marker(const TxnId& id, bool commit);
  // Ends the transaction in one subscription. Returns false if that may not be durable.
  Task<bool> end_acks(const TxnId& id, bool commit, const std::string& subscription);
  // All transactions of this coordinator that precede `id` are complete, so later messages of them are
  // refused.
  void note_complete_before(const TxnId& id);

  // --- ledgers (rollover.cc) ---
  const Ledgers& ledgers() const noexcept { return *ledgers_; }
  // Returns the position before the cursor's mark.
  MessageId mark_delete_position(const Cursor& cursor) const;
  // Returns when the entry has an id, or the topic has closed.
  Task<void> until_named(std::int64_t ordinal);
  // Deletes the closed ledgers that neither a subscription nor the retention keeps.
  Task<void> trim(std::shared_ptr<Topic> self);
  // Empties all backlogs and deletes the closed ledgers.
  Task<broker::Refusal> truncate();
  // Returns whether anybody but Pulsar's producers has written, or nothing if the log cannot be read.
  Task<std::optional<bool>> has_other_writers();

  // --- what time does (care.cc) ---
  // Lets subscriptions go on over what is too old or too much, as the limits say; ends those that nobody
  // uses.
  Task<void> care(std::shared_ptr<Topic> self, const DueChecks& due);
  // Of the durable subscriptions; the end without one.
  std::int64_t first_unacked() const;
  Task<bool> exceeds_age();

  void on_partition_changed(const broker::PartitionChange& change) override;

 private:
  static constexpr std::size_t kMaxWaiting = 1'000;
  enum class Known : std::uint8_t { fresh, duplicate, undecided };

  Task<void> open(std::int32_t epoch, std::shared_ptr<Topic> self);
  void adopt(const std::shared_ptr<Subscription>& subscription);
  SubscriptionLimits limits_of_subscription() const;
  bool has_backlog() const { return first_unacked() < partition_->ordinals().end; }
  Task<bool> exceeds_size();
  // Returns the first ordinal that the quota on the age would keep.
  Task<std::int64_t> first_within_age();
  bool can_close(const Ledgers& ledgers) const;
  Task<void> close_former_ledger(CursorStore::Stored& own, std::int32_t epoch);
  void take_ledgers();
  bool may_roll_over() const;
  // Returns how many entries the current ledger takes before it closes.
  std::int64_t room_in_ledger() const;
  void roll_over_if_full();
  Task<void> roll_over(std::int64_t ordinal, std::int64_t offset, std::int32_t epoch,
                       std::shared_ptr<Topic> self);
  void keep_pulsar_end();
  std::int64_t first_held() const;
  Ledger first_retained() const;
  void trim_soon();
  Task<void> confirm_ownership(std::shared_ptr<Topic> self);
  Task<void> hand_over(std::shared_ptr<Subscription> subscription, std::shared_ptr<Topic> self);
  bool leads(std::int32_t epoch) const;
  enum class TakeOver : std::uint8_t { done, disturbed, too_late };
  Task<TakeOver> take_over(std::int32_t epoch, std::map<std::string, std::shared_ptr<Cursor>>& found);
  Task<TakeOver> take_one(std::int32_t epoch, CursorStore::Stored& stored,
                          std::map<std::string, std::shared_ptr<Cursor>>& found);
  CursorStore::Owner owner() const { return {prefix_, open_epoch_}; }
  std::optional<std::uint64_t> kept_epoch() const;
  Task<void> confirm_epoch(std::shared_ptr<Producer> producer, std::uint64_t request_id, std::uint64_t epoch,
                           std::shared_ptr<Topic> self);
  Task<void> keep_quotas();
  Task<void> drop_idle_subscriptions();
  void note_left(const Producer& producer);
  void admit(const std::optional<Producers::Successor>& next);
  Known known(const Publish& message) const;
  void written(const std::vector<Publish>& messages);
  void refuse_message(const Publish& message, ServerError error, const std::string& why) const;
  std::size_t count_of_next() const;
  void enqueue(Publish message, formats::Entry entry);
  Task<void> write_queue(std::shared_ptr<Topic> self);
  Task<void> acknowledge_all(const std::vector<Publish>& written, std::int64_t base_ordinal);
  Task<void> start_again();
  void count_answered(const std::vector<Publish>& messages);
  void drop_queue();
  void close_clients();
  void close_producer(Producer& producer);
  void confirm(Producer& producer, std::uint64_t request_id, std::optional<std::uint64_t> topic_epoch,
               bool is_ready) const;
  void acknowledge(const Publish& message, std::int64_t ordinal) const;

  Process& process_;
  FaultRules& rules_;
  CursorStore& cursors_;
  std::shared_ptr<broker::Partition> partition_;
  std::shared_ptr<Views> views_;
  std::shared_ptr<Compaction> compaction_;
  HandOvers* hand_overs_ = nullptr;
  const DurationNs* clock_lead_ns_ = nullptr;
  std::string name_;
  std::int32_t partition_index_;
  std::string prefix_;

  std::int32_t opening_epoch_ = -1;
  std::int32_t open_epoch_ = -1;  // -1: clients are not served
  bool settling_ = false;         // the outcome of an append is unknown
  bool confirming_ = false;
  WaitQueue changed_;

  // Each load has a list of its own, which its subscriptions share.
  std::shared_ptr<Ledgers> ledgers_ = std::make_shared<Ledgers>();
  // Each load has its own, because another leader may have truncated the log.
  std::shared_ptr<HiddenRange> hidden_tail_ = std::make_shared<HiddenRange>();
  TimeNs ledger_opened_ns_ = 0;
  std::int64_t pulsar_end_ = 0;  // Pulsar's producers have written all entries before this ordinal.
  Lane trims_{process_};

  TopicLimits limits_;
  TopicThrottles throttles_;
  Producers admission_;
  // The topic's own record, beside those of its subscriptions and without a name: its ledgers and the epoch
  // of its producers. It is null for a non-persistent topic.
  std::shared_ptr<Cursor> record_;
  std::map<ProducerKey, std::shared_ptr<Producer>> producers_;  // with those that wait
  // What waits to be written, and its entries in the same order.
  const broker::ClientTraffic* kafka_traffic_ = nullptr;
  std::vector<Publish> queue_;
  std::vector<formats::Entry> entries_;
  // The highest sequence id on its way into the log, by producer.
  std::map<std::string, std::int64_t> pushed_;
  InactiveProducers inactive_;
  std::map<std::uint64_t, std::uint64_t> complete_before_;  // The low-water mark of each coordinator.
  bool writing_ = false;
  WaitQueue room_;
  Traffic received_;
  std::int64_t committed_ = 0;
  std::int64_t aborted_ = 0;
  TimeNs last_publish_ns_ = 0;  // 0: nothing yet

  std::map<std::string, std::shared_ptr<Subscription>> subscriptions_;
  std::map<std::string, std::shared_ptr<Cursor>> leaving_;  // of subscriptions that are being removed
  std::vector<std::shared_ptr<Cursor>> closing_;            // Their last write is under way.
};

}  // namespace wt::pulsar
