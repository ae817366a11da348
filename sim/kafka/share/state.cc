#include "sim/kafka/share/state.h"

#include <algorithm>
#include <limits>
#include <map>
#include <set>

namespace wt::kafka {

// clang-format off
WT_MESSAGE(ShareStateKey, 0, 0, schema::kNeverFlexible, WT_FIELD(group_id), WT_FIELD(topic_id), WT_FIELD(partition));
WT_STRUCT(ShareState::Batch,
    WT_FIELD(first_offset),
    WT_FIELD(last_offset),
    WT_FIELD(delivery_state),
    WT_FIELD(delivery_count));
WT_MESSAGE(ShareState, 0, 0, 0,
    WT_FIELD(snapshot_epoch),
    WT_FIELD(state_epoch),
    WT_FIELD(leader_epoch),
    WT_FIELD(start_offset),
    WT_FIELD(create_timestamp),
    WT_FIELD(write_timestamp),
    WT_FIELD(state_batches),
    WT_FIELD(delivery_complete_count).tagged_as(0));
// clang-format on

namespace {

using Kind = ShareStateCall::Kind;

ShareStatePlan refused_plan(ErrorCode code, std::string_view message = {}) {
  return {{code, message, {}}, false};
}

ShareStatePlan outcome(ShareState state, bool changes) {
  return {{ErrorCode::kNone, {}, std::move(state)}, changes};
}

// Kafka does not check an epoch of -1.
bool is_fenced(std::int32_t given, std::int32_t stored) {
  return given != -1 && given < stored;
}

ShareStatePlan plan_initialization(const ShareStateCall& call, const ShareState* stored,
                                   std::int32_t unused_epoch) {
  if (stored != nullptr && call.kind == Kind::create) return outcome(*stored, false);
  if (stored != nullptr && call.kind == Kind::initialize &&
      is_fenced(call.state.state_epoch, stored->state_epoch))
    return refused_plan(ErrorCode::kFencedStateEpoch);
  ShareState state;
  state.state_epoch = call.kind == Kind::initialize ? call.state.state_epoch : unused_epoch;
  state.leader_epoch = 0;
  state.start_offset = call.state.start_offset;
  state.delivery_complete_count = state.start_offset < 0 ? -1 : 0;
  return outcome(std::move(state), true);
}

ShareStatePlan plan_write(const ShareStateCall& call, ShareState state) {
  const ShareState& given = call.state;
  if (call.kind == Kind::replace) {
    if (given.state_epoch != state.state_epoch) return refused_plan(ErrorCode::kFencedStateEpoch);
    // A repeated or overtaken write is contained in the stored state.
    if (given.snapshot_epoch <= state.snapshot_epoch) return outcome(std::move(state), false);
    return outcome(given, true);
  }
  if (is_fenced(given.state_epoch, state.state_epoch)) return refused_plan(ErrorCode::kFencedStateEpoch);
  const bool keeps_count = given.delivery_complete_count == -1 && given.start_offset == state.start_offset;
  if (!keeps_count) state.delivery_complete_count = given.delivery_complete_count;
  if (given.start_offset != -1) state.start_offset = given.start_offset;
  state.state_batches.insert(state.state_batches.end(), given.state_batches.begin(),
                             given.state_batches.end());
  state.state_batches = merge_batches(state.state_batches, state.start_offset);
  return outcome(std::move(state), true);
}

}  // namespace

ShareStatePlan plan_state_call(const ShareStateCall& call, const ShareState* stored,
                               std::int32_t unused_epoch) {
  if (call.kind == Kind::create || call.kind == Kind::reset || call.kind == Kind::initialize)
    return plan_initialization(call, stored, unused_epoch);
  if (call.kind == Kind::remove) return outcome({}, stored != nullptr);
  if (call.kind == Kind::summarize) {
    ShareState none;
    none.leader_epoch = 0;
    return outcome(stored != nullptr ? *stored : none, false);
  }
  if (stored == nullptr) {
    return refused_plan(ErrorCode::kInvalidRequest,
                        call.kind == Kind::read
                            ? "Read operation on uninitialized share partition not allowed."
                            : "Write operation on uninitialized share partition not allowed.");
  }
  if (is_fenced(call.state.leader_epoch, stored->leader_epoch))
    return refused_plan(ErrorCode::kFencedLeaderEpoch);
  if (call.kind != Kind::read) return plan_write(call, *stored);
  ShareState state = *stored;
  state.leader_epoch = std::max(state.leader_epoch, call.state.leader_epoch);
  const bool fences = state.leader_epoch != stored->leader_epoch;
  return outcome(std::move(state), fences);
}

std::vector<ShareState::Batch> merge_batches(const std::vector<ShareState::Batch>& batches,
                                             std::int64_t start_offset) {
  using Rank = std::pair<std::int16_t, std::int8_t>;
  struct Boundary {
    std::vector<Rank> opened;
    std::vector<Rank> closed;
  };
  std::map<std::int64_t, Boundary> boundaries;
  for (const ShareState::Batch& batch : batches) {
    const std::int64_t first = std::max({std::int64_t{0}, start_offset, batch.first_offset});
    const std::int64_t last = std::min(batch.last_offset, std::numeric_limits<std::int64_t>::max() - 1);
    if (last < first) continue;
    boundaries[first].opened.emplace_back(batch.delivery_count, batch.delivery_state);
    boundaries[last + 1].closed.emplace_back(batch.delivery_count, batch.delivery_state);
  }
  std::vector<ShareState::Batch> merged;
  std::multiset<Rank> open;
  std::int64_t from = 0;
  for (const auto& [offset, boundary] : boundaries) {
    if (!open.empty()) {
      const Rank best = *open.rbegin();
      const bool continues = !merged.empty() && merged.back().last_offset + 1 == from &&
                             Rank(merged.back().delivery_count, merged.back().delivery_state) == best;
      if (!continues) merged.push_back({from, from, best.second, best.first});
      merged.back().last_offset = offset - 1;
    }
    for (const Rank& rank : boundary.closed) open.erase(open.find(rank));
    open.insert(boundary.opened.begin(), boundary.opened.end());
    from = offset;
  }
  return merged;
}

std::int64_t share_lag(const ShareState& state, std::int64_t high_watermark) {
  if (state.start_offset >= high_watermark) return 0;
  return std::max<std::int64_t>(0, high_watermark - std::max<std::int64_t>(0, state.start_offset) -
                                       std::max(0, state.delivery_complete_count));
}

}  // namespace wt::kafka
