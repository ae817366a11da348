#include "sim/pulsar/transactions/coordinator.h"

#include <algorithm>
#include <charconv>

#include "sim/controller/names.h"
#include "sim/faults/points.h"
#include "sim/formats/records/batch_builder.h"
#include "sim/pulsar/events.h"
#include "sim/pulsar/topics/topic_name.h"
#include "sim/pulsar/transactions/invariants.h"

namespace wt::pulsar {
namespace {

// The keys of the other records are sequence numbers.
constexpr std::string_view kNextKey = "next";
constexpr std::size_t kMostOngoing = 100'000;
constexpr std::size_t kMostRecent = 1'000;
constexpr std::uint64_t kLongestTimeout_ms = std::uint64_t{100} * 365 * 24 * 3'600'000;
// An abort takes dozens of events, and the kernel limits the events of one instant.
constexpr std::size_t kTimeOutsAtOnce = 500;

std::optional<std::uint64_t> number_in(std::span<const std::uint8_t> bytes) {
  const auto* text = reinterpret_cast<const char*>(bytes.data());
  std::uint64_t number = 0;
  if (std::from_chars(text, text + bytes.size(), number).ec != std::errc()) return std::nullopt;
  return number;
}

void add_record(formats::BatchBuilder& batch, TimeNs now_ns, std::string_view key,
                std::optional<std::string_view> value) {
  formats::NewRecord record;
  record.timestamp_ms = to_ms(now_ns);
  record.key = key;
  record.value = value;
  batch.add(record);
}

}  // namespace

Refusal no_coordinator(std::uint64_t coordinator) {
  return {ServerError::coordinator_not_found,
          "Transaction coordinator with id " + std::to_string(coordinator) + " not found!"};
}

Coordinator::Coordinator(Process& process, broker::Broker& broker, broker::Peers& peers,
                         std::shared_ptr<broker::Partition> partition)
    : process_(process),
      broker_(broker),
      peers_(peers),
      log_(process, std::move(partition), *this),
      number_(static_cast<std::uint64_t>(log_.partition().identity().index)),
      opening_(process),
      metadata_changed_(process) {}

Coordinator::EntryPtr Coordinator::live(std::uint64_t sequence) const {
  const auto found = entries_.find(sequence);
  return found == entries_.end() ? nullptr : found->second;
}

Coordinator::EntryPtr Coordinator::find(std::uint64_t sequence) const {
  if (EntryPtr entry = live(sequence)) return entry;
  const auto found = std::find_if(recent_.rbegin(), recent_.rend(), [sequence](const EntryPtr& entry) {
    return entry->id.sequence == sequence;
  });
  return found == recent_.rend() ? nullptr : *found;
}

std::uint64_t Coordinator::complete_before() const {
  return entries_.empty() ? next_sequence_ : entries_.begin()->first;
}

// --- requests ---

Task<std::variant<TxnId, Refusal>> Coordinator::open(std::string role, std::uint64_t timeout_ms) {
  const Lane::Guard lane = co_await opening_.acquire();
  if (!ready()) co_return no_coordinator(number_);
  if (entries_.size() >= kMostOngoing) {
    Refusal full{ServerError::too_many_requests, "The coordinator has too many open transactions"};
    co_return std::move(full);
  }
  Transaction opened;
  opened.owner = std::move(role);
  opened.start_ms = to_ms(process_.now());
  opened.timeout_ms = static_cast<std::int64_t>(std::min(timeout_ms, kLongestTimeout_ms));
  const TxnId id{number_, next_sequence_};
  const bool durable = co_await write(id.sequence, &opened, true);
  if (!durable) co_return no_coordinator(number_);
  co_return id;
}

Task<std::optional<Refusal>> Coordinator::change(std::uint64_t sequence, const TxnChange& wanted) {
  if (!ready()) co_return no_coordinator(number_);
  const EntryPtr entry = live(sequence);
  const TxnId id{number_, sequence};
  if (entry == nullptr) co_return plan_change(id, nullptr, wanted).refusal;
  std::optional<Refusal> refusal = co_await decide(entry, wanted);
  if (refusal || !wanted.end) co_return refusal;
  while (live(sequence) == entry) co_await entry->completed.wait();
  if (entry->now.status < TxnStatus::committed) co_return no_coordinator(number_);
  co_return std::nullopt;
}

Task<std::optional<Refusal>> Coordinator::decide(EntryPtr entry, const TxnChange& wanted) {
  const Lane::Guard lane = co_await entry->lane.acquire();
  if (!ready()) co_return no_coordinator(number_);
  const Transaction* now = live(entry->id.sequence) == entry ? &entry->now : nullptr;
  const TxnPlan plan = plan_change(entry->id, now, wanted);
  if (!plan.next) co_return plan.refusal;
  check_txn_change(entry->id, entry->now, *plan.next);
  const bool durable = co_await write(entry->id.sequence, &*plan.next, false);
  if (!durable) co_return no_coordinator(number_);
  co_return std::nullopt;
}

// A complete transaction stays complete, so even a replaced coordinator may say so. That a number has not
// been issued is known only after a write, which a replaced coordinator cannot make.
Task<bool> Coordinator::is_stray(std::uint64_t sequence) {
  if (ready() && sequence >= next_sequence_) {
    const Lane::Guard lane = co_await opening_.acquire();
    formats::BatchBuilder builder;
    add_record(builder, process_.now(), kNextKey, std::to_string(next_sequence_));
    const Slice batch = builder.build();
    const bool durable = co_await append(batch);
    if (!durable) co_return false;
  }
  co_return ready() && live(sequence) == nullptr;
}

// --- writing ---

Task<void> Coordinator::pass(const FaultPoint& point, std::uint64_t sequence,
                             const Transaction* transaction) {
  if (!broker_.rules().armed(point.path)) co_return;
  FaultNames names;
  names.transactional_ids.push_back(TxnId{number_, sequence}.text());
  if (transaction != nullptr) {
    for (const Participant& one : transaction->participants) {
      const TopicPlace place = find_topic(broker_.image(), one.topic);
      names.partitions.push_back({place.kafka_name, place.partition});
      if (one.subscription) names.groups.push_back(*one.subscription);
    }
  }
  FaultSite here(point);
  here.broker = broker_.id();
  here.topic = controller::kPulsarCoordinatorTopic;
  here.partition = log_.partition().identity().index;
  here.names = &names;
  co_await broker_.rules().at(process_, here);
}

Task<bool> Coordinator::write(std::uint64_t sequence, const Transaction* next, bool is_new) {
  co_await pass("pulsar.txn.prepared"_point, sequence, next);
  formats::BatchBuilder builder;
  const Slice value = next == nullptr ? Slice() : next->encode();
  add_record(builder, process_.now(), std::to_string(sequence),
             next == nullptr ? std::nullopt : std::optional(value.text()));
  if (is_new) add_record(builder, process_.now(), kNextKey, std::to_string(sequence + 1));
  const Slice batch = builder.build();
  const bool durable = co_await append(batch);
  if (durable) co_await pass("pulsar.txn.appended"_point, sequence, next);
  co_return durable;
}

// Whatever the result, the state agrees with the log afterwards, unless the coordinator has stopped.
Task<bool> Coordinator::append(const Slice& batch) {
  if (!ready()) co_return false;
  const broker::AdmissionOptions admission;
  const broker::WriteResult result = co_await log_.write(batch, admission);
  if (result.outcome == broker::WriteOutcome::unknown) co_await log_.recover();
  const bool known = co_await log_.catch_up();
  if (!known) co_return false;
  co_return result.outcome == broker::WriteOutcome::written;
}

// --- reading ---

void Coordinator::on_opened() {
  process_.spawn(load(shared_from_this()));
}

Task<void> Coordinator::load([[maybe_unused]] Self self) {
  const bool loaded = co_await log_.load();
  if (!loaded) co_return;
  process_.trace("pulsar.txn.coordinator.ready"_label, number_, entries_.size());
  for (const auto& [sequence, entry] : entries_) {
    if (entry->now.status == TxnStatus::open) continue;
    observe(process_, events::PulsarTransactionChange{events::PulsarTransactionChange::Kind::loaded_decision,
                                                      entry->id, entry->now.status});
    begin_ending(entry);
  }
  arm();
}

void Coordinator::on_record(const formats::RecordView& record, const broker::RecordPlace&) {
  if (!record.key) return;
  const std::optional<std::uint64_t> sequence = number_in(*record.key);
  if (!record.value) {
    if (sequence) finish(*sequence);
  } else if (!sequence) {
    next_sequence_ = std::max(next_sequence_, number_in(*record.value).value_or(0));
  } else if (std::optional<Transaction> read = Transaction::decode(Slice::copy_of(*record.value))) {
    take_over(*sequence, std::move(*read));
  }
}

void Coordinator::take_over(std::uint64_t sequence, Transaction read) {
  EntryPtr& entry = entries_[sequence];
  const bool is_new = entry == nullptr;
  if (is_new) entry = std::make_shared<Entry>(process_, TxnId{number_, sequence});
  WT_INVARIANT(entry->now.status == TxnStatus::open, "pulsar.txn.decided_once",
               "the transaction " + entry->id.text() + " changes after its end was decided");
  // A saved log may come from a run whose clock was ahead, which must not put off the timeout. Later records
  // keep the start, because the deadline is a key.
  read.start_ms = is_new ? std::min(read.start_ms, to_ms(process_.now())) : entry->now.start_ms;
  entry->now = std::move(read);
  const bool is_open = entry->now.status == TxnStatus::open;
  if (is_open) {
    deadlines_.emplace(entry->now.deadline_ms(), sequence);
  } else {
    deadlines_.erase({entry->now.deadline_ms(), sequence});
  }
  if (!ready()) return;
  if (is_new || !is_open) report_status(sequence, entry->now.status);
  if (is_open) return arm();
  begin_ending(entry);
}

void Coordinator::report_status(std::uint64_t sequence, TxnStatus status) {
  process_.trace("pulsar.txn.state"_label, number_, sequence, status);
  observe(process_, events::PulsarTransactionChange{
                        events::PulsarTransactionChange::Kind::new_status, {number_, sequence}, status});
}

void Coordinator::finish(std::uint64_t sequence) {
  const EntryPtr entry = live(sequence);
  if (entry == nullptr) return;
  entries_.erase(sequence);
  ending_.erase(sequence);
  deadlines_.erase({entry->now.deadline_ms(), sequence});
  entry->now.status = entry->now.status == TxnStatus::committing ? TxnStatus::committed : TxnStatus::aborted;
  if (ready()) report_status(sequence, entry->now.status);
  entry->completed.notify_all();
  if (recent_.size() == kMostRecent) recent_.pop_front();
  recent_.push_back(entry);
}

void Coordinator::on_stopped() {
  process_.cancel(timer_);
  for (const auto& [sequence, entry] : std::exchange(entries_, {})) entry->completed.notify_all();
  ending_.clear();
  deadlines_.clear();
  metadata_changed_.notify_all();
}

// --- timeouts ---

void Coordinator::arm() {
  if (deadlines_.empty()) return;
  const TimeNs due_ns = std::max(from_ms(deadlines_.begin()->first), process_.now() + kMillisecond_ns);
  if (timer_ && timer_ns_ <= due_ns) return;
  process_.cancel(timer_);
  timer_ns_ = due_ns;
  timer_ = process_.schedule_at(due_ns, TimerKind::protocol, &Coordinator::deadline_event, this);
}

void Coordinator::deadline_event(void* coordinator, std::uint64_t) {
  auto& self = *static_cast<Coordinator*>(coordinator);
  self.timer_ = {};
  for (std::size_t i = 0; i < kTimeOutsAtOnce && !self.deadlines_.empty(); ++i) {
    const auto [deadline_ms, sequence] = *self.deadlines_.begin();
    if (deadline_ms > to_ms(self.process_.now())) break;
    self.deadlines_.erase(self.deadlines_.begin());
    self.process_.trace("pulsar.txn.timed_out"_label, self.number_, sequence);
    observe(self.process_, events::PulsarTransactionChange{events::PulsarTransactionChange::Kind::timed_out,
                                                           {self.number_, sequence}});
    self.abort(sequence);
  }
  self.arm();
}

bool Coordinator::abort(std::uint64_t sequence) {
  const EntryPtr entry = live(sequence);
  if (entry == nullptr || entry->now.status != TxnStatus::open) return false;
  process_.spawn(time_out(entry, shared_from_this()));
  return true;
}

Task<void> Coordinator::time_out(EntryPtr entry, [[maybe_unused]] Self self) {
  TxnChange wanted;
  wanted.end = TxnAction::abort;
  for (;;) {
    co_await decide(entry, wanted);
    if (stopped() || entry->now.status != TxnStatus::open) co_return;
    co_await wait_for_change();
  }
}

}  // namespace wt::pulsar
