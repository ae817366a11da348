#include "sim/cluster/descriptions.h"

#include <algorithm>
#include <set>
#include <utility>

namespace wt::cluster {
namespace {

std::string status_name(BrokerStatus status) {
  switch (status) {
    case BrokerStatus::running:
      return "running";
    case BrokerStatus::paused:
      return "paused";
    case BrokerStatus::down:
      return "down";
  }
  return "?";
}

// The client id of the member that reads the partition now; empty: nobody does.
std::string owner_of(const GroupView& view, const GroupView::Offset& committed) {
  for (const kafka::MemberView& member : view.members) {
    for (const kafka::MemberView::Partition& owned : member.partitions) {
      if (owned.partition == committed.partition && owned.topic == committed.topic) return member.client_id;
    }
  }
  return {};
}

}  // namespace

std::int64_t lag_of(const Cluster& cluster, const GroupView::Offset& committed) {
  const auto partition = cluster.partition(committed.topic, committed.partition);
  return !partition || partition->hw < 0 ? -1 : std::max<std::int64_t>(0, partition->hw - committed.offset);
}

std::vector<kafka::MemberView::Partition> uncommitted_of(const Cluster& cluster, const GroupView& view) {
  std::set<std::pair<std::string_view, std::int32_t>> committed;
  for (const GroupView::Offset& offset : view.offsets) committed.emplace(offset.topic, offset.partition);
  std::vector<kafka::MemberView::Partition> out;
  for (const kafka::MemberView& member : view.members) {
    for (const kafka::MemberView::Partition& owned : member.partitions) {
      if (committed.contains({owned.topic, owned.partition})) continue;
      const auto partition = cluster.partition(owned.topic, owned.partition);
      if (partition && partition->hw > partition->log_start) out.push_back(owned);
    }
  }
  return out;
}

json::array describe_brokers(const Cluster& cluster) {
  const controller::ImagePtr image = cluster.image();
  json::array brokers;
  for (const std::int32_t id : cluster.broker_ids()) {
    json::object item;
    item["id"] = id;
    item["status"] = status_name(cluster.status(id));
    const controller::BrokerState* state = image == nullptr ? nullptr : image->broker(id);
    item["fenced"] = state == nullptr || state->fenced;
    if (state != nullptr && !state->endpoints->empty()) {
      item["address"] = state->endpoints->front().host + ":" + std::to_string(state->endpoints->front().port);
    }
    brokers.emplace_back(std::move(item));
  }
  return brokers;
}

json::object describe(const Cluster& cluster, const GroupView& view) {
  json::object out;
  out["group"] = view.group;
  out["kind"] = view.kind;
  out["state"] = view.state;
  out["protocol_type"] = view.protocol_type;
  out["coordinator"] = view.coordinator;
  json::array members;
  for (const kafka::MemberView& member : view.members) {
    json::object item;
    item["member_id"] = member.member_id;
    if (member.instance_id) item["instance_id"] = *member.instance_id;
    item["client_id"] = member.client_id;
    json::array partitions;
    for (const kafka::MemberView::Partition& owned : member.partitions)
      partitions.emplace_back(json::object{{"topic", owned.topic}, {"partition", owned.partition}});
    item["partitions"] = std::move(partitions);
    members.emplace_back(std::move(item));
  }
  out["members"] = std::move(members);
  json::array offsets;
  std::int64_t lag_of_all = 0;
  for (const GroupView::Offset& offset : view.offsets) {
    json::object item;
    item["topic"] = offset.topic;
    item["partition"] = offset.partition;
    item["offset"] = offset.offset;
    item["metadata"] = offset.metadata;
    const std::int64_t lag = lag_of(cluster, offset);
    if (lag >= 0) item["lag"] = lag;
    const std::string owner = owner_of(view, offset);
    if (!owner.empty()) item["owner"] = owner;
    lag_of_all += std::max<std::int64_t>(lag, 0);
    offsets.emplace_back(std::move(item));
  }
  // Nobody can say how far a member has read before it commits.
  if (!view.offsets.empty() && uncommitted_of(cluster, view).empty()) out["lag"] = lag_of_all;
  out["offsets"] = std::move(offsets);
  return out;
}

json::object describe(const TransactionView& view) {
  json::object out;
  out["transactional_id"] = view.transactional_id;
  out["state"] = view.state;
  out["coordinator"] = view.coordinator;
  out["producer_id"] = view.producer_id;
  out["epoch"] = view.epoch;
  out["timeout_ms"] = view.timeout_ms;
  if (view.left_ms) out["left_ms"] = *view.left_ms;
  json::array partitions;
  for (const TransactionView::Partition& partition : view.partitions) {
    json::object item;
    item["topic"] = partition.topic;
    item["partition"] = partition.partition;
    item["ended"] = partition.ended;
    partitions.emplace_back(std::move(item));
  }
  out["partitions"] = std::move(partitions);
  return out;
}

json::object describe(const SubscriptionView& view) {
  json::object out;
  out["subscription"] = view.name;
  out["partition"] = view.partition;
  out["type"] = view.type;
  out["durable"] = view.durable;
  out["next_unacked"] = view.next_unacked;
  out["backlog"] = view.backlog;
  out["unacked"] = view.unacked;
  out["delayed"] = view.delayed;
  json::array consumers;
  for (const SubscriptionView::Consumer& consumer : view.consumers) {
    json::object item;
    item["name"] = consumer.name;
    item["permits"] = consumer.permits;
    item["unacked"] = consumer.unacked;
    consumers.emplace_back(std::move(item));
  }
  out["consumers"] = std::move(consumers);
  return out;
}

}  // namespace wt::cluster
