// The queries for Pulsar's subscriptions.
#include "sim/cluster/subscriptions.h"
#include "sim/cluster/commands/states.h"
#include "sim/cluster/whole_lists.h"
#include "sim/controller/names.h"

namespace wt::cluster::commands {
namespace {

struct SubscriptionsRequest {
  std::string topic;

  void describe(Table& table) {
    table.name("Subscriptions");
    table.field("topic", topic, "The name of the topic.").required();
  }
};

struct SubscriptionList {
  std::vector<SubscriptionState> subscriptions;

  void describe(Table& table) {
    table.name("SubscriptionList");
    table.field("subscriptions", subscriptions, "One entry for each subscription in each partition.");
  }
};

Result<SubscriptionList> get_subscriptions(const Context& context, const SubscriptionsRequest& request) {
  const std::optional<std::vector<SubscriptionView>> all = subscriptions_of(context.cluster, request.topic);
  if (!all) return no_topic(request.topic);
  if (const Status whole = check_subscription_list(context.cluster, request.topic); !whole.ok())
    return no_whole_list(whole);
  const std::string topic = controller::kafka_topic_name(request.topic);
  SubscriptionList out;
  for (const SubscriptionView& one : *all) out.subscriptions.push_back(subscription_state(topic, one));
  return out;
}

struct SubscriptionRequest : SubscriptionsRequest {
  std::string subscription;

  void describe(Table& table) {
    SubscriptionsRequest::describe(table);
    table.name("Subscription");
    table.field("subscription", subscription, "The name of the subscription.").required();
  }
};

// The backlog of a topic is only known while each of its partitions has a leader that serves it.
bool is_fully_served(const Cluster& cluster, std::string_view topic) {
  for (std::int32_t index = 0;; ++index) {
    const std::optional<PartitionView> partition = cluster.partition(topic, index);
    if (!partition) return index > 0;
    if (!partition->writable) return false;
  }
}

Result<SubscriptionState> get_subscription(const Context& context, const SubscriptionRequest& request) {
  const std::string topic = controller::kafka_topic_name(request.topic);
  const std::optional<std::vector<SubscriptionView>> all =
      subscriptions_named(context.cluster, topic, request.subscription);
  if (!all) return no_topic(topic);
  if (!all->empty()) {
    SubscriptionState out = subscription_state(topic, taken_together(*all).front());
    out.partition.reset();
    out.next_unacked.reset();
    if (!is_fully_served(context.cluster, topic)) out.backlog.reset();
    return out;
  }
  return not_found("There is no subscription '" + request.subscription + "' to the topic '" + topic + "'.");
}

}  // namespace

void SubscriptionState::Consumer::describe(Table& table) {
  table.name("SubscriptionConsumer");
  table.field("name", name, "The name of the consumer.");
  table.field("permits", permits,
              "The number of messages that the consumer has asked for and not received yet.");
  table.field("unacked", unacked,
              "The number of its unacknowledged messages, in a Shared or Key_Shared subscription.");
}

void SubscriptionState::describe(Table& table) {
  table.name("SubscriptionState");
  table.field("subscription", subscription, "The name of the subscription.");
  table.field("partition", partition,
              "The index of the partition. It is absent when the state covers all partitions.");
  table.field("type", type, "The subscription type, or `None` without consumers.");
  table.field("durable", durable, "Whether the subscription outlives its consumers.");
  table.field("next_unacked", next_unacked, "The first entry of the partition that is not acknowledged.");
  table.field("backlog", backlog,
              "The number of unacknowledged entries, where a batch is one entry. The total is absent while a "
              "partition has no leader.");
  table.field("unacked", unacked, "The number of messages that are delivered and not acknowledged.");
  table.field("delayed", delayed, "The number of messages that wait for their delivery time.");
  table.field("consumers", consumers, "The connected consumers.");
  table.field("topic", topic, "The name of the topic.");
}

SubscriptionState subscription_state(const std::string& topic, const SubscriptionView& subscription) {
  SubscriptionState out{subscription.name,    subscription.partition,    subscription.type,
                        subscription.durable, subscription.next_unacked, subscription.backlog,
                        subscription.unacked, subscription.delayed};
  for (const SubscriptionView::Consumer& consumer : subscription.consumers)
    out.consumers.push_back({consumer.name, consumer.permits, consumer.unacked});
  out.topic = topic;
  return out;
}

Subject subscription_commands() {
  return {
      "Pulsar subscriptions",
      {
          query<&get_subscriptions>("subscriptions", "Lists the subscriptions of a topic, by partition.")
              .with(Trait::needs_leaders)
              .route("GET", "/v1/topics/{name:topic}/subscriptions")
              .example(R"({"topic":"orders"})"),
          query<&get_subscription>("subscription",
                                   "Returns a subscription, summed over all partitions of its topic.")
              .with(Trait::needs_leaders)
              .route("GET", "/v1/topics/{name:topic}/subscriptions/{subscription}")
              .example(R"({"topic":"orders","subscription":"mail"})"),
      },
  };
}

}  // namespace wt::cluster::commands
