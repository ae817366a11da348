// How a subscription reads its log: what is next, what comes back, and what is nobody's.
#include <algorithm>
#include <utility>

#include "sim/broker/isolation.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/kernel/kernel.h"
#include "sim/kernel/warnings.h"
#include "sim/pulsar/compaction/compaction.h"
#include "sim/pulsar/subscriptions/subscription.h"
#include "sim/pulsar/subscriptions/views.h"

namespace wt::pulsar {
namespace {

constexpr std::size_t kRead_bytes = 1 << 20;
constexpr std::int64_t kSmallRead_bytes = 4096;
constexpr DurationNs kRetry_ns = 100 * kMillisecond_ns;

// The log cannot be read just now: what is wanted of it is still there.
bool is_unavailable(const StatusOr<broker::LogRead>& read) {
  return !read.ok() && read.status().code() != StatusCode::kOutOfRange;
}

void warn_of_skipped(Kernel& kernel, const broker::Partition& log, const formats::Entry& entry) {
  if (entry.header.kind != formats::PayloadKind::kPulsarEntry || entry.header.control ||
      !is_aborted(log, entry.header))
    return;
  const auto message = formats::read_pulsar_payload(entry.payload);
  if (!message.ok() || message->metadata.txnid_most_bits) return;
  warn_of_difference(kernel, "aborted_message",
                     "A subscription skips an aborted message of " + log.identity().name() +
                         ". Pulsar 4.2 would deliver it, because its producer has left the transaction's id "
                         "out of the metadata, as the Go client 0.20 does.");
}

}  // namespace

void Subscription::wake() {
  woken_ = true;
  if (running_ || closed_) return;
  if (consumers_.empty() && !may_step_over()) return;
  running_ = true;
  process_.spawn(run(shared_from_this()));
}

Task<void> Subscription::run([[maybe_unused]] std::shared_ptr<Subscription> self) {
  while (woken_ && !closed_) {
    woken_ = false;
    if (consumers_.empty()) co_await step_over();
    bool more = !consumers_.empty();
    while (more) {
      co_await take_due();
      more = co_await read_and_send();
      more = more || can_take_due();
    }
  }
  running_ = false;
  arm();
}

// --- what is nobody's to acknowledge ---

// Markers, what an aborted transaction wrote, and what compaction has removed: without consumers, too, it
// does not count as backlog, and holds nothing back.
bool Subscription::may_step_over() const {
  const std::int64_t mark = cursor_->acks().mark();
  return cursor_->is_durable() && mark != shown_ && mark < partition_->ordinals().end;
}

Task<void> Subscription::step_over() {
  while (!closed_ && consumers_.empty() && may_step_over()) {
    const std::int64_t mark = cursor_->acks().mark();
    const broker::LogReadLimits limits = limits_of(1);
    const StatusOr<broker::LogRead> read = co_await partition_->read(mark, limits);
    if (is_unavailable(read)) co_await process_.back_off(kRetry_ns);
    if (is_unavailable(read) || closed_ || !consumers_.empty() || cursor_->acks().mark() != mark) continue;
    if (!read.ok() || read->entries.empty()) co_return;
    const formats::Entry& entry = read->entries.front();
    const std::shared_ptr<const EntryViews> shown = views_->of(entry);
    if (shown->views.empty()) warn_of_skipped(process_.kernel(), *partition_, entry);
    const auto first = std::find_if(shown->views.begin(), shown->views.end(),
                                    [this](const auto& view) { return !is_deleted(view); });
    const std::int64_t end = first == shown->views.end() ? entry.header.next_ordinal() : first->ordinal;
    if (cursor_->acks().ack_before(end)) {
      passed_ = true;
    } else {
      shown_ = mark;
    }
    next_ = cursor_->acks().mark();
    keep_passed();
  }
}

void Subscription::keep_passed() {
  if (!std::exchange(passed_, false)) return;
  cursor_->save_at_rate();
  tell_end();
}

// --- messages that are to come later ---

bool Subscription::put_off(const formats::PulsarView& view) {
  if (!limits_.delays) return false;
  std::int64_t due_ms = deliver_at_ms(view.payload);
  if (due_ms <= 0) return false;
  // The producer has taken that time from its own clock.
  if (limits_.clock_lead_ns != nullptr) due_ms = saturating_add(due_ms, to_ms(*limits_.clock_lead_ns));
  if (due_ms <= limits_.tick.cutoff_ms(to_ms(process_.now()))) return false;
  delayed_.add(limits_.tick.rounded_ms(due_ms), view.ordinal);
  return true;
}

bool Subscription::can_take_due() const {
  return !closed_ && returned_.size() < limits_.waiting_messages && anyone_has_room() &&
         delayed_.is_due(limits_.tick.due_ms(to_ms(process_.now())));
}

// They go out with what came back.
Task<void> Subscription::take_due() {
  while (can_take_due()) {
    const std::int64_t ordinal = *delayed_.take(limits_.tick.due_ms(to_ms(process_.now())));
    if (cursor_->acks().is_acked(ordinal)) continue;
    const std::uint64_t rewinds = rewinds_;
    const broker::LogReadLimits limits = limits_of(1);
    StatusOr<broker::LogRead> read = co_await partition_->read(ordinal, limits);
    if (closed_ || rewinds != rewinds_) co_return;
    if (is_unavailable(read)) {
      delayed_.add(to_ms(process_.now()), ordinal);
      co_await process_.back_off(kRetry_ns);
      continue;
    }
    if (!read.ok() || read->entries.empty()) continue;  // retention has taken it
    const std::shared_ptr<const EntryViews> shown = views_->of(read->entries.front());
    for (const formats::PulsarView& view : shown->views) {
      if (view.ordinal == ordinal) returned_[ordinal] = delivery_of(view);
    }
    if (!returned_.contains(ordinal) && cursor_->acks().ack(ordinal)) passed_ = true;  // compaction has
    keep_passed();
  }
}

// What is due already waits for a consumer, not for time.
void Subscription::arm() {
  process_.cancel(due_);
  const std::optional<std::int64_t> next_ms = delayed_.next_due_ms();
  if (!next_ms || consumers_.empty() || delayed_.is_due(limits_.tick.due_ms(to_ms(process_.now())))) return;
  const std::int64_t at_ms = limits_.tick.firing_ms(std::max(*next_ms, last_tick_ms_ + limits_.tick.tick_ms));
  due_ = process_.schedule_at(from_ms(at_ms), TimerKind::protocol, &Subscription::due_event, this);
}

void Subscription::due_event(void* subscription, std::uint64_t) {
  auto& self = *static_cast<Subscription*>(subscription);
  self.due_ = {};
  self.last_tick_ms_ = to_ms(self.process_.now());
  self.wake();
}

// --- everything else ---

broker::LogReadLimits Subscription::limits_of(std::size_t max_bytes) const {
  broker::LogReadLimits limits;
  limits.by_ordinal = true;
  limits.upper_offset = shown_before(*partition_);
  limits.max_bytes = max_bytes;
  limits.first_may_overflow = true;
  return limits;
}

// About as much as consumers can take: whoever allows one message at a time must not have a thousand read for
// it.
std::size_t Subscription::wanted_bytes() const {
  std::int64_t messages = 0;
  for (const auto& consumer : consumers_)
    messages += std::clamp<std::int64_t>(consumer->permits, 0, kRead_bytes);
  const std::int64_t usual_bytes = sent_.messages > 0 ? sent_.bytes / sent_.messages + 1 : kSmallRead_bytes;
  const std::int64_t all_bytes = messages * std::min<std::int64_t>(usual_bytes, kRead_bytes);
  return static_cast<std::size_t>(std::clamp<std::int64_t>(all_bytes, kSmallRead_bytes, kRead_bytes));
}

// Sends what lies next in the log. False when nothing more can be sent now.
Task<bool> Subscription::read_and_send() {
  if (closed_) co_return false;
  send_returned();
  keep_passed();
  if (!anyone_has_room()) {
    if (!origin_.is_kept) drop_all();
    co_return false;
  }
  if (is_paused()) co_return false;
  const std::shared_ptr<Compaction> compaction = compaction_of_reader();
  if (compaction != nullptr && next_ < compaction->horizon()) {
    const bool more = co_await send_compacted(compaction);
    co_return more;
  }
  const broker::LogReadLimits limits = limits_of(wanted_bytes());
  broker::LogRead read;
  if (!partition_->read_cached(next_, limits, read)) {
    const std::uint64_t rewinds = rewinds_;
    // A cleaning forgets the aborted transactions whose records it has taken away.
    const std::int64_t clean_end = partition_->clean_end_offset();
    StatusOr<broker::LogRead> result = co_await partition_->read(next_, limits);
    if (closed_) co_return false;
    if (rewinds != rewinds_ || clean_end != partition_->clean_end_offset()) co_return true;
    if (result.status().code() == StatusCode::kOutOfRange) {
      // Retention has taken what was next.
      const std::int64_t start = partition_->ordinals().start;
      if (start <= next_) co_return false;
      if (compaction == nullptr) {
        next_ = start;
        cursor_->acks().ack_before(start);
      } else if (next_ >= compaction->horizon()) {
        step_over_to(start);  // What it got of the compacted copy stays unacknowledged.
      }
      co_return true;
    }
    if (is_unavailable(result)) {
      co_await process_.back_off(kRetry_ns);
      co_return !closed_;
    }
    read = std::move(*result);
    send_returned();  // what came back meanwhile goes first
  }
  bool all_sent = !read.entries.empty();
  for (auto entry = read.entries.begin(); all_sent && entry != read.entries.end(); ++entry)
    all_sent = send_entry(*entry);
  keep_passed();
  co_return all_sent;
}

// Null unless the active consumer reads compacted.
std::shared_ptr<Compaction> Subscription::compaction_of_reader() const {
  const std::optional<ConsumerKey> key = active();
  const Consumer* const reader = key ? find(*key) : nullptr;
  return reader == nullptr ? nullptr : reader->compaction;
}

// Sends what lies next in the compacted copy. False when nothing more can be sent now. As in Pulsar, the
// messages that the copy lacks stay in the backlog.
Task<bool> Subscription::send_compacted(std::shared_ptr<Compaction> compaction) {
  const std::uint64_t rewinds = rewinds_;
  const Compaction::CopyPtr copy = co_await compaction->copy();
  if (closed_ || copy == nullptr) co_return false;
  if (rewinds != rewinds_ || next_ >= copy->name.horizon) co_return true;
  bool all_sent = true;
  for (const formats::PulsarView& view : copy->from(next_)) {
    next_ = view.ordinal;
    all_sent = is_done(view) || pass_on(view);
    if (!all_sent) break;
    next_ = view.ordinal + 1;
  }
  if (all_sent) next_ = copy->name.horizon;
  keep_passed();
  co_return all_sent;
}

// What came back from consumers, in the order of the log. A key that is held up holds its later messages up
// too.
void Subscription::send_returned() {
  stuck_places_.clear();
  for (auto next = returned_.begin(); next != returned_.end();) {
    const auto here = next++;
    if (is_done(here->second.view)) {
      returned_.erase(here);
    } else if (stuck_places_.contains(here->second.place)) {
      continue;
    } else if (offer(here->second) == Sent::yes) {
      returned_.erase(here);
    } else if (here->second.place != 0 && anyone_has_room()) {
      stuck_places_.insert(here->second.place);
    } else {
      return;
    }
  }
}

// False when a message of it has to wait; then reading goes on from there.
bool Subscription::send_entry(const formats::Entry& entry) {
  const std::shared_ptr<const EntryViews> shown = views_->of(entry);
  reading_ = nullptr;
  if (shown->views.empty() && formats::is_too_large_for_pulsar(entry)) {
    warn(process_.kernel(), WarningKind::skipped_records, "pulsar.conversion." + partition_->identity().topic,
         "Pulsar consumers skip the Kafka batch at offset " + std::to_string(entry.header.base_offset) +
             " of " + partition_->identity().name() + ", because it unpacks to more than 64 MiB.");
  }
  if (shown->views.empty()) warn_of_skipped(process_.kernel(), *partition_, entry);
  auto view = std::partition_point(shown->views.begin(), shown->views.end(),
                                   [this](const auto& one) { return one.ordinal < next_; });
  for (; view != shown->views.end(); ++view) {
    if (is_deleted(*view)) continue;
    step_over_to(view->ordinal);
    if (!is_done(*view) && !pass_on(*view)) {
      reading_ = shown;
      return false;
    }
    next_ = view->ordinal + 1;
  }
  step_over_to(entry.header.next_ordinal());
  if (!origin_.is_kept) cursor_->acks().ack_before(next_);
  return true;
}

// What has nothing to show, or was deleted or removed by compaction, is nobody's to acknowledge.
void Subscription::step_over_to(std::int64_t ordinal) {
  if (cursor_->acks().ack_range(next_, ordinal)) passed_ = true;
  next_ = ordinal;
}

// False when the message has to wait where it is.
bool Subscription::pass_on(const formats::PulsarView& view) {
  if (is_paused() || view.ordinal >= origin_.ledgers->unnamed_from()) return false;
  if (holds() && put_off(view)) return true;
  Delivery delivery = delivery_of(view);
  if (!origin_.is_kept) {
    offer(delivery);
    return true;
  }
  if (!stuck_places_.contains(delivery.place) && offer(delivery) == Sent::yes) return true;
  const bool is_keyed = delivery.place != 0;
  if (!is_keyed || returned_.size() >= limits_.waiting_messages || !anyone_has_room()) return false;
  stuck_places_.insert(delivery.place);
  returned_[view.ordinal] = std::move(delivery);
  return true;
}

// Nobody can take what is there now, and it is not kept.
void Subscription::drop_all() {
  next_ = partition_->ordinals().end;
  cursor_->acks().ack_before(next_);
}

}  // namespace wt::pulsar
