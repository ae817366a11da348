#include "sim/kafka/share/window.h"

#include <algorithm>
#include <iterator>
#include <limits>

#include "sim/kafka/share/invariants.h"
#include "sim/kernel/finding.h"

namespace wt::kafka {
namespace {

// A stored count above this was not written by a leader, and could overflow.
constexpr std::int16_t kMaxDeliveryCount = 1'000;

// From half the delivery limit on, Kafka delivers a batch in ever smaller parts and at last record by record,
// so that one bad record does not use up the deliveries of its neighbours. Returns 0 before that.
std::int64_t throttled_size(const ShareWindow::Run& run, std::int32_t delivery_limit) {
  const std::int32_t threshold = std::max(2, (delivery_limit + 1) / 2);
  if (run.delivery_count < threshold) return 0;
  if (run.delivery_count >= delivery_limit - 1) return 1;
  return std::max<std::int64_t>(
      1, (run.batch_last - run.batch_first + 1) >> (run.delivery_count - threshold + 1));
}

}  // namespace

bool are_well_formed(const std::vector<Acknowledgement>& acknowledgements, bool may_renew) {
  const auto last_type =
      static_cast<std::int8_t>(may_renew ? AcknowledgeType::renew : AcknowledgeType::reject);
  std::int64_t previous = 0;
  for (const Acknowledgement& batch : acknowledgements) {
    if (batch.first_offset < previous || batch.last_offset < batch.first_offset || batch.types.empty())
      return false;
    if (batch.types.size() > 1 && batch.last_offset - batch.first_offset != std::ssize(batch.types) - 1)
      return false;
    if (std::ranges::any_of(batch.types,
                            [last_type](std::int8_t type) { return type < 0 || type > last_type; }))
      return false;
    previous = batch.last_offset;
  }
  return true;
}

ShareWindow::ShareWindow(const ShareState& state) : end_(std::max<std::int64_t>(-1, state.start_offset)) {
  if (end_ < 0) return;
  for (const ShareState::Batch& batch : merge_batches(state.state_batches, end_)) {
    if (batch.first_offset > end_) grow(batch.first_offset - 1, RecordState::available);
    const auto stored = static_cast<RecordState>(batch.delivery_state);
    const bool is_kept = is_finished(stored) || stored == RecordState::archiving;
    grow(batch.last_offset, is_kept ? stored : RecordState::available);
    runs_.rbegin()->second.delivery_count =
        std::clamp<std::int16_t>(batch.delivery_count, 0, kMaxDeliveryCount);
  }
  drop_finished();
}

void ShareWindow::store(ShareState& state) const {
  state.start_offset = start_offset();
  std::vector<ShareState::Batch>& batches = state.state_batches;
  batches.clear();
  std::int64_t finished = 0;
  for (const auto& [first, run] : runs_) {
    const bool is_locked = run.state == RecordState::acquired;
    const auto stored = static_cast<std::int8_t>(is_locked ? RecordState::available : run.state);
    const auto count = static_cast<std::int16_t>(run.delivery_count - (is_locked ? 1 : 0));
    if (is_finished(run.state)) finished += run.last_offset - first + 1;
    if (count == 0 && !is_finished(run.state)) continue;
    const bool continues = !batches.empty() && batches.back().last_offset + 1 == first &&
                           batches.back().delivery_state == stored && batches.back().delivery_count == count;
    if (!continues) batches.push_back({first, first, stored, count});
    batches.back().last_offset = run.last_offset;
  }
  state.delivery_complete_count =
      static_cast<std::int32_t>(std::min<std::int64_t>(finished, std::numeric_limits<std::int32_t>::max()));
}

std::int64_t ShareWindow::next_available() const {
  for (const auto& [first, run] : runs_) {
    if (run.state == RecordState::available) return first;
  }
  return end_;
}

TimeNs ShareWindow::next_expiry_ns() const {
  TimeNs first_ns = kNever_ns;
  for (const auto& [first, run] : runs_) {
    if (run.state == RecordState::acquired) first_ns = std::min(first_ns, run.lock.until_ns);
  }
  return first_ns;
}

ShareWindow::Runs::iterator ShareWindow::split(std::int64_t offset) {
  const auto next = runs_.lower_bound(offset);
  if (next == runs_.begin() || std::prev(next)->second.last_offset < offset) return next;
  Run& before = std::prev(next)->second;
  const auto added = runs_.emplace_hint(next, offset, before);
  before.last_offset = offset - 1;
  return added;
}

void ShareWindow::grow(std::int64_t last, RecordState state) {
  runs_.emplace_hint(runs_.end(), end_, Run{last, state, 0, end_, last, {}, false});
  end_ = last + 1;
}

// Locked records stay with their members.
void ShareWindow::archive(std::int64_t first, std::int64_t last) {
  const auto end = split(last + 1);
  for (auto at = split(first); at != end; ++at) {
    if (at->second.state == RecordState::available) at->second.state = RecordState::archived;
  }
}

// Every change of the window ends here.
void ShareWindow::drop_finished() {
  while (!runs_.empty() && is_finished(runs_.begin()->second.state)) runs_.erase(runs_.begin());
  check_share_runs(runs_, end_);
}

void ShareWindow::trim(std::int64_t log_start_offset) {
  const auto kept = split(log_start_offset);
  runs_.erase(runs_.begin(), kept);
  end_ = std::max(end_, log_start_offset);
  drop_finished();
}

// Returns whether the response may also take new records.
bool ShareWindow::acquire_again(std::int64_t last, const Demand& demand, std::int64_t& left,
                                std::vector<Range>& acquired) {
  std::int64_t batch = -1;  // of the last run that was acquired
  bool is_throttled = false;
  for (auto at = runs_.begin(); at != runs_.end() && at->first <= last; ++at) {
    Run& run = at->second;
    if (run.state != RecordState::available) continue;
    const bool same_batch = run.batch_first == batch;
    if (!same_batch && (left <= 0 || is_throttled)) break;
    const std::int64_t part = throttled_size(run, demand.delivery_limit);
    if (part > 0 && !acquired.empty() && (!same_batch || part == 1)) return false;
    if (part > 0 && !is_throttled) left = demand.is_exact ? std::min(left, part) : part;
    is_throttled = is_throttled || part > 0;
    // Records that were never delivered have no batch that could be kept whole.
    const bool is_limited = demand.is_exact || is_throttled || run.delivery_count == 0;
    if (is_limited && left <= 0) break;
    split(std::min(last, is_limited ? at->first + left - 1 : last) + 1);
    run.state = RecordState::acquired;
    run.lock = demand.lock;
    ++run.delivery_count;
    left -= run.last_offset - at->first + 1;
    const bool continues = same_batch && acquired.back().last_offset + 1 == at->first &&
                           acquired.back().delivery_count == run.delivery_count;
    if (!continues) acquired.push_back({at->first, at->first, run.delivery_count});
    acquired.back().last_offset = run.last_offset;
    batch = run.batch_first;
  }
  return !is_throttled;
}

void ShareWindow::acquire_new(std::span<const LogBatch> log, const Demand& demand, std::int64_t left,
                              std::vector<Range>& acquired) {
  Run* open = nullptr;  // the run that the next batch may extend
  for (const LogBatch& batch : log) {
    if (batch.last_offset < end_) continue;
    if (left <= 0) return;
    if (batch.first_offset > end_ || !batch.is_deliverable) {
      grow(batch.is_deliverable ? batch.first_offset - 1 : batch.last_offset, RecordState::archived);
      open = nullptr;
      if (!batch.is_deliverable) continue;
    }
    const std::int64_t first = end_;
    const std::int64_t last =
        demand.is_exact ? std::min(batch.last_offset, first + left - 1) : batch.last_offset;
    const bool divides = !demand.is_exact && demand.batch_size > 0;
    if (open == nullptr || (divides && first - open->batch_first >= demand.batch_size)) {
      grow(last, RecordState::acquired);
      open = &runs_.rbegin()->second;
      open->delivery_count = 1;
      open->lock = demand.lock;
      acquired.push_back({first, last, 1});
    }
    acquired.back().last_offset = open->last_offset = last;
    open->batch_last = batch.last_offset;
    end_ = last + 1;
    left -= last - first + 1;
    if (last == batch.last_offset) continue;
    // As in Kafka, the rest of a batch is in flight too, even where that exceeds the limit of locks.
    grow(batch.last_offset, RecordState::available);
    runs_.rbegin()->second.batch_first = open->batch_first;
  }
}

std::vector<ShareWindow::Range> ShareWindow::acquire(std::int64_t from, std::span<const LogBatch> log,
                                                     const Demand& demand) {
  WT_INVARIANT(from <= next_available() && !demand.lock.member.empty(), "share.acquire",
               "records would be passed over without a delivery");
  std::vector<Range> acquired;
  if (log.empty()) return acquired;
  // Compaction may have removed records that wait for another delivery.
  for (const LogBatch& batch : log) {
    if (batch.first_offset > from) archive(from, batch.first_offset - 1);
    if (!batch.is_deliverable) archive(batch.first_offset, batch.last_offset);
    from = batch.last_offset + 1;
  }
  drop_finished();
  // In Kafka, the room that the window has left also limits redeliveries, unless there is none at all.
  const std::int64_t room = demand.max_locks - (end_ - start_offset());
  std::int64_t left = room > 0 ? std::min(demand.max_records, room) : demand.max_records;
  const bool takes_new = acquire_again(log.back().last_offset, demand, left, acquired);
  if (takes_new && room > 0) acquire_new(log, demand, left, acquired);
  drop_finished();
  return acquired;
}

void ShareWindow::unlock(Run& run, std::int32_t delivery_limit) const {
  run.state = run.delivery_count >= delivery_limit ? given_up() : RecordState::available;
  run.lock = {};
}

// Returns false if the member does not hold all of these records.
bool ShareWindow::apply(std::int64_t first, std::int64_t last, AcknowledgeType type, const Lock& lock,
                        std::int32_t delivery_limit) {
  const auto end = split(last + 1);
  for (auto at = split(first); at != end; ++at) {
    Run& run = at->second;
    if (run.state != RecordState::acquired || run.lock.member != lock.member) return false;
    if (type == AcknowledgeType::renew) {
      run.lock = lock;
      continue;
    }
    unlock(run, delivery_limit);
    if (type == AcknowledgeType::accept) run.state = RecordState::acknowledged;
    if (type == AcknowledgeType::gap) run.state = RecordState::archived;
    run.is_rejected = type == AcknowledgeType::reject;
    if (run.is_rejected) run.state = given_up();
  }
  return true;
}

ErrorCode ShareWindow::acknowledge(const std::vector<Acknowledgement>& acknowledgements, const Lock& lock,
                                   std::int32_t delivery_limit) {
  // Kafka ignores acknowledgements below the start offset, which `apply` finds no runs for.
  for (const Acknowledgement& batch : acknowledgements) {
    if (batch.last_offset >= end_)
      return runs_.empty() ? ErrorCode::kInvalidRecordState : ErrorCode::kInvalidRequest;
    for (std::size_t begin = 0, end = 0; begin < batch.types.size(); begin = end) {
      while (end < batch.types.size() && batch.types[end] == batch.types[begin]) ++end;
      const std::int64_t last = end == batch.types.size()
                                    ? batch.last_offset
                                    : batch.first_offset + static_cast<std::int64_t>(end) - 1;
      if (!apply(batch.first_offset + static_cast<std::int64_t>(begin), last,
                 static_cast<AcknowledgeType>(batch.types[begin]), lock, delivery_limit))
        return ErrorCode::kInvalidRecordState;
    }
  }
  drop_finished();
  return ErrorCode::kNone;
}

bool ShareWindow::release(TimeNs now_ns, std::string_view member, std::int32_t delivery_limit) {
  bool released = false;
  for (auto& [first, run] : runs_) {
    if (run.state != RecordState::acquired || (run.lock.until_ns > now_ns && run.lock.member != member))
      continue;
    unlock(run, delivery_limit);
    released = true;
  }
  drop_finished();
  return released;
}

std::vector<ShareWindow::DeadRange> ShareWindow::dead_ranges(std::int32_t delivery_limit) const {
  std::vector<DeadRange> ranges;
  for (const auto& [first, run] : runs_) {
    if (run.state != RecordState::archiving) continue;
    // The cause is not stored, so after a change of leader it is guessed from the count, as in Kafka.
    const bool is_rejected = run.is_rejected || run.delivery_count < delivery_limit;
    ranges.push_back({{first, run.last_offset, run.delivery_count}, is_rejected});
  }
  return ranges;
}

void ShareWindow::finish_archiving(const DeadRange& range) {
  const auto end = split(range.last_offset + 1);
  for (auto at = split(range.first_offset); at != end; ++at) {
    if (at->second.state == RecordState::archiving) at->second.state = RecordState::archived;
  }
  drop_finished();
}

}  // namespace wt::kafka
