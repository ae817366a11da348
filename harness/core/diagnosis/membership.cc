#include "harness/core/diagnosis/membership.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/trouble.h"
#include "sim/cluster/member_connections.h"
#include "sim/kafka/groups/classic/classic_group.h"
#include "sim/kafka/groups/consumer/consumer_group.h"
#include "sim/kafka/groups/consumer/consumer_protocol.h"

namespace wt::harness::diagnosis {
namespace {

void describe_classic_member(const kafka::ClassicGroup& group, const kafka::ClassicMember& member,
                             Membership::Member& out) {
  if (!member.protocols.empty()) {
    if (const auto wish = kafka::parse_subscription(member.protocols.front().metadata))
      out.topics.insert(wish->topics.begin(), wish->topics.end());
  }
  if (const auto given = kafka::parse_assignment(member.assignment)) {
    for (const kafka::ConsumerProtocolTopic& topic : given->assigned_partitions) {
      for (const std::int32_t number : topic.partitions) out.partitions.emplace(topic.topic, number);
    }
  }
  out.session_ns = from_ms(member.session_timeout_ms);
  out.is_settled = group.state() == kafka::ClassicState::stable;
  if (group.state() == kafka::ClassicState::preparing_rebalance) out.is_awaited = !member.awaiting_join;
  if (group.state() == kafka::ClassicState::completing_rebalance)
    out.is_awaited = group.leader() == member.id && !member.awaiting_sync;
}

void describe_consumer_member(const cluster::Cluster& cluster, const kafka::ConsumerGroup& group,
                              const kafka::ConsumerMember& member, Membership::Member& out) {
  out.topics = member.topic_names;
  if (const controller::ImagePtr image =
          member.topic_regex.value_or("").empty() ? nullptr : cluster.image()) {
    image->for_each_topic([&](const controller::TopicState& topic) {
      if (group.subscribes_to(topic.name)) out.topics.insert(topic.name);
    });
  }
  out.is_settled = group.state_name() != "Assigning" && member.reconciled_to(group.assignment_epoch());
  out.is_awaited = member.epoch < group.assignment_epoch();
}

}  // namespace

const kafka::Group* find_group(const cluster::Cluster& cluster, const std::string& id) {
  const auto shard = cluster::shard_with_group(cluster, id);
  return shard == nullptr ? nullptr : shard->find(id);
}

std::optional<Membership> Membership::of(cluster::Cluster& cluster, const std::string& group) {
  // Thousands of members would each make a list of all the others.
  constexpr std::size_t kMostMembers = 200;
  const auto shard = cluster::shard_with_group(cluster, group);
  if (shard == nullptr) return std::nullopt;
  const auto* const classic = shard->find_as<kafka::ClassicGroup>(group);
  const auto* const consumers = shard->find_as<kafka::ConsumerGroup>(group);
  if (classic != nullptr ? classic->protocol_type() != "consumer" || classic->members().size() > kMostMembers
                         : consumers == nullptr || consumers->members().size() > kMostMembers)
    return std::nullopt;
  Membership out{{}, classic != nullptr};
  for (const kafka::MemberView& view : shard->find(group)->member_views()) {
    Member& member = out.members.emplace_back(Member{hash_text(view.member_id), view.client_id});
    member.is_connected = cluster::is_member_connected(cluster, *shard, group, view.member_id);
    const auto& speakers = cluster.controls().speakers.members;
    if (const auto speaker = speakers.find({group, view.member_id}); speaker != speakers.end())
      member.connection = speaker->second;
    for (const auto& one : view.partitions) member.partitions.emplace(one.topic, one.partition);
    if (classic != nullptr) {
      describe_classic_member(*classic, *classic->members().find(view.member_id), member);
    } else {
      describe_consumer_member(cluster, *consumers, consumers->members().at(view.member_id), member);
    }
  }
  return out;
}

const Membership::Member* Membership::find(std::uint64_t id_hash) const {
  const auto found = std::ranges::find(members, id_hash, &Member::id_hash);
  return found == members.end() ? nullptr : &*found;
}

const Membership::Member* Membership::holder_of(const Partition& partition) const {
  const auto found = std::ranges::find_if(
      members, [&partition](const Member& one) { return one.partitions.contains(partition); });
  return found == members.end() ? nullptr : &*found;
}

const Membership::Member* Membership::awaited() const {
  const Member* slowest = nullptr;
  for (const Member& member : members) {
    if (member.is_awaited && (slowest == nullptr || !member.is_connected)) slowest = &member;
  }
  return slowest;
}

std::string awaited_member_text(const Membership::Member& member, bool is_gone) {
  if (!is_gone)
    return absl::StrCat("the member ", member.client, ", which has not finished its part of the rebalance");
  return absl::StrCat("the member ", member.client, ", whose connection is gone, until its session ",
                      member.session_ns == 0 ? "" : "of " + rough_duration(member.session_ns) + " ", "ends");
}

}  // namespace wt::harness::diagnosis
