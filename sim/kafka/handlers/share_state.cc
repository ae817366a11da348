// The APIs of the share coordinator: InitializeShareGroupState (83), ReadShareGroupState (84),
// WriteShareGroupState (85), DeleteShareGroupState (86) and ReadShareGroupStateSummary (87).
#include "sim/kafka/wire/messages/share_state.h"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/share/leader.h"

namespace wt::kafka {
namespace {

using Kind = ShareStateCall::Kind;

// The five APIs have the same shape, and differ in which fields of a state they carry.
template <class From, class To>
void copy_state(const From& from, To& to) {
  if constexpr (requires { to.state_epoch = from.state_epoch; }) to.state_epoch = from.state_epoch;
  if constexpr (requires { to.leader_epoch = from.leader_epoch; }) to.leader_epoch = from.leader_epoch;
  if constexpr (requires { to.start_offset = from.start_offset; }) to.start_offset = from.start_offset;
  if constexpr (requires { to.delivery_complete_count = from.delivery_complete_count; })
    to.delivery_complete_count = from.delivery_complete_count;
  if constexpr (requires { to.state_batches.size() + from.state_batches.size(); }) {
    for (const auto& batch : from.state_batches)
      to.state_batches.push_back(
          {batch.first_offset, batch.last_offset, batch.delivery_state, batch.delivery_count});
  }
}

// Kafka checks that the partition exists last, so a harmless call first finds out about the other errors.
Task<ShareStateCall::Response> run_call(RequestContext& context, const ShareStateCall& call) {
  const bool exists = context.broker.image().partition(call.key.topic_id, call.key.partition) != nullptr;
  const ShareStateCall probe{Kind::summarize, call.key, {}};
  const ShareStateCall& sent = exists ? call : probe;
  ShareStateCall::Response response = co_await context.service.shares().coordinator().answer(sent);
  if (exists || response.code != ErrorCode::kNone) co_return response;
  if (call.key.partition < 0) {
    response.code = ErrorCode::kInvalidRequest;
    response.message = "The partition id cannot be a negative number.";
  } else if (call.kind == Kind::read || call.kind == Kind::write) {
    response = plan_state_call(call, nullptr, 0).response;
  } else {
    response.code = ErrorCode::kUnknownTopicOrPartition;
  }
  co_return response;
}

template <class Body, class Response>
Task<Reply> handle_state_request(RequestContext& context, Kind kind) {
  const auto& request = context.body<Body>();
  Response response;
  const bool lacks_partitions =
      std::ranges::any_of(request.topics, [](const auto& topic) { return topic.partitions.empty(); });
  if (request.group_id.empty() || lacks_partitions) co_return answer_with(std::move(response));
  for (const auto& topic : request.topics) {
    response.results.emplace_back().topic_id = topic.topic_id;
    for (const auto& partition : topic.partitions) {
      ShareStateCall call{kind, {request.group_id, topic.topic_id, partition.partition}, {}};
      copy_state(partition, call.state);
      const ShareStateCall::Response done = co_await run_call(context, call);
      auto& result = response.results.back().partitions.emplace_back();
      result.partition = partition.partition;
      result.error_code = done.code;
      if (done.code == ErrorCode::kNone) {
        copy_state(done.state, result);
      } else {
        result.error_message = std::string(done.message.empty() ? general_message(done.code) : done.message);
      }
    }
  }
  co_return answer_with(std::move(response));
}

}  // namespace

Task<Reply> handle_initialize_share_group_state(RequestContext& context) {
  return handle_state_request<InitializeShareGroupStateRequest, InitializeShareGroupStateResponse>(
      context, Kind::initialize);
}

Task<Reply> handle_read_share_group_state(RequestContext& context) {
  return handle_state_request<ReadShareGroupStateRequest, ReadShareGroupStateResponse>(context, Kind::read);
}

Task<Reply> handle_write_share_group_state(RequestContext& context) {
  return handle_state_request<WriteShareGroupStateRequest, WriteShareGroupStateResponse>(context,
                                                                                         Kind::write);
}

Task<Reply> handle_delete_share_group_state(RequestContext& context) {
  return handle_state_request<DeleteShareGroupStateRequest, DeleteShareGroupStateResponse>(context,
                                                                                           Kind::remove);
}

Task<Reply> handle_read_share_group_state_summary(RequestContext& context) {
  return handle_state_request<ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryResponse>(
      context, Kind::summarize);
}

}  // namespace wt::kafka
