#include "sim/cluster/overview.h"

#include <utility>

#include "sim/cluster/descriptions.h"
#include "sim/cluster/rule_json.h"

namespace wt::cluster {
namespace {

constexpr std::size_t kMostOfAKind = 200;

// In the order of the columns.
json::array describe_row(const PartitionView& view) {
  return {view.leader, view.leader_epoch, view.log_start, view.leo, view.hw, view.lso, view.writable ? 1 : 0};
}

json::array describe_topics(Cluster& cluster, json::array& subscriptions) {
  json::array topics;
  const controller::ImagePtr image = cluster.image();
  if (image == nullptr) return topics;
  image->for_each_topic([&](const controller::TopicState& topic) {
    json::array rows;
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
      const auto view = cluster.partition(topic.name, number);
      if (view) rows.emplace_back(describe_row(*view));
    }
    topics.emplace_back(json::object{{"name", topic.name}, {"partitions", std::move(rows)}});
    if (subscriptions.size() >= kMostOfAKind) return;
    const auto views = subscriptions_of(cluster, topic.name);
    if (!views) return;
    for (const SubscriptionView& view : *views) {
      json::object one = describe(view);
      one["topic"] = topic.name;
      subscriptions.push_back(std::move(one));
    }
  });
  return topics;
}

}  // namespace

std::string get_overview(Cluster& cluster, Fields& fields) {
  fields.finish();
  if (!fields.ok()) return error_answer("invalid_argument", fields.error());
  Kernel& kernel = cluster.kernel();
  json::object out;
  out["cluster_id"] = cluster.cluster_id();
  out["time_ns"] = kernel.now();
  out["start_ns"] = kernel.epoch();
  out["settled"] = cluster.settled();
  out["connections"] = cluster.streams().open_connections();
  const std::optional<Finding>& finding = kernel.finding();
  if (finding) out["finding"] = finding->check + ": " + finding->message;
  out["controller"] = cluster.controller() == nullptr ? "down" : "running";
  out["brokers"] = describe_brokers(cluster);
  out["columns"] = {"leader", "leader_epoch", "log_start", "leo", "hw", "lso", "writable"};
  json::array subscriptions;
  out["topics"] = describe_topics(cluster, subscriptions);
  out["subscriptions"] = std::move(subscriptions);
  const std::vector<std::string> group_ids = cluster.groups();
  json::array groups;
  for (std::size_t i = 0; i < std::min(group_ids.size(), kMostOfAKind); ++i) {
    if (const auto view = cluster.group(group_ids[i])) groups.emplace_back(describe(cluster, *view));
  }
  out["groups"] = std::move(groups);
  const std::vector<std::string> transaction_ids = transactional_ids(cluster);
  json::array transactions;
  for (std::size_t i = 0; i < std::min(transaction_ids.size(), kMostOfAKind); ++i) {
    if (const auto view = find_transaction(cluster, transaction_ids[i]))
      transactions.emplace_back(describe(*view));
  }
  out["transactions"] = std::move(transactions);
  out["counts"] = {{"groups", group_ids.size()}, {"transactions", transaction_ids.size()}};
  json::array rules;
  for (const FaultRules::RuleState& state : cluster.rules().all()) rules.emplace_back(describe_rule(state));
  out["rules"] = std::move(rules);
  return ok_answer(out);
}

}  // namespace wt::cluster
