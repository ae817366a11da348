// ShareGroupDescribe (77), StreamsGroupDescribe (89), DeleteShareGroupOffsets (92): there are no groups of
// these kinds, and a client that asks for one hears so from its coordinator.
#include "sim/broker/broker.h"
#include "sim/kafka/handlers/answer_room.h"
#include "sim/kafka/handlers/group_call.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/wire/messages/share_groups.h"
#include "sim/kafka/wire/messages/share_offsets.h"
#include "sim/kafka/wire/messages/streams_groups.h"

namespace wt::kafka {
namespace {

// How one of the kinds is told from the others.
struct GroupKind {
  const char* feature;   // that a cluster needs for it
  const char* sentence;  // about a group of another kind, behind its name
};
constexpr GroupKind kShare{"share.version", " is not a share group."};
constexpr GroupKind kStreams{"streams.version", " is not a streams group."};

bool has_feature(const RequestContext& context, const char* feature) {
  const auto& features = context.broker.image().features();
  const auto level = features.find(feature);
  return level != features.end() && level->second > 0;
}

// Into the code and message of `told`.
template <class Response, class Told>
Task<void> tell_absence(RequestContext& context, const std::string& id, const GroupKind& kind, Told& told) {
  bool is_there = false;
  const GroupCall call = group_call(context, id);
  const GroupOperation operation = [&](GroupShard& shard, Ticket ticket, Outcome& outcome) {
    is_there = shard.find(id) != nullptr;
    outcome.answer(ticket, Response());
  };
  const GroupAnswer answer = co_await context.service.groups().run(call, operation);
  told.error_code = answer.ok() ? ErrorCode::kGroupIdNotFound : answer.code;
  if (answer.ok()) told.error_message = "Group " + id + (is_there ? kind.sentence : " not found.");
}

template <class Request, class Response>
Task<Reply> describe_absent(RequestContext& context, const GroupKind& kind) {
  const auto& request = context.body<Request>();
  Response response;
  const bool enabled = has_feature(context, kind.feature);
  AnswerRoom room(context.version());
  for (const std::string& id : request.group_ids) {
    auto& group = response.groups.emplace_back();
    group.group_id = id;
    if (!enabled || id.empty() || !room.admits(id)) {
      group.error_code = !enabled     ? ErrorCode::kUnsupportedVersion
                         : id.empty() ? ErrorCode::kInvalidGroupId
                                      : ErrorCode::kInvalidRequest;
      continue;
    }
    co_await tell_absence<Response>(context, id, kind, group);
    room.told(group);
  }
  co_return answer_with(std::move(response));
}

}  // namespace

Task<Reply> handle_share_group_describe(RequestContext& context) {
  return describe_absent<ShareGroupDescribeRequest, ShareGroupDescribeResponse>(context, kShare);
}

Task<Reply> handle_streams_group_describe(RequestContext& context) {
  return describe_absent<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>(context, kStreams);
}

Task<Reply> handle_delete_share_group_offsets(RequestContext& context) {
  const auto& request = context.body<DeleteShareGroupOffsetsRequest>();
  if (!has_feature(context, kShare.feature)) co_return error_reply(context, ErrorCode::kUnsupportedVersion);
  if (request.group_id.empty()) co_return error_reply(context, ErrorCode::kInvalidGroupId);
  DeleteShareGroupOffsetsResponse response;
  if (!request.topics.empty())
    co_await tell_absence<DeleteShareGroupOffsetsResponse>(context, request.group_id, kShare, response);
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
