#include "sim/cluster/subscriptions.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/cluster/topic_names.h"
#include "sim/pulsar/topics/topics.h"
#include "sim/stream/keys.h"

namespace wt::cluster {
namespace {

SubscriptionView view_of(pulsar::Subscription& subscription, std::int32_t partition) {
  SubscriptionView view;
  view.name = subscription.name();
  view.partition = partition;
  view.type = subscription.consumers().empty() ? "None" : pulsar::name_of(subscription.type());
  view.durable = subscription.cursor().is_durable();
  view.next_unacked = subscription.cursor().acks().mark();
  view.backlog = subscription.backlog();
  view.delayed = static_cast<std::int64_t>(subscription.delayed());
  view.acknowledged = subscription.cursor().acks().ranges();
  const std::optional<pulsar::ConsumerKey> active = subscription.active();
  for (const auto& consumer : subscription.consumers()) {
    view.consumers.push_back({consumer->candidate.name, consumer->permits, consumer->held_messages,
                              active && *active != consumer->candidate.key, consumer->last.flow_ns});
    view.unacked += consumer->held_messages;
  }
  return view;
}

// What is durable of them, while nobody serves them.
void add_durable(Cluster& cluster, const stream::PartitionKey& key, std::int64_t end, const std::string* only,
                 std::vector<SubscriptionView>& views) {
  const std::string prefix = stream::cursor_prefix(cluster.cluster_id(), key);
  for (const metadata::KeyValue& item :
       cluster.metadata_store().items(only == nullptr ? prefix : prefix + *only)) {
    if (only != nullptr && item.key != prefix + *only) continue;
    const auto record = pulsar::CursorRecord::decode(item.value);
    if (!record.ok() || item.key == prefix) continue;  // without a name: the topic's own
    SubscriptionView& view = views.emplace_back();
    view.name = item.key.substr(prefix.size());
    view.partition = key.partition;
    view.type = "None";
    view.next_unacked = record->acks.mark();
    view.backlog = record->acks.unacked_before(end);
    view.acknowledged = record->acks.ranges();
  }
}

// Without `only`, it returns all.
std::optional<std::vector<SubscriptionView>> views_in(Cluster& cluster, std::string_view topic,
                                                      const std::string* only) {
  const controller::ImagePtr image = cluster.image();
  const controller::TopicState* state =
      image == nullptr ? nullptr : image->topic(resolve_topic(cluster, topic));
  if (state == nullptr) return std::nullopt;
  std::vector<SubscriptionView> views;
  for (std::int32_t number = 0; number < state->partition_count(); ++number) {
    const std::int32_t leader = state->partition(number)->leader;
    const pulsar::Topics* topics = cluster.pulsar_topics(leader);
    const broker::Broker* broker = cluster.broker(leader);
    if (topics == nullptr || broker == nullptr) continue;
    const pulsar::TopicPtr loaded = topics->loaded(state->topic_id, number);
    const broker::Found found = broker->find(state->topic_id, number);
    // Until its log is open, a leader does not know where that ends, and every backlog would look empty.
    if (found.partition == nullptr || found.partition->role() != broker::Role::leader) continue;
    if (loaded == nullptr || !loaded->is_open()) {
      add_durable(cluster, {state->topic_id, number}, found.partition->ordinals().end, only, views);
    } else if (only == nullptr) {
      for (const auto& [name, subscription] : loaded->subscriptions())
        views.push_back(view_of(*subscription, number));
    } else if (const auto one = loaded->subscriptions().find(*only); one != loaded->subscriptions().end()) {
      views.push_back(view_of(*one->second, number));
    }
  }
  return views;
}

}  // namespace

std::optional<std::vector<SubscriptionView>> subscriptions_of(Cluster& cluster, std::string_view topic) {
  return views_in(cluster, topic, nullptr);
}

std::optional<std::vector<SubscriptionView>> subscriptions_named(Cluster& cluster, std::string_view topic,
                                                                 const std::string& name) {
  return views_in(cluster, topic, &name);
}

std::vector<SubscriptionView> taken_together(const std::vector<SubscriptionView>& of_partitions) {
  std::map<std::string_view, SubscriptionView> by_name;
  for (const SubscriptionView& one : of_partitions) {
    const auto [found, is_new] = by_name.try_emplace(one.name, one);
    SubscriptionView& all = found->second;
    all.partition = -1;
    all.next_unacked = -1;
    if (is_new) continue;
    if (all.type == "None") all.type = one.type;
    all.backlog += one.backlog;
    all.unacked += one.unacked;
    all.delayed += one.delayed;
    // A client has a consumer of one name in each partition.
    for (const SubscriptionView::Consumer& consumer : one.consumers) {
      const auto same = std::find_if(all.consumers.begin(), all.consumers.end(),
                                     [&consumer](const auto& known) { return known.name == consumer.name; });
      if (same == all.consumers.end()) {
        all.consumers.push_back(consumer);
      } else {
        same->permits += consumer.permits;
        same->unacked += consumer.unacked;
      }
    }
  }
  std::vector<SubscriptionView> views;
  for (auto& [name, view] : by_name) views.push_back(std::move(view));
  return views;
}

}  // namespace wt::cluster
