#include "sim/faults/points.h"

#include <algorithm>
#include <array>

namespace wt {
namespace fault_point_detail {
namespace {

// What a point allows besides: nothing; at a step that can fail; at a call of a service; at a client's
// request.
constexpr FaultActions kNothing;
constexpr FaultActions kRefusal(FaultAction::refuse);
constexpr FaultActions kCall(FaultAction::refuse, FaultAction::lose_answer, FaultAction::lose_request);
constexpr FaultActions kRequest(FaultAction::answer, FaultAction::answer_after, FaultAction::drop_request,
                                FaultAction::drop_answer, FaultAction::close, FaultAction::close_after);
// The actions on the sender of a request: on its process, and on its session or transaction.
constexpr FaultActions kOnProcess(FaultAction::kill_client, FaultAction::kill_client_after,
                                  FaultAction::pause_client);
constexpr FaultActions kOnSender =
    kOnProcess | FaultActions(FaultAction::expire_member, FaultAction::abort_transaction);
// A point that only one log kind has names that kind.
constexpr NeededLog kShared = NeededLog::shared;
constexpr NeededLog kReplicated = NeededLog::replicated;
// So does a point that only a single controller or only a quorum has.
constexpr NeededControllers kSingle = NeededControllers::single;
constexpr NeededControllers kQuorum = NeededControllers::quorum;

constexpr auto kRows = std::to_array<FaultPoint>({
#define WT_FAULT_POINT(...) {__VA_ARGS__},
#include "sim/faults/points.inc"
#undef WT_FAULT_POINT
});

}  // namespace

template <std::uint64_t kNameHash>
const FaultPoint& row_in_points_inc() noexcept {
  constexpr auto kIndex = std::ranges::find(kRows, kNameHash, &FaultPoint::hash) - kRows.begin();
  return std::get<kIndex>(kRows);
}

#define WT_FAULT_POINT(name, ...) template const FaultPoint& row_in_points_inc<hash_text(name)>() noexcept;
#include "sim/faults/points.inc"
#undef WT_FAULT_POINT

}  // namespace fault_point_detail

constinit const std::span<const FaultPoint> kFaultPoints = fault_point_detail::kRows;

const FaultPoint* find_fault_point(std::string_view name) noexcept {
  const auto found = std::ranges::find(kFaultPoints, name, &FaultPoint::name);
  return found == kFaultPoints.end() ? nullptr : &*found;
}

}  // namespace wt
