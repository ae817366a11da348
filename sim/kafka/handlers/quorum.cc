// DescribeQuorum (55), AddRaftVoter (80), RemoveRaftVoter (81).
//
// The controllers are the voters, and the brokers are observers. No voter can be added or removed.
#include "sim/kafka/wire/messages/quorum.h"
#include <algorithm>

#include "sim/broker/broker.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/server/controller_service.h"
#include "sim/kernel/hash.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

constexpr std::string_view kMetadataTopic = "__cluster_metadata";
constexpr DurationNs kQuorumTimeout_ns = 5 * kSecond_ns;

using QuorumPartition = DescribeQuorumResponse::PartitionData;

bool asks_for_metadata(const DescribeQuorumRequest& request) {
  return request.topics.size() == 1 && request.topics.front().topic_name == kMetadataTopic &&
         request.topics.front().partitions.size() == 1 &&
         request.topics.front().partitions.front().partition_index == 0;
}

// Whatever else is asked for, this is no log of the quorum.
DescribeQuorumResponse refuse(const DescribeQuorumRequest& request) {
  DescribeQuorumResponse response;
  for (const auto& topic : request.topics) {
    auto& answers = response.topics.emplace_back();
    answers.topic_name = topic.topic_name;
    for (const auto& partition : topic.partitions) {
      QuorumPartition& answer = answers.partitions.emplace_back();
      answer.partition_index = partition.partition_index;
      answer.error_code = ErrorCode::kUnknownTopicOrPartition;
      answer.error_message = std::string(general_message(ErrorCode::kUnknownTopicOrPartition));
    }
  }
  return response;
}

// The id of a node's metadata directory never changes, so it needs no state.
Uuid directory_of(const RequestContext& context, std::int32_t node) {
  const std::uint64_t high = fold64(hash_text(context.broker.cluster_id()), static_cast<std::uint64_t>(node));
  // A text that begins with '-' would look like an option to Kafka's tools.
  return Uuid::from_halves(high >> 1, fold64(high, hash_text("directory")));
}

template <class States>
void describe(const RequestContext& context, const std::vector<controller::DescribeQuorum::Replica>& replicas,
              States& states) {
  for (const controller::DescribeQuorum::Replica& replica : replicas) {
    auto& state = states.emplace_back();
    state.replica_id = replica.id;
    state.replica_directory_id = directory_of(context, replica.id);
    state.log_end_offset = replica.log_end_offset;
    state.last_fetch_timestamp = replica.last_fetch_ns < 0 ? -1 : to_ms(replica.last_fetch_ns);
    state.last_caught_up_timestamp = replica.last_caught_up_ns < 0 ? -1 : to_ms(replica.last_caught_up_ns);
  }
}

void describe(const RequestContext& context, const controller::DescribeQuorum::Response& quorum,
              QuorumPartition& answer) {
  answer.leader_id = quorum.leader;
  answer.leader_epoch = static_cast<std::int32_t>(quorum.controller_epoch);
  answer.high_watermark = quorum.end_offset;
  describe(context, quorum.voters, answer.current_voters);
  describe(context, quorum.observers, answer.observers);
}

std::string replica_key(std::int32_t id, const Uuid& directory) {
  return "ReplicaKey(id=" + std::to_string(id) + ", directoryId=" + directory.text() + ")";
}

bool is_voter(RequestContext& context, std::int32_t id) {
  return id >= controller::kFirstControllerId &&
         id - controller::kFirstControllerId < context.broker.follower().controller_count();
}

std::string voters(RequestContext& context) {
  std::string text;
  for (std::int32_t id = controller::kFirstControllerId; is_voter(context, id); ++id)
    text += (text.empty() ? "" : ", ") + replica_key(id, directory_of(context, id));
  return "[" + text + "]";
}

std::string wrong_cluster(const std::string& given, const std::string& own) {
  return "The given id \"" + given + "\" doesn't match the cluster id \"" + own + "\"";
}

template <class Response>
Response quorum_error(ErrorCode code, const std::string& message) {
  Response response;
  response.error_code = code;
  response.error_message = message;
  return response;
}

}  // namespace

Task<Reply> handle_describe_quorum(RequestContext& context) {
  const auto& request = context.body<DescribeQuorumRequest>();
  if (!asks_for_metadata(request)) co_return answer_with(refuse(request));
  const controller::DescribeQuorum wanted;
  auto quorum = co_await context.broker.follower().ask(wanted, kQuorumTimeout_ns);
  if (!quorum.ok()) co_return error_reply(context, ErrorCode::kRequestTimedOut);
  DescribeQuorumResponse response;
  auto& topic = response.topics.emplace_back();
  topic.topic_name = std::string(kMetadataTopic);
  describe(context, *quorum, topic.partitions.emplace_back());
  for (const VoterAddress& voter : voter_addresses(context.service.groups().options().static_configs))
    response.nodes.push_back({voter.id, {{std::string(kControllerListener), voter.host, voter.port}}});
  co_return answer_with(std::move(response));
}

// The checks in Kafka's order; then it is as for a controller that nobody can reach.
Task<Reply> handle_add_raft_voter(RequestContext& context) {
  const auto& request = context.body<AddRaftVoterRequest>();
  const auto refuse = [](ErrorCode code, const std::string& why) {
    return answer_with(quorum_error<AddRaftVoterResponse>(code, why));
  };
  const std::string& own_cluster = context.broker.cluster_id();
  if (request.cluster_id.value_or(own_cluster) != own_cluster)
    co_return refuse(ErrorCode::kInconsistentClusterId, wrong_cluster(*request.cluster_id, own_cluster));
  if (request.voter_id < 0)
    co_return refuse(ErrorCode::kInvalidRequest, "Add voter request didn't include a valid voter");
  const bool has_endpoint =
      std::any_of(request.listeners.begin(), request.listeners.end(),
                  [](const auto& listener) { return listener.name == kControllerListener; });
  if (!has_endpoint) {
    co_return refuse(
        ErrorCode::kInvalidRequest,
        "Add voter request didn't include the endpoint (Endpoints(endpoints={})) for the default "
        "listener ListenerName(CONTROLLER)");
  }
  if (is_voter(context, request.voter_id)) {
    co_return refuse(ErrorCode::kDuplicateVoter,
                     "The voter id for " + replica_key(request.voter_id, request.voter_directory_id) +
                         " is already part of the set of voters " + voters(context) + ".");
  }
  co_return refuse(
      ErrorCode::kRequestTimedOut,
      "Aborted add voter operation for since API_VERSIONS returned an error BROKER_NOT_AVAILABLE");
}

Task<Reply> handle_remove_raft_voter(RequestContext& context) {
  const auto& request = context.body<RemoveRaftVoterRequest>();
  const std::string& own_cluster = context.broker.cluster_id();
  if (request.cluster_id.value_or(own_cluster) != own_cluster) {
    co_return answer_with(quorum_error<RemoveRaftVoterResponse>(
        ErrorCode::kInconsistentClusterId, wrong_cluster(*request.cluster_id, own_cluster)));
  }
  if (is_voter(context, request.voter_id) &&
      request.voter_directory_id == directory_of(context, request.voter_id)) {
    co_return answer_with(quorum_error<RemoveRaftVoterResponse>(
        ErrorCode::kUnsupportedVersion, "Wavetank cannot remove a voter from its quorum."));
  }
  co_return answer_with(quorum_error<RemoveRaftVoterResponse>(
      ErrorCode::kVoterNotFound, "Cannot remove voter " +
                                     replica_key(request.voter_id, request.voter_directory_id) +
                                     " from the set of voters " + voters(context)));
}

}  // namespace wt::kafka
