#include "sim/kafka/share/partition.h"

#include <algorithm>
#include <utility>

#include "sim/faults/points.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

constexpr std::size_t kRead_bytes = 256 * 1024;
// A compacted batch can span any number of offsets, and each acquired one takes memory.
constexpr std::int64_t kMaxAcquiredOfBatch = 100'000;

ErrorCode for_client(ErrorCode code) {
  const bool fenced = code == ErrorCode::kFencedLeaderEpoch || code == ErrorCode::kFencedStateEpoch;
  return fenced ? ErrorCode::kNotLeaderOrFollower : code;
}

}  // namespace

FaultSite SharePartition::site(const FaultPoint& point) const {
  FaultSite here(point);
  here.broker = broker_.id();
  here.topic = log_->identity().topic;
  here.partition = key_.partition;
  here.group = key_.group_id;
  return here;
}

ShareWindow::Lock SharePartition::lock_for(const std::string& member, const ShareSettings& settings) const {
  return {member, saturating_add(broker_.process().now(), from_ms(settings.lock_duration_ms))};
}

// It returns -1 if the log cannot be read.
Task<std::int64_t> SharePartition::first_offset(const ShareSettings& settings) {
  if (settings.from_earliest) co_return log_->log_start_offset();
  broker::LogReadLimits limits;
  limits.upper_offset = log_->high_watermark();
  limits.max_bytes = kRead_bytes;
  limits.first_may_overflow = true;
  if (!settings.from_ago_ms) co_return limits.upper_offset;
  const std::int64_t since_ms = to_ms(broker_.process().now()) - *settings.from_ago_ms;
  for (std::int64_t offset = log_->log_start_offset(); offset < limits.upper_offset;) {
    const StatusOr<broker::LogRead> read = co_await log_->read(offset, limits);
    if (!read.ok()) co_return -1;
    if (read->entries.empty()) break;
    for (const formats::Entry& entry : read->entries) {
      if (entry.header.max_timestamp >= since_ms) co_return std::max(offset, entry.header.base_offset);
    }
    offset = read->entries.back().header.next_offset();
  }
  co_return limits.upper_offset;
}

Task<ErrorCode> SharePartition::load(const ShareSettings& settings) {
  ShareStateCall call;
  call.key = key_;
  call.state.leader_epoch = log_->leader_epoch();
  ShareStateCall::Response response = co_await states_.ask(call);
  if (response.code != ErrorCode::kNone) co_return for_client(response.code);
  if (response.state.state_epoch != stored_.state_epoch ||
      response.state.leader_epoch != stored_.leader_epoch) {
    stored_ = std::move(response.state);
    window_ = ShareWindow(stored_);
  }
  if (window_.end_offset() < 0) {
    ShareStateValue initial;
    initial.end_offset = co_await first_offset(settings);
    if (initial.end_offset < 0) co_return ErrorCode::kCoordinatorNotAvailable;
    const ShareWindow first(initial);
    const ErrorCode code = co_await commit(first);
    if (code != ErrorCode::kNone) co_return code;
  }
  checked_ = true;
  co_return ErrorCode::kNone;
}

Task<ErrorCode> SharePartition::commit(const ShareWindow& next) {
  ++stored_.sequence;
  next.store(stored_);
  const ShareStateCall call{ShareStateCall::Kind::write, key_, stored_};
  const ShareStateCall::Response response = co_await states_.ask(call);
  if (response.code != ErrorCode::kNone) {
    checked_ = false;
    co_return for_client(response.code);
  }
  window_ = next;
  const broker::PartitionChange unchanged{log_->status(), log_->status()};
  for (broker::PartitionListener* waiter : waiters) waiter->on_partition_changed(unchanged);
  co_return ErrorCode::kNone;
}

Task<ErrorCode> SharePartition::prepare(const ShareSettings& settings, const std::string& leaving) {
  const broker::Found found = broker_.find(key_.topic_id, key_.partition);
  if (found.lookup == broker::Lookup::unknown_topic) co_return ErrorCode::kUnknownTopicId;
  if (found.lookup == broker::Lookup::unknown_partition) co_return ErrorCode::kUnknownTopicOrPartition;
  if (found.partition == nullptr || found.partition->role() != broker::Role::leader)
    co_return ErrorCode::kNotLeaderOrFollower;
  log_ = found.partition;
  if (!checked_ || !leads()) {
    const ErrorCode code = co_await load(settings);
    if (code != ErrorCode::kNone) co_return code;
  }
  const TimeNs now_ns = broker_.process().now();
  if (!leaving.empty() || window_.next_expiry_ns() <= now_ns) {
    ShareWindow next = window_;
    if (next.release(now_ns, leaving, settings.delivery_count_limit)) {
      const ErrorCode code = co_await commit(next);
      if (code != ErrorCode::kNone) co_return code;
    }
  }
  co_return leads() ? ErrorCode::kNone : ErrorCode::kNotLeaderOrFollower;
}

// It returns false if the fetch can take no more from this partition.
bool SharePartition::take(const formats::Entry& entry, std::int64_t from, const ShareSettings& settings,
                          const ShareWindow::Lock& lock, ShareBudget& budget, ShareAcquisition& acquisition) {
  const formats::EntryHeader& header = entry.header;
  if (header.base_offset > from) window_.skip(from, header.base_offset - 1);
  if (header.control || (settings.read_committed && log_->transactions().is_aborted(header))) {
    window_.skip(header.base_offset, header.last_offset());
    return true;
  }
  const std::int64_t first = window_.next_available(std::max(from, header.base_offset));
  if (first > header.last_offset()) return true;
  if (first >= window_.end_offset() &&
      window_.end_offset() - window_.start_offset() >= settings.max_record_locks)
    return false;
  SliceList bytes;
  formats::project_kafka(entry, bytes);
  const auto size_bytes = static_cast<std::int64_t>(total_size(bytes));
  if (size_bytes > budget.bytes && !budget.is_untouched) return false;
  const std::int64_t most =
      budget.is_exact ? std::min(budget.records, kMaxAcquiredOfBatch) : kMaxAcquiredOfBatch;
  const std::int64_t count = window_.acquire(first, header.last_offset(), most, lock, acquisition.ranges);
  budget.records -= count;
  budget.bytes -= size_bytes;
  budget.is_untouched = false;
  for (Slice& slice : bytes) acquisition.records.push_back(std::move(slice));
  return budget.records > 0 && count < most;
}

Task<ShareAcquisition> SharePartition::acquire(const std::string& member, const ShareSettings& settings,
                                               ShareBudget& budget) {
  const Lane::Guard turn = co_await lane_.acquire();
  const std::string nobody;
  ShareAcquisition acquisition;
  acquisition.code = co_await prepare(settings, nobody);
  if (acquisition.code != ErrorCode::kNone) co_return acquisition;
  window_.skip(0, log_->log_start_offset() - 1);
  broker::LogReadLimits limits;
  limits.upper_offset = settings.read_committed ? log_->last_stable_offset() : log_->high_watermark();
  limits.max_bytes = kRead_bytes;
  limits.first_may_overflow = true;
  bool has_room = budget.records > 0;
  for (std::int64_t from = window_.next_available(0); has_room && from < limits.upper_offset;
       from = window_.next_available(from)) {
    const StatusOr<broker::LogRead> read = co_await log_->read(from, limits);
    if (!read.ok() || read->entries.empty() || !leads() || from < log_->log_start_offset()) break;
    const ShareWindow::Lock lock = lock_for(member, settings);
    for (const formats::Entry& entry : read->entries) {
      has_room = has_room && take(entry, from, settings, lock, budget, acquisition);
      from = entry.header.next_offset();
    }
  }
  // Without this, a transaction marker at the end of the log would count as lag for ever.
  if (acquisition.ranges.empty() && window_.start_offset() > stored_.start_offset()) {
    const ShareWindow next = window_;
    co_await commit(next);
  }
  if (acquisition.ranges.empty()) co_return acquisition;
  broker_.process().trace("share.acquired"_label, hash_text(member), acquisition.ranges.front().first_offset,
                          acquisition.ranges.back().last_offset);
  const FaultSite acquired = site("share.acquired"_point);
  co_await broker_.rules().at(broker_.process(), acquired);
  co_return acquisition;
}

Task<ErrorCode> SharePartition::acknowledge(const std::string& member, const ShareSettings& settings,
                                            const std::vector<Acknowledgement>& acknowledgements) {
  const Lane::Guard turn = co_await lane_.acquire();
  const std::string nobody;
  ErrorCode code = co_await prepare(settings, nobody);
  if (code != ErrorCode::kNone) co_return code;
  ShareWindow next = window_;
  code = next.acknowledge(acknowledgements, lock_for(member, settings), settings.delivery_count_limit);
  if (code == ErrorCode::kNone) code = co_await commit(next);
  if (code != ErrorCode::kNone) co_return code;
  const FaultSite acknowledged = site("share.acknowledged"_point);
  co_await broker_.rules().at(broker_.process(), acknowledged);
  co_return code;
}

// If this fails, the member's locks expire in their own time.
Task<void> SharePartition::release(const std::string& member, const ShareSettings& settings) {
  const Lane::Guard turn = co_await lane_.acquire();
  if (window_.next_expiry_ns() != kNever_ns) co_await prepare(settings, member);
}

}  // namespace wt::kafka
