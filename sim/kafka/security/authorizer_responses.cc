// What a client may see in the responses of read-only APIs. Their handlers know nothing of ACLs.
#include <algorithm>
#include <limits>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/broker/broker.h"
#include "sim/kafka/groups/streams/topology.h"
#include "sim/kafka/security/authorizer.h"
#include "sim/kafka/security/token_roles.h"
#include "sim/kafka/wire/messages/cluster.h"
#include "sim/kafka/wire/messages/configs.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "sim/kafka/wire/messages/group_admin.h"
#include "sim/kafka/wire/messages/metadata.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/share_groups.h"
#include "sim/kafka/wire/messages/share_offsets.h"
#include "sim/kafka/wire/messages/streams_groups.h"
#include "sim/kafka/wire/messages/topics.h"
#include "sim/kafka/wire/messages/transaction_admin.h"

namespace wt::kafka {
namespace {

using Op = AclOperation;
using Type = AclResourceType;

constexpr ErrorCode kDenied = ErrorCode::kTopicAuthorizationFailed;
constexpr std::int32_t kNotRequested = std::numeric_limits<std::int32_t>::min();

class Filter {
 public:
  Filter(const Authorizer& authorizer, const RequestContext& context)
      : authorizer_(authorizer), context_(context) {}

  template <class... Responses>
  void apply_to_any_of(AnyMessage& message) const {
    const auto apply_if = [this](auto* response) {
      if (response != nullptr) this->apply(*response);
    };
    (apply_if(message.get<Responses>()), ...);
  }

 private:
  bool hides(Type type, std::string_view name) const { return !authorizer_.allows(Op::describe, type, name); }
  bool denies(Type type, std::string_view name) const { return !authorizer_.check(Op::describe, type, name); }

  void set_operations(std::int32_t& bits, Type type, std::string_view name) const {
    if (bits != kNotRequested) bits = authorizer_.operations(type, name);
  }
  void set_cluster_operations(std::int32_t& bits) const {
    set_operations(bits, Type::cluster, controller::kClusterResourceName);
    if (bits != kNotRequested && !authorizer_.allows_on_cluster(Op::describe)) bits = 0;
  }

  template <class Topic>
  void filter_topics(std::vector<Topic>& topics) const {
    if (asks_for_all_topics(context_))
      std::erase_if(topics,
                    [this](const Topic& topic) { return hides(Type::topic, topic.name.value_or("")); });
    for (Topic& topic : topics)
      set_operations(topic.topic_authorized_operations, Type::topic, topic.name.value_or(""));
  }
  void apply(MetadataResponse& response) const {
    filter_topics(response.topics);
    set_cluster_operations(response.cluster_authorized_operations);
  }
  void apply(DescribeTopicPartitionsResponse& response) const {
    filter_topics(response.topics);
    for (auto& topic : response.topics) {
      if (!denies(Type::topic, topic.name.value_or(""))) continue;
      topic = {ErrorCode::kTopicAuthorizationFailed, topic.name, Uuid(), false, {}, kNotRequested};
    }
  }
  void apply(DescribeClusterResponse& response) const {
    set_cluster_operations(response.cluster_authorized_operations);
  }

  void apply(CreateTopicsResponse& response) const {
    for (auto& topic : response.topics) {
      if (topic.error_code != ErrorCode::kNone ||
          authorizer_.allows(Op::describe_configs, Type::topic, topic.name))
        continue;
      topic.topic_config_error_code = ErrorCode::kTopicAuthorizationFailed;
      topic.num_partitions = -1;
      topic.replication_factor = -1;
      topic.configs.emplace();
    }
  }
  // A client that has given a topic's id learns its name only if it may describe the topic.
  void apply(DeleteTopicsResponse& response) const {
    for (auto& result : response.responses) {
      if (result.error_code != ErrorCode::kTopicAuthorizationFailed || result.name) continue;
      const std::string name = context_.broker.topic_name(result.topic_id);
      if (!hides(Type::topic, name)) result.name = name;
    }
  }
  void apply(DescribeConfigsResponse& response) const {
    for (auto& result : response.results) {
      const ErrorCode code =
          config_denial(authorizer_, Op::describe_configs, result.resource_type, result.resource_name);
      if (code == ErrorCode::kNone) continue;
      result.error_code = code;
      result.error_message = denial_message(code);
      result.configs.clear();
    }
  }

  template <class Topic>
  std::string name_of(const Topic& topic) const {
    if constexpr (requires { topic.topic_id; }) {
      if (topic.name.empty()) return context_.broker.topic_name(topic.topic_id);
    }
    return topic.name;
  }
  // A topic that the client has not named is left out, and one that it has named gets an error.
  template <class Topic>
  void filter_offsets(std::vector<Topic>& topics, bool named) const {
    if (!named)
      std::erase_if(topics, [this](const Topic& topic) { return hides(Type::topic, name_of(topic)); });
    for (Topic& topic : topics) {
      const std::string name = name_of(topic);
      if (name.empty() || !denies(Type::topic, name)) continue;
      for (auto& partition : topic.partitions)
        partition = {partition.partition_index, -1, -1, std::string(), ErrorCode::kTopicAuthorizationFailed};
    }
  }
  void apply(OffsetFetchResponse& response) const {
    const auto& request = context_.body<OffsetFetchRequest>();
    filter_offsets(response.topics, request.topics.has_value());
    for (auto& group : response.groups) {
      if (denies(Type::group, group.group_id)) {
        group.error_code = ErrorCode::kGroupAuthorizationFailed;
        group.topics.clear();
      }
      const bool wants_all = std::ranges::any_of(request.groups, [&group](const auto& asked) {
        return asked.group_id == group.group_id && !asked.topics;
      });
      filter_offsets(group.topics, !wants_all);
    }
  }

  template <class Group>
  static void refuse_group(Group& group, ErrorCode code) {
    Group refused;
    refused.group_id = std::move(group.group_id);
    refused.error_code = code;
    group = std::move(refused);
  }
  template <class Group>
  static void refuse_for_topics(Group& group) {
    refuse_group(group, ErrorCode::kTopicAuthorizationFailed);
    group.error_message =
        std::is_same_v<Group, StreamsGroupDescribeResponse::DescribedGroup>
            ? "The described group uses topics that the client is not authorized to describe."
            : "The group has described topic(s) that the client is not authorized to describe.";
  }
  template <class Group>
  void filter_groups(std::vector<Group>& groups) const {
    for (Group& group : groups) {
      if (denies(Type::group, group.group_id)) refuse_group(group, ErrorCode::kGroupAuthorizationFailed);
      set_operations(group.authorized_operations, Type::group, group.group_id);
    }
  }
  void apply(DescribeGroupsResponse& response) const { filter_groups(response.groups); }
  template <class Assignment>
  bool has_denied_topic(const Assignment& assignment) const {
    return std::ranges::any_of(assignment.topic_partitions,
                               [this](const auto& topic) { return denies(Type::topic, topic.topic_name); });
  }
  void apply(ShareGroupDescribeResponse& response) const {
    filter_groups(response.groups);
    const auto is_denied = [this](const auto& member) { return has_denied_topic(member.assignment); };
    for (auto& group : response.groups) {
      if (std::ranges::any_of(group.members, is_denied)) refuse_for_topics(group);
    }
  }
  void apply(StreamsGroupDescribeResponse& response) const {
    filter_groups(response.groups);
    const auto is_denied = [this](const auto& subtopology) {
      return std::ranges::any_of(topics_named_by(subtopology),
                                 [this](const std::string& topic) { return denies(Type::topic, topic); });
    };
    for (auto& group : response.groups) {
      if (group.topology && std::ranges::any_of(*group.topology->subtopologies, is_denied))
        refuse_for_topics(group);
    }
  }
  void apply(ConsumerGroupDescribeResponse& response) const {
    filter_groups(response.groups);
    const auto is_denied = [this](const auto& member) {
      return has_denied_topic(member.assignment) || has_denied_topic(member.target_assignment);
    };
    for (auto& group : response.groups) {
      if (std::ranges::any_of(group.members, is_denied)) refuse_for_topics(group);
    }
  }
  void apply(DescribeShareGroupOffsetsResponse& response) const {
    const auto& asked = context_.body<DescribeShareGroupOffsetsRequest>().groups;
    for (std::size_t i = 0; i < response.groups.size(); ++i) {
      auto& group = response.groups[i];
      if (denies(Type::group, group.group_id)) refuse_group(group, ErrorCode::kGroupAuthorizationFailed);
      if (!asked.at(i).topics)
        std::erase_if(group.topics,
                      [this](const auto& topic) { return hides(Type::topic, topic.topic_name); });
      for (auto& topic : group.topics) {
        if (!denies(Type::topic, topic.topic_name)) continue;
        topic.topic_id = Uuid();
        for (auto& partition : topic.partitions)
          partition = {partition.partition_index, -1, 0, -1, kDenied, denial_message(kDenied)};
      }
    }
  }
  void apply(ListGroupsResponse& response) const {
    if (authorizer_.allows_on_cluster(Op::describe)) return;
    std::erase_if(response.groups, [this](const auto& group) { return hides(Type::group, group.group_id); });
  }

  void apply(DescribeTransactionsResponse& response) const {
    for (auto& state : response.transaction_states) {
      if (denies(Type::transactional_id, state.transactional_id))
        state = {ErrorCode::kTransactionalIdAuthorizationFailed, state.transactional_id, "", 0, 0, 0, 0, {}};
      std::erase_if(state.topics, [this](const auto& topic) { return hides(Type::topic, topic.topic); });
    }
  }
  void apply(ListTransactionsResponse& response) const {
    std::erase_if(response.transaction_states, [this](const auto& state) {
      return hides(Type::transactional_id, state.transactional_id);
    });
  }

  const Authorizer& authorizer_;
  const RequestContext& context_;
};

}  // namespace

void filter_response(const Authorizer& authorizer, const RequestContext& context, AnyMessage& response) {
  Filter(authorizer, context)
      .apply_to_any_of<MetadataResponse, DescribeTopicPartitionsResponse, DescribeClusterResponse,
                       CreateTopicsResponse, DeleteTopicsResponse, DescribeConfigsResponse,
                       OffsetFetchResponse, DescribeGroupsResponse, ShareGroupDescribeResponse,
                       StreamsGroupDescribeResponse, ConsumerGroupDescribeResponse, ListGroupsResponse,
                       DescribeTransactionsResponse, ListTransactionsResponse,
                       DescribeShareGroupOffsetsResponse>(response);
}

}  // namespace wt::kafka
