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

using Needs = EnumSet<FaultNeed>;
constexpr Needs kAlways;
constexpr Needs kShared(FaultNeed::shared_log);
constexpr Needs kReplicated(FaultNeed::replicated_log);
constexpr Needs kSingle(FaultNeed::single_controller);
constexpr Needs kQuorum(FaultNeed::quorum);
constexpr Needs kFollowers(FaultNeed::followers);
constexpr Needs kBookies(FaultNeed::bookies);
constexpr Needs kPulsar(FaultNeed::pulsar);
constexpr Needs kRegistry(FaultNeed::registry);
constexpr Needs kSasl(FaultNeed::sasl);
constexpr Needs kShareGroups(FaultNeed::share_groups);

using Filters = EnumSet<FaultFilter>;
constexpr Filters kNoFilter;
constexpr Filters kByBroker(FaultFilter::broker);
constexpr Filters kByTopic(FaultFilter::topic);
constexpr Filters kByClient(FaultFilter::client_id);
constexpr Filters kByGroup(FaultFilter::group);
constexpr Filters kByTransaction(FaultFilter::transactional_id);
constexpr Filters kByApi(FaultFilter::api);
constexpr Filters kByConnection(FaultFilter::connection);
constexpr Filters kByPlace = kByBroker | kByTopic | Filters(FaultFilter::partition);
constexpr Filters kByRequest = kByClient | kByGroup | kByTransaction | kByApi | kByConnection;

constexpr auto kRows = std::to_array<FaultPoint>({
#define WT_FAULT_POINT(name, component, protocol, request, phase, ...)                                       \
  {name,       FaultComponent::component, FaultProtocol::protocol, FaultRequest::request, FaultPhase::phase, \
   __VA_ARGS__},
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

bool holds_at(std::string_view pattern, const std::function<bool(const FaultPoint&)>& property) {
  if (const FaultPoint* const point = find_fault_point(pattern)) return property(*point);
  const std::string_view words = pattern.substr(0, pattern.rfind('.') + 1);
  bool names_any = false;
  for (const FaultPoint& point : kFaultPoints) {
    if (!point.name.starts_with(words)) continue;
    if (!property(point)) return false;
    names_any = true;
  }
  return names_any || holds_at(words.substr(0, words.size() - 1), property);
}

bool point_speaks(std::string_view pattern, FaultProtocol protocol) {
  return holds_at(pattern, [protocol](const FaultPoint& point) { return point.protocol == protocol; });
}

bool point_serves(std::string_view pattern, FaultProtocol protocol, FaultRequest request) {
  return holds_at(pattern, [=](const FaultPoint& point) {
    return point.protocol == protocol && point.request == request;
  });
}

bool point_needs(std::string_view pattern, FaultNeed need) {
  return holds_at(pattern, [need](const FaultPoint& point) { return point.needs.has(need); });
}

bool point_lies_in(std::string_view pattern, FaultComponent component) {
  return holds_at(pattern, [component](const FaultPoint& point) { return point.component == component; });
}

}  // namespace wt
