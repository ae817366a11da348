#include "sim/kafka/share/state_service.h"

#include <memory>
#include <string>
#include <utility>

#include "sim/faults/points.h"
#include "sim/kafka/share/group.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

constexpr int kAttempts = 5;
constexpr DurationNs kFirstBackoff_ns = 100 * kMillisecond_ns;
constexpr DurationNs kCallTimeout_ns = 5 * kSecond_ns;

bool lacks_coordinator(ErrorCode code) {
  return code == ErrorCode::kNotCoordinator || code == ErrorCode::kCoordinatorNotAvailable ||
         code == ErrorCode::kCoordinatorLoadInProgress;
}

ErrorCode apply_call(const ShareGroup* group, const ShareStateCall& call, ShareStateValue& state,
                     Outcome& outcome) {
  if (group == nullptr) return ErrorCode::kGroupIdNotFound;
  const auto stored = group->states().find({call.key.topic_id, call.key.partition});
  state = stored == group->states().end() ? group->new_state(-1) : stored->second;
  if (call.state.leader_epoch < state.leader_epoch) return ErrorCode::kFencedLeaderEpoch;
  if (call.kind == ShareStateCall::Kind::read) {
    if (std::exchange(state.leader_epoch, call.state.leader_epoch) == call.state.leader_epoch)
      return ErrorCode::kNone;
  } else {
    if (call.state.state_epoch != state.state_epoch) return ErrorCode::kFencedStateEpoch;
    // A repeated or overtaken write is contained in the stored state.
    if (call.state.sequence <= state.sequence) return ErrorCode::kNone;
    state = call.state;
  }
  outcome.records.push_back(group_record(call.key, state));
  return ErrorCode::kNone;
}

}  // namespace

ShareStateService::ShareStateService(broker::Broker& broker, broker::Peers& peers, GroupCoordinator& groups)
    : broker_(broker), peers_(peers), groups_(groups) {
  peers_.serve<ShareStateCall>(*this);
}

std::int32_t ShareStateService::responsible_broker(const ShareStateCall& call) const {
  if (call.kind == ShareStateCall::Kind::high_watermark)
    return broker_.leader_of(call.key.topic_id, call.key.partition).leader;
  const controller::TopicState* topic = broker_.image().topic(kOffsetsTopic);
  if (topic == nullptr) return -1;
  return topic->partition(group_partition(call.key.group_id, topic->partition_count()))->leader;
}

Task<ShareStateCall::Response> ShareStateService::ask(const ShareStateCall& call) {
  const std::string topic = broker_.topic_name(call.key.topic_id);
  FaultNames names;
  names.groups.push_back(call.key.group_id);
  broker::PeerCall about;
  about.point = &"share.state.call"_point;
  about.topic = topic;
  about.partition = call.key.partition;
  about.names = &names;
  about.timeout_ns = kCallTimeout_ns;
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    const DurationNs backoff_ns = kFirstBackoff_ns << attempt;
    if (attempt > 0) co_await broker_.process().sleep(backoff_ns, TimerKind::park);
    auto message = std::make_unique<Message<ShareStateCall>>(call);
    const std::int32_t to = responsible_broker(call);
    auto response = co_await peers_.ask(to, about, std::move(message));
    if (response.ok() && !lacks_coordinator(response->code)) co_return std::move(*response);
    if (call.kind == ShareStateCall::Kind::high_watermark) break;
  }
  ShareStateCall::Response failed;
  failed.code = ErrorCode::kCoordinatorNotAvailable;
  co_return failed;
}

Task<ShareStateCall::Response> ShareStateService::answer(const ShareStateCall& call) {
  ShareStateCall::Response response;
  if (call.kind == ShareStateCall::Kind::high_watermark) {
    const broker::Found found = broker_.find(call.key.topic_id, call.key.partition);
    if (found.partition != nullptr && found.partition->role() == broker::Role::leader)
      response.high_watermark = found.partition->high_watermark();
    co_return response;
  }
  GroupCall group_call;
  group_call.group = call.key.group_id;
  group_call.records_of = RecordsOf::caller;
  const GroupOperation operation = [&](GroupShard& shard, Ticket ticket, Outcome& outcome) {
    const ErrorCode code =
        apply_call(shard.find_as<ShareGroup>(call.key.group_id), call, response.state, outcome);
    if (code != ErrorCode::kNone) return shard.refuse(ticket, code);
    outcome.answer(ticket, ShareGroupValue());
  };
  const GroupAnswer result = co_await groups_.run(group_call, operation);
  response.code = result.code;
  co_return response;
}

}  // namespace wt::kafka
