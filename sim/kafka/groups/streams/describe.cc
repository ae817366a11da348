// StreamsGroup: what administrators, other members and the group view see of it.
#include <algorithm>
#include <utility>

#include "sim/kafka/groups/streams/group.h"

namespace wt::kafka {
namespace {

using DescribedStreams = StreamsGroupDescribeParts;

std::vector<DescribedStreams::KeyValue> describe_pairs(
    const std::vector<StreamsGroupHeartbeatParts::KeyValue>& pairs) {
  std::vector<DescribedStreams::KeyValue> described;
  described.reserve(pairs.size());
  for (const auto& pair : pairs) described.push_back({pair.key, pair.value});
  return described;
}

// The partition counts that the coordinator has worked out are shown once the topics exist.
std::vector<DescribedStreams::TopicInfo> describe_topics(const std::vector<StreamsInternalTopic>& topics,
                                                         const ConfiguredTopology* ready) {
  std::vector<DescribedStreams::TopicInfo> described;
  described.reserve(topics.size());
  for (const StreamsInternalTopic& topic : topics) {
    const bool is_decided = ready != nullptr && topic.partitions == 0;
    described.push_back({topic.name, is_decided ? ready->partitions.at(topic.name) : topic.partitions,
                         topic.replication_factor, describe_pairs(topic.topic_configs)});
  }
  std::ranges::stable_sort(described, {}, &DescribedStreams::TopicInfo::name);
  return described;
}

DescribedStreams::Topology describe_topology(const StreamsTopology& topology,
                                             const ConfiguredTopology* ready) {
  std::vector<DescribedStreams::Subtopology> subtopologies;
  for (const StreamsSubtopology& subtopology : topology.subtopologies) {
    subtopologies.push_back({subtopology.subtopology_id, subtopology.source_topics,
                             subtopology.repartition_sink_topics,
                             describe_topics(subtopology.state_changelog_topics, ready),
                             describe_topics(subtopology.repartition_source_topics, ready)});
    std::ranges::stable_sort(subtopologies.back().source_topics);
    std::ranges::stable_sort(subtopologies.back().repartition_sink_topics);
  }
  return {topology.epoch, std::move(subtopologies)};
}

DescribedStreams::Assignment describe_tasks(const StreamsTasks& tasks) {
  return {list_tasks<DescribedStreams::TaskIds>(tasks.active),
          list_tasks<DescribedStreams::TaskIds>(tasks.standby),
          {}};
}

std::vector<std::string> names_of(const StreamsTaskSet& tasks) {
  std::vector<std::string> names;
  names.reserve(tasks.size());
  for (const StreamsTask& task : tasks)
    names.push_back(task.subtopology + "_" + std::to_string(task.partition));
  return names;
}

}  // namespace

std::string_view StreamsGroup::state_name() const {
  if (members_.empty()) return "Empty";
  if (!topology_ || topology_->epoch != metadata_.validated_topology_epoch) return "NotReady";
  if (metadata_.epoch > assignment_.assignment_epoch) return "Assigning";
  const bool reconciled = std::ranges::all_of(members_, [this](const auto& member) {
    return member.second.current.reconciled_to(assignment_.assignment_epoch);
  });
  return reconciled ? "Stable" : "Reconciling";
}

std::vector<StreamsGroupHeartbeatResponse::TopicPartition> StreamsGroup::partitions_of(
    const StreamsTopology& topology, const StreamsTaskSet& tasks) const {
  std::vector<StreamsGroupHeartbeatResponse::TopicPartition> topics;
  for (const auto& ids : list_tasks<DescribedStreams::TaskIds>(tasks)) {
    const auto subtopology =
        std::ranges::find(topology.subtopologies, ids.subtopology_id, &StreamsSubtopology::subtopology_id);
    if (subtopology == topology.subtopologies.end()) continue;
    for (const std::string& name : input_topics(*subtopology)) {
      const controller::TopicState* topic = host_.image().topic(name);
      if (topic == nullptr) continue;
      topics.push_back({name, ids.partitions});
      std::erase_if(topics.back().partitions,
                    [topic](std::int32_t number) { return number >= topic->partition_count(); });
    }
  }
  return topics;
}

std::vector<MemberView> StreamsGroup::member_views() const {
  std::vector<MemberView> views;
  for (const auto& [member_id, member] : members_) {
    MemberView& view = views.emplace_back();
    view.member_id = member_id;
    view.instance_id = member.metadata.instance_id;
    view.client_id = member.metadata.client_id;
    view.active_tasks = names_of(member.current.assigned.active);
    view.standby_tasks = names_of(member.current.assigned.standby);
    if (!topology_) continue;
    for (const auto& topic : partitions_of(*topology_, member.current.assigned.active)) {
      for (const std::int32_t number : topic.partitions) view.partitions.push_back({topic.topic, number});
    }
  }
  return views;
}

StreamsGroupDescribeResponse::DescribedGroup StreamsGroup::describe() const {
  StreamsGroupDescribeResponse::DescribedGroup group;
  group.group_id = id_;
  group.group_state = state_name();
  group.group_epoch = metadata_.epoch;
  group.assignment_epoch = assignment_.assignment_epoch;
  group.assignor_name = "sticky";
  if (topology_)
    group.topology =
        describe_topology(*topology_, configured_ && configured_->ready() ? &*configured_ : nullptr);
  for (const auto& [member_id, member] : members_) {
    const StreamsGroupMemberMetadataValue& metadata = member.metadata;
    StreamsGroupDescribeResponse::Member& described = group.members.emplace_back();
    described.member_id = member_id;
    described.member_epoch = member.current.epoch;
    described.instance_id = metadata.instance_id;
    described.rack_id = metadata.rack_id;
    described.client_id = metadata.client_id;
    described.client_host = metadata.client_host;
    described.topology_epoch = metadata.topology_epoch;
    described.process_id = metadata.process_id;
    if (metadata.user_endpoint)
      described.user_endpoint =
          DescribedStreams::Endpoint{metadata.user_endpoint->host, metadata.user_endpoint->port};
    described.client_tags = describe_pairs(metadata.client_tags);
    described.assignment = describe_tasks(member.current.assigned);
    described.target_assignment = describe_tasks(target_of(member_id));
    const auto offsets = task_offsets_.find(member_id);
    if (offsets == task_offsets_.end()) continue;
    described.task_offsets = offsets->second.positions;
    described.task_end_offsets = offsets->second.ends;
  }
  return group;
}

}  // namespace wt::kafka
