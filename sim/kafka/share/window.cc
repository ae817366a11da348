#include "sim/kafka/share/window.h"

#include <algorithm>
#include <iterator>

#include "sim/kernel/finding.h"

namespace wt::kafka {
namespace {

// A stored state that claims more than this was not written by a leader.
constexpr std::size_t kMaxUnfinished = 1'000'000;

void extend(std::vector<ShareWindow::Range>& ranges, std::int64_t offset, std::int16_t delivery_count) {
  if (!ranges.empty() && ranges.back().last_offset + 1 == offset &&
      ranges.back().delivery_count == delivery_count) {
    ranges.back().last_offset = offset;
  } else {
    ranges.push_back({offset, offset, delivery_count});
  }
}

}  // namespace

bool are_well_formed(const std::vector<Acknowledgement>& acknowledgements, bool may_renew) {
  const auto last_type =
      static_cast<std::int8_t>(may_renew ? AcknowledgeType::renew : AcknowledgeType::reject);
  std::int64_t previous = -1;
  for (const Acknowledgement& batch : acknowledgements) {
    if (batch.first_offset <= previous || batch.last_offset < batch.first_offset || batch.types.empty())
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

ShareWindow::ShareWindow(const ShareStateValue& state) : end_(state.end_offset) {
  for (const Range& range : state.unfinished) {
    std::int64_t offset = std::max<std::int64_t>(0, range.first_offset);
    for (std::size_t taken = 0;
         offset <= range.last_offset && offset < end_ && taken + records_.size() < kMaxUnfinished; ++taken)
      records_[offset++].delivery_count = range.delivery_count;
  }
}

void ShareWindow::store(ShareStateValue& state) const {
  state.end_offset = end_;
  state.unfinished.clear();
  for (const auto& [offset, record] : records_)
    extend(state.unfinished, offset,
           static_cast<std::int16_t>(record.delivery_count - (record.lock.member.empty() ? 0 : 1)));
}

std::int64_t ShareWindow::next_available(std::int64_t from) const {
  for (auto at = records_.lower_bound(from); at != records_.end(); ++at) {
    if (at->second.lock.member.empty()) return at->first;
  }
  return std::max(from, end_);
}

TimeNs ShareWindow::next_expiry_ns() const {
  TimeNs first_ns = kNever_ns;
  for (const auto& [offset, record] : records_) {
    if (!record.lock.member.empty()) first_ns = std::min(first_ns, record.lock.until_ns);
  }
  return first_ns;
}

std::int64_t ShareWindow::acquire(std::int64_t first, std::int64_t last, std::int64_t most, const Lock& lock,
                                  std::vector<Range>& acquired) {
  WT_INVARIANT(first <= end_ && !lock.member.empty(), "share.acquire",
               "records would be passed over without a delivery");
  std::int64_t count = 0;
  for (std::int64_t offset = next_available(first); offset <= last && count < most;
       offset = next_available(offset + 1)) {
    Record& record = records_[offset];
    record.lock = lock;
    ++record.delivery_count;
    end_ = std::max(end_, offset + 1);
    extend(acquired, offset, record.delivery_count);
    ++count;
  }
  return count;
}

void ShareWindow::skip(std::int64_t first, std::int64_t last) {
  for (auto at = records_.lower_bound(first); at != records_.end() && at->first <= last;)
    at = at->second.lock.member.empty() ? records_.erase(at) : std::next(at);
  end_ = std::max(end_, last + 1);
}

ShareWindow::Records::iterator ShareWindow::unlock(Records::iterator record, std::int32_t delivery_limit) {
  if (record->second.delivery_count >= delivery_limit) return records_.erase(record);
  record->second.lock = {};
  return std::next(record);
}

ErrorCode ShareWindow::acknowledge(const std::vector<Acknowledgement>& acknowledgements, const Lock& lock,
                                   std::int32_t delivery_limit) {
  // Kafka ignores acknowledgements below the start offset.
  const std::int64_t start = start_offset();
  for (const Acknowledgement& batch : acknowledgements) {
    if (batch.last_offset >= end_)
      return records_.empty() ? ErrorCode::kInvalidRecordState : ErrorCode::kInvalidRequest;
    for (std::int64_t offset = std::max(start, batch.first_offset); offset <= batch.last_offset; ++offset) {
      const auto record = records_.find(offset);
      if (record == records_.end() || record->second.lock.member != lock.member)
        return ErrorCode::kInvalidRecordState;
      const auto index = static_cast<std::size_t>(batch.types.size() == 1 ? 0 : offset - batch.first_offset);
      const auto type = static_cast<AcknowledgeType>(batch.types[index]);
      if (type == AcknowledgeType::renew) {
        record->second.lock = lock;
      } else if (type == AcknowledgeType::release) {
        unlock(record, delivery_limit);
      } else {
        records_.erase(record);
      }
    }
  }
  return ErrorCode::kNone;
}

bool ShareWindow::release(TimeNs now_ns, std::string_view member, std::int32_t delivery_limit) {
  bool released = false;
  for (auto at = records_.begin(); at != records_.end();) {
    const Lock& lock = at->second.lock;
    const bool ends = !lock.member.empty() && (lock.until_ns <= now_ns || lock.member == member);
    released = released || ends;
    at = ends ? unlock(at, delivery_limit) : std::next(at);
  }
  return released;
}

}  // namespace wt::kafka
