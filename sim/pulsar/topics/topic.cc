#include "sim/pulsar/topics/topic.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "sim/pulsar/compaction/compaction.h"
#include "sim/pulsar/topics/hand_overs.h"
#include "sim/pulsar/topics/subscription_trace.h"
#include "sim/pulsar/wire/commands_connect.h"

namespace wt::pulsar {
namespace {

void follow_log_start(const broker::Partition& log, Subscription& subscription) {
  observe_cursor(log, subscription, CursorMove::Cause::trim, log.ordinals().start);
  subscription.pass(log.ordinals().start);
}

}  // namespace

Topic::Topic(Process& process, FaultRules& rules, CursorStore& cursors,
             std::shared_ptr<broker::Partition> partition, std::string name, std::int32_t partition_index,
             std::string prefix)
    : process_(process),
      rules_(rules),
      cursors_(cursors),
      partition_(std::move(partition)),
      views_(std::make_shared<Views>(partition_)),
      name_(std::move(name)),
      partition_index_(partition_index),
      prefix_(std::move(prefix)),
      changed_(process),
      room_(process) {
  partition_->listen(*this);
}

Topic::~Topic() {
  partition_->unlisten(*this);
}

MessageOrigin Topic::origin() const {
  return {partition_->ordinals().stream, partition_index_, is_kept(), ledgers_};
}

// --- life ---

void Topic::on_partition_changed(const broker::PartitionChange& change) {
  const bool leads = change.to.role == broker::Role::leader;
  if (open_epoch_ >= 0 && (!leads || change.to.leader_epoch != open_epoch_)) close_clients();
  changed_.notify_all();
  const bool is_trimmed = change.to.log_start != change.from.log_start;
  const bool has_grown = change.to.high_watermark != change.from.high_watermark;
  if (has_grown) roll_over_if_full();
  if (is_trimmed) keep_pulsar_end();
  // The LSO ignores Pulsar's transactions, so a marker that ends one shows only as growth.
  if (!is_trimmed && !has_grown) return;
  for (const auto& [name, subscription] : subscriptions_) {
    // Nobody can acknowledge any more what an administrator has deleted.
    if (is_trimmed && (compaction_ == nullptr || !compaction_->protects(*subscription)))
      follow_log_start(*partition_, *subscription);
    subscription->wake();
  }
}

Task<bool> Topic::ready(TimeNs deadline_ns) {
  const std::shared_ptr<Topic> self = shared_from_this();
  for (;;) {
    const broker::Role role = partition_->role();
    const std::int32_t epoch = partition_->leader_epoch();
    if (role != broker::Role::leader && role != broker::Role::opening) co_return false;
    const bool has_ids = ledgers_->unnamed_from() >= partition_->ordinals().end;
    if (role == broker::Role::leader && open_epoch_ == epoch && has_ids) co_return !settling_;
    if (role == broker::Role::leader && opening_epoch_ != epoch) {
      opening_epoch_ = epoch;
      process_.spawn(open(epoch, self));
    }
    const bool in_time = co_await changed_.wait_until(deadline_ns);
    if (!in_time) co_return false;
  }
}

bool Topic::leads(std::int32_t epoch) const {
  return partition_->role() == broker::Role::leader && partition_->leader_epoch() == epoch;
}

// Disturbed when a former leader has written the record meanwhile: then all of them are read again. Too late
// when a later one has: this broker is a former leader, and must not take it away from that one.
Task<Topic::TakeOver> Topic::take_one(std::int32_t epoch, CursorStore::Stored& stored,
                                      std::map<std::string, std::shared_ptr<Cursor>>& found) {
  if (stored.record.leader_epoch > epoch) co_return TakeOver::too_late;
  const std::string name = stored.key.substr(prefix_.size());
  auto cursor = std::make_shared<Cursor>(process_, cursors_, std::move(stored), epoch);
  cursor->save();
  const bool mine = co_await cursor->saved();
  if (!mine) co_return TakeOver::disturbed;
  found[name] = std::move(cursor);
  co_return TakeOver::done;
}

// The topic's own record comes first: from then on no former leader can create a subscription, so the list of
// them is complete.
Task<Topic::TakeOver> Topic::take_over(std::int32_t epoch,
                                       std::map<std::string, std::shared_ptr<Cursor>>& found) {
  found.clear();
  CursorStore::Stored own = co_await cursors_.find(prefix_);
  own.record.acks = AckState(std::numeric_limits<std::int64_t>::max());  // holds nothing back
  if (leads(epoch)) co_await close_former_ledger(own, epoch);
  if (!leads(epoch)) co_return TakeOver::too_late;
  TakeOver outcome = co_await take_one(epoch, own, found);
  if (outcome != TakeOver::done) co_return outcome;
  std::vector<CursorStore::Stored> stored = co_await cursors_.load(prefix_);
  for (CursorStore::Stored& one : stored) {
    if (outcome == TakeOver::done && one.key != prefix_) outcome = co_await take_one(epoch, one, found);
  }
  co_return outcome;
}

// Makes the subscriptions this leader's: a former one can acknowledge nothing from then on.
Task<void> Topic::open(std::int32_t epoch, [[maybe_unused]] std::shared_ptr<Topic> self) {
  co_await store_cursors(kNever_ns);
  if (hand_overs_ != nullptr) co_await hand_overs_->until_done(partition_->identity());
  std::map<std::string, std::shared_ptr<Cursor>> found;
  while (is_kept() && leads(epoch)) {
    const TakeOver outcome = co_await take_over(epoch, found);
    if (outcome == TakeOver::too_late) co_return;
    if (outcome == TakeOver::done) break;
  }
  if (!leads(epoch)) co_return;
  record_ = nullptr;
  if (const auto own = found.find(""); own != found.end()) {
    record_ = own->second;
    found.erase(own);
  }
  admission_ = Producers(kept_epoch());
  take_ledgers();
  hidden_tail_ = std::make_shared<HiddenRange>();
  subscriptions_.clear();
  for (const auto& [name, cursor] : found) {
    subscriptions_[name] =
        std::make_shared<Subscription>(process_, partition_, views_, origin(), name, cursor);
  }
  open_epoch_ = epoch;
  received_ = {};
  throttles_.start_measuring(process_.now(), received_);
  inactive_ = InactiveProducers(process_.now());
  committed_ = aborted_ = 0;
  for (const auto& [name, subscription] : subscriptions_) {
    if (compaction_ == nullptr || !compaction_->protects(*subscription))
      follow_log_start(*partition_, *subscription);
    adopt(subscription);
  }
  if (compaction_ != nullptr) compaction_->apply_threshold();
  // As in Pulsar, it is a cursor's move into the new ledger that deletes the former one.
  if (!subscriptions_.empty()) trim_soon();
  process_.trace("pulsar.topic.open"_label, hash_text(name_), epoch, subscriptions_.size());
  changed_.notify_all();
}

Task<void> Topic::check_ownership() {
  const std::shared_ptr<Topic> self = shared_from_this();
  const CursorStore::Owner mine = owner();
  if (!is_kept() || open_epoch_ < 0) co_return;
  const std::optional<metadata::Version> owned = co_await cursors_.confirm(mine);
  if (!owned && open_epoch_ == mine.leader_epoch) close_clients();
}

void Topic::check_ownership_soon() {
  if (!std::exchange(confirming_, true)) process_.spawn(confirm_ownership(shared_from_this()));
}

Task<void> Topic::confirm_ownership([[maybe_unused]] std::shared_ptr<Topic> self) {
  co_await check_ownership();
  confirming_ = false;
}

Task<void> Topic::store_cursors(TimeNs deadline_ns) {
  std::vector<std::shared_ptr<Cursor>> cursors = closing_;
  for (const auto& [name, subscription] : subscriptions_) cursors.push_back(subscription->shared_cursor());
  for (const std::shared_ptr<Cursor>& cursor : cursors) cursor->flush();
  for (const std::shared_ptr<Cursor>& cursor : cursors) co_await cursor->until_idle(deadline_ns);
}

// The store refuses the last write if the next owner has not waited, and that repeats what a crash would.
Task<void> Topic::hand_over(std::shared_ptr<Subscription> subscription,
                            [[maybe_unused]] std::shared_ptr<Topic> self) {
  const bool is_stored = co_await subscription->cursor().saved();
  if (is_stored)
    observe_cursor(*partition_, *subscription, CursorMove::Cause::stored,
                   std::numeric_limits<std::int64_t>::max());
  std::erase(closing_, subscription->shared_cursor());
}

void Topic::close_clients() {
  process_.trace("pulsar.topic.closed"_label, hash_text(name_), open_epoch_);
  open_epoch_ = -1;
  drop_queue();
  close_producers();
  std::vector<std::shared_ptr<Cursor>> writing;
  for (const auto& [name, subscription] : std::exchange(subscriptions_, {})) {
    subscription->close();
    if (!subscription->cursor().is_durable()) continue;
    subscription->cursor().flush();
    observe_cursor(*partition_, *subscription, CursorMove::Cause::closed, 0);
    if (subscription->cursor().is_writing()) writing.push_back(subscription->shared_cursor());
    closing_.push_back(subscription->shared_cursor());
    process_.spawn(hand_over(subscription, shared_from_this()));
  }
  if (hand_overs_ != nullptr && !writing.empty())
    hand_overs_->announce(partition_->identity(), std::move(writing));
  changed_.notify_all();
}

void Topic::close_producers() {
  for (const auto& [key, producer] : std::exchange(producers_, {})) close_producer(*producer);
  admission_ = Producers(admission_.epoch());
}

void Topic::close_producer(Producer& producer) {
  producer.closed = true;
  note_left(producer);
  const std::shared_ptr<ClientLink> link = producer.link.lock();
  if (link == nullptr) return;
  // Whoever still waits for its turn asks again only when its request fails.
  if (!producer.ready) {
    CommandError refusal;
    refusal.request_id = producer.request_id;
    refusal.error = ServerError::service_not_ready;
    refusal.message = "The topic has moved or is closed for now";
    send_command(*link, refusal);
    return;
  }
  CommandCloseProducer command;
  command.producer_id = producer.id;
  command.request_id = kNoRequest;
  send_command(*link, command);
}

std::string Topic::describe_clients(std::size_t other_producers) const {
  const std::size_t producers = producers_.size() + other_producers;
  std::size_t consumers = 0;
  for (const auto& [name, subscription] : subscriptions_) consumers += subscription->consumers().size();
  const std::size_t all = consumers + producers;
  if (all == 0) return {};
  return "Topic has " + std::to_string(all) + " clients connected Including " + std::to_string(consumers) +
         " consumers, " + std::to_string(producers) + " producers, and 0 replicators.";
}

Task<broker::Refusal> Topic::terminate() {
  const std::shared_ptr<Topic> self = shared_from_this();
  const broker::Refusal refusal = co_await partition_->seal();
  if (refusal != broker::Refusal::none || !is_open()) co_return refusal;
  drop_queue();
  close_producers();
  for (const auto& [name, subscription] : subscriptions_) subscription->tell_end();
  co_return refusal;
}

// --- limits ---

void Topic::set_limits(const TopicLimits& limits) {
  if (!limits_.rates.has_relative()) throttles_.start_measuring(process_.now(), received_);
  limits_ = limits;
  throttles_.set(limits.rates);
  if (compaction_ != nullptr) compaction_->apply_threshold();
  room_.notify_all();
  for (const auto& [name, subscription] : subscriptions_) subscription->set_limits(limits_of_subscription());
  close_unauthorized();
}

void Topic::close_unauthorized() {
  for (const auto& [key, producer] : std::map(producers_)) {
    const std::shared_ptr<ClientLink> link = producer->link.lock();
    if (link == nullptr || link->may_produce(name_)) continue;
    close_producer(*producer);
    remove_producer(*producer);
  }
  for (const auto& [name, subscription] : subscriptions_) {
    for (const std::shared_ptr<Consumer>& consumer : std::vector(subscription->consumers())) {
      const std::shared_ptr<ClientLink> link = consumer->link.lock();
      if (link != nullptr && !link->may_consume(name_, name)) subscription->disconnect({consumer});
    }
  }
}

SubscriptionLimits Topic::limits_of_subscription() const {
  SubscriptionLimits limits;
  if (limits_.consumers_per_subscription > 0) limits.consumers = limits_.consumers_per_subscription;
  constexpr std::int64_t kNone = std::numeric_limits<std::int64_t>::max();
  limits.held_per_consumer = limits_.unacked_per_consumer > 0 ? limits_.unacked_per_consumer : kNone;
  limits.held = limits_.unacked_per_subscription > 0 ? limits_.unacked_per_subscription : kNone;
  limits.held_on_blocked_broker = limits_.unacked_on_blocked_broker.value_or(kNone);
  limits.ack_ranges = limits_.pausing_ack_ranges.value_or(limits.ack_ranges);
  limits.key_ring = limits_.key_ring;
  limits.delays = limits_.delays;
  limits.tick = {limits_.delay_tick_ms, limits_.has_strict_delays, limits_.delay_wheel_ms};
  limits.clock_lead_ns = clock_lead_ns_;
  limits.counts_redeliveries = limits_.counts_redeliveries;
  limits.acknowledges_batch_indexes = limits_.acknowledges_batch_indexes;
  limits.hashes_failover = limits_.hashes_failover;
  limits.failover_delay_ns = from_ms(limits_.failover_delay_ms);
  if (is_kept() && limits_.throttles_dispatch) limits.dispatch = throttles_.dispatch_limits();
  return limits;
}

std::optional<Refusal> Topic::refuse_consumer(const CommandSubscribe& command) const {
  const std::shared_ptr<Subscription> present = find(command.subscription);
  const bool is_new = present == nullptr;
  const std::string_view type = name_of(command.sub_type);
  const std::vector<std::string>& types = limits_.subscription_types;
  const bool reads_alone =
      command.sub_type == SubscriptionType::exclusive || command.sub_type == SubscriptionType::failover;
  if (command.read_compacted && !is_kept())
    return Refusal{ServerError::not_allowed, "readCompacted only valid on persistent topics"};
  if (command.read_compacted && !reads_alone) {
    return Refusal{ServerError::not_allowed,
                   "readCompacted only allowed on failover or exclusive subscriptions"};
  }
  if (!is_new && is_kept() && present->cursor().is_durable() != command.durable) {
    return Refusal{ServerError::not_allowed, std::string(command.durable ? "NonDurable" : "Durable") +
                                                 " subscription with the same name already exists."};
  }
  if (is_new && command.durable && is_kept() && !limits_.creates_subscriptions)
    return Refusal{ServerError::subscription_not_found, "Subscription does not exist"};
  if (!types.empty() && std::find(types.begin(), types.end(), type) == types.end()) {
    return Refusal{ServerError::not_allowed,
                   "Topic[{" + name_ + "}] doesn't support " + std::string(type) + " sub type!"};
  }
  if (std::optional<Refusal> full = is_new ? refuse_further_subscription() : std::nullopt) return full;
  if (limits_.consumers <= 0) return std::nullopt;
  std::int64_t consumers = 0;
  for (const auto& [name, subscription] : subscriptions_)
    consumers += static_cast<std::int64_t>(subscription->consumers().size());
  if (consumers >= limits_.consumers)
    return Refusal{ServerError::consumer_busy, "Topic reached max consumers limit"};
  return std::nullopt;
}

std::optional<Refusal> Topic::refuse_further_subscription() const {
  if (limits_.subscriptions <= 0 || std::ssize(subscriptions_) < limits_.subscriptions) return std::nullopt;
  return Refusal{ServerError::not_allowed,
                 "Exceed the maximum number of subscriptions of the topic: " + name_};
}

std::optional<Refusal> Topic::refuse_initial_subscription(const std::string& name) const {
  if (name.empty() || !is_kept() || find(name) != nullptr) return std::nullopt;
  if (limits_.creates_subscriptions) return refuse_further_subscription();
  return Refusal{
      ServerError::not_allowed,
      "The initial subscription cannot be created, because automatic subscription creation is off"};
}

// --- subscriptions ---

Task<bool> Topic::hold(std::shared_ptr<Subscription> subscription) {
  const std::shared_ptr<Topic> self = shared_from_this();
  const bool durable = co_await subscription->cursor().saved();
  // One that cannot be written must not stand in the way of the next of its name.
  if (!durable && find(subscription->name()) == subscription) {
    subscriptions_.erase(subscription->name());
    subscription->close();
  }
  co_await partition_->retained();
  const Lane::Guard no_trim = co_await trims_.acquire();
  co_return durable;
}

void Topic::adopt(const std::shared_ptr<Subscription>& subscription) {
  subscription->cursor().set_listener([topic = weak_from_this(),
                                       owner = std::weak_ptr(subscription)](std::uint64_t write) {
    const std::shared_ptr<Topic> self = topic.lock();
    const std::shared_ptr<Subscription> stored = owner.lock();
    if (self == nullptr || stored == nullptr) return;
    observe_cursor(*self->partition_, *stored, CursorMove::Cause::stored, static_cast<std::int64_t>(write));
    self->trim_soon();
  });
  subscription->set_limits(limits_of_subscription());
  subscriptions_[subscription->name()] = subscription;
}

std::shared_ptr<Subscription> Topic::find(const std::string& subscription) const {
  const auto found = subscriptions_.find(subscription);
  return found == subscriptions_.end() ? nullptr : found->second;
}

std::int64_t Topic::start_ordinal(InitialPosition position) const {
  const broker::Ordinals ordinals = partition_->ordinals();
  return position == InitialPosition::earliest ? ordinals.start : ordinals.end;
}

std::int64_t Topic::ordinal_of(const MessageId& id) const {
  const broker::Ordinals ordinals = partition_->ordinals();
  return std::clamp(ledgers_->first_from(id), ordinals.start, ordinals.end);
}

std::shared_ptr<Subscription> Topic::create_durable(const std::string& name, std::int64_t mark,
                                                    const std::vector<KeyValue>& properties) {
  if (!is_kept()) return create_in_memory(name, mark);
  CursorStore::Stored stored;
  stored.key = prefix_ + name;
  stored.record.acks = AckState(mark);
  for (const KeyValue& property : properties) stored.record.properties[property.key] = property.value;
  auto cursor = std::make_shared<Cursor>(process_, cursors_, std::move(stored), open_epoch_);
  if (const auto former = leaving_.find(name); former != leaving_.end()) cursor->follow(former->second);
  cursor->create_as(owner());
  cursor->touch();
  cursor->save();
  auto subscription =
      std::make_shared<Subscription>(process_, partition_, views_, origin(), name, std::move(cursor));
  adopt(subscription);
  return subscription;
}

void Topic::forget_unused(const std::shared_ptr<Subscription>& subscription) {
  if (subscription->cursor().is_durable() || !subscription->consumers().empty()) return;
  if (find(subscription->name()) == subscription) subscriptions_.erase(subscription->name());
}

Task<bool> Topic::remove(std::shared_ptr<Subscription> subscription) {
  const std::shared_ptr<Topic> self = shared_from_this();
  const std::string name = subscription->name();
  const std::shared_ptr<Cursor> cursor = subscription->shared_cursor();
  subscription->close();
  if (find(name) == subscription) subscriptions_.erase(name);
  leaving_[name] = cursor;
  const bool removed = co_await cursor->remove();
  if (const auto mine = leaving_.find(name); mine != leaving_.end() && mine->second == cursor)
    leaving_.erase(mine);
  if (removed && cursor->is_durable()) trim_soon();
  co_return removed;
}

std::shared_ptr<Subscription> Topic::create_in_memory(const std::string& name, std::int64_t mark) {
  // What is not kept cannot be had later.
  const std::int64_t first = is_kept() ? mark : partition_->ordinals().end;
  auto cursor = std::make_shared<Cursor>(process_, AckState(first));
  auto subscription =
      std::make_shared<Subscription>(process_, partition_, views_, origin(), name, std::move(cursor));
  adopt(subscription);
  return subscription;
}

}  // namespace wt::pulsar
