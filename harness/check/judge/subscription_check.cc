// Pulsar's subscriptions must lose their backlog.
#include <algorithm>
#include <array>

#include "harness/check/history/history_parts.h"
#include "harness/check/judge/workload_checks.h"
#include "sim/cluster/subscriptions.h"
#include "sim/pulsar/compaction/compaction.h"
#include "sim/pulsar/topics/topics.h"

namespace wt::harness::scenario {
namespace {

// What a compacted copy lacks stays in the backlog of a consumer that has read past it.
bool has_passed_copy(cluster::Cluster& cluster, const controller::TopicState& topic,
                     const cluster::SubscriptionView& view) {
  const pulsar::Topics* const topics = cluster.pulsar_topics(topic.partition(view.partition)->leader);
  const pulsar::TopicPtr served =
      topics == nullptr ? nullptr : topics->loaded(topic.topic_id, view.partition);
  const std::shared_ptr<pulsar::Subscription> subscription =
      served == nullptr ? nullptr : served->find(view.name);
  const auto reads_copy = [](const auto& consumer) { return consumer->compaction != nullptr; };
  if (subscription == nullptr || std::ranges::none_of(subscription->consumers(), reads_copy)) return false;
  const std::int64_t horizon = served->compaction()->horizon();
  return subscription->next() >= horizon &&
         subscription->cursor().acks().unacked_before(horizon) == view.backlog;
}

// `is_quiet` says that no message is on its way to a consumer.
bool has_no_backlog(Ending& ending, const std::string& topic, const std::string& name, bool is_quiet) {
  const auto views = cluster::subscriptions_of(ending.cluster(), topic);
  if (!views) return false;
  const controller::ImagePtr image = ending.cluster().image();
  const auto is_empty = [&](const auto& view) {
    return view.name == name &&
           (view.backlog == 0 || (is_quiet && has_passed_copy(ending.cluster(), *image->topic(topic), view)));
  };
  return std::ranges::count_if(*views, is_empty) == image->topic(topic)->partition_count();
}

// Consumers take and acknowledge until nothing is left. Those that have left or were refused cannot.
bool drain_subscription(Ending& ending, const std::string& topic, const std::string& name,
                        Ending::Group consumers) {
  const TimeNs limit_ns = ending.deadline_ns();
  for (int empty_polls = 0;;) {
    const std::size_t delivered = ending.history().deliveries.size();
    const auto polled = ending.tell_all(consumers, "poll");
    if (!polled) return false;
    Ending::Group blocked;
    for (const auto& [client, answer] : *polled) {
      if (!answer.contains("error") || answer.at("error").at("code") == "Timeout") continue;
      consumers.members.erase(client);
      if (answer.at("error").at("code") == "SchemaSerializationError") blocked.members.insert(client);
    }
    if (consumers.members.empty()) return true;
    // A consumer that cannot read a message keeps it from the others for as long as it is connected.
    if (!blocked.members.empty() && !ending.tell_all(blocked, "remove_client")) return false;
    const auto told = ending.tell_all(consumers, "acknowledge");
    if (!told) return false;
    ending.note_awaited("the subscription '" + name + "' of " + topic + " has unacknowledged messages");
    if (ending.cluster().kernel().now() >= limit_ns) return false;
    // A broker counts an acknowledgement even when it cannot make it durable.
    const auto is_refused = [](const auto& answer) { return answer.second.contains("error"); };
    empty_polls = ending.history().deliveries.size() > delivered ? 0 : empty_polls + 1;
    if (std::none_of(told->begin(), told->end(), is_refused) &&
        has_no_backlog(ending, topic, name, empty_polls > 1))
      break;
    // A consumer with a short queue needs many polls, so the pauses grow only while nothing arrives.
    ending.look_away(ending.history().deliveries.size() > delivered ? ending.deadline_ns() : limit_ns);
  }
  for (const auto& [place, end] : ending.ends()) {
    if (place.first == topic) ending.audit().acknowledged[{name, place}] = end;
  }
  return true;
}

bool can_be_drained(Ending& ending, const clients::History::Subscription& subscription) {
  const std::string& topic = subscription.topic;
  if (!ending.audit().deleted.contains(topic)) return true;
  return ending.ends().contains({topic, 0}) &&
         clients::subscription_knows_one_topic(ending.history(), ending.audit(), subscription.name, topic);
}

// Returns the subscriptions without a living consumer, by topic and name. Each is transactional if any of its
// consumers was, and compacted if all were.
std::map<std::pair<std::string, std::string>, clients::History::Subscription> abandoned_subscriptions(
    Ending& ending) {
  std::map<std::pair<std::string, std::string>, clients::History::Subscription> all;
  for (const clients::History::Client& known : ending.history().clients) {
    if (!known.subscription || !can_be_drained(ending, *known.subscription)) continue;
    const clients::History::Subscription& own = *known.subscription;
    clients::History::Subscription& agreed = all.try_emplace({own.topic, own.name}, own).first->second;
    agreed.order = std::min(agreed.order, own.order);
    agreed.compacted = agreed.compacted && own.compacted;
    agreed.transactional = agreed.transactional || own.transactional;
  }
  for (const clients::History::Client& known : ending.living()) {
    if (known.subscription) all.erase({known.subscription->topic, known.subscription->name});
  }
  return all;
}

std::vector<cluster::SubscriptionView> views_of(Ending& ending,
                                                const clients::History::Subscription& subscription) {
  auto views = cluster::subscriptions_of(ending.cluster(), subscription.topic)
                   .value_or(std::vector<cluster::SubscriptionView>());
  std::erase_if(views, [&subscription](const auto& view) { return view.name != subscription.name; });
  return views;
}

void note_emptied_subscriptions(Ending& ending) {
  for (const auto& [key, subscription] : abandoned_subscriptions(ending)) {
    for (const cluster::SubscriptionView& view : views_of(ending, subscription)) {
      const auto end = ending.ends().find({subscription.topic, view.partition});
      if (view.backlog == 0 && end != ending.ends().end())
        ending.audit().acknowledged[{subscription.name, end->first}] = end->second;
    }
  }
}

bool drain_subscriptions(Ending& ending) {
  note_emptied_subscriptions(ending);
  std::map<std::pair<std::string, std::string>, Ending::Group> all;
  Ending::Group transactional;
  for (const clients::History::Client& known : ending.living()) {
    if (known.subscription && known.subscription->transactional) transactional.members.insert(known.name);
    if (known.subscription && can_be_drained(ending, *known.subscription))
      all[{known.subscription->topic, known.subscription->name}].members.insert(known.name);
  }
  // What a consumer acknowledged in a transaction that it has left open would never count.
  if (!transactional.members.empty() && !ending.tell_all(transactional, "abort_transaction")) return false;
  for (const auto& [subscription, consumers] : all) {
    if (!drain_subscription(ending, subscription.first, subscription.second, consumers)) return false;
  }
  return true;
}

}  // namespace

// Even without a backlog, only a consumer makes a new owner load the subscription. An ended consumer's open
// transaction may hold messages for longer than the judge waits.
std::set<std::string> replace_ended_consumers(Ending& ending, const std::set<std::string>& topics) {
  constexpr std::array kTypes = {"Shared", "Key_Shared",
                                 "Exclusive"};  // In the order of Subscription::Order.
  std::set<std::string> left_out;
  for (const auto& [key, subscription] : abandoned_subscriptions(ending)) {
    const std::vector<cluster::SubscriptionView> views = views_of(ending, subscription);
    const auto has_backlog = [](const auto& view) { return view.backlog > 0; };
    const auto is_in_use = [](const auto& view) { return !view.consumers.empty(); };
    if (views.empty()) continue;
    if (!topics.contains(subscription.topic) || subscription.transactional ||
        std::ranges::any_of(views, is_in_use)) {
      if (std::ranges::any_of(views, has_backlog)) left_out.insert(subscription.name);
      continue;
    }
    const cluster::json::object options{{"topic", subscription.topic},
                                        {"subscription", subscription.name},
                                        {"read_compacted", subscription.compacted},
                                        {"type", kTypes.at(static_cast<std::size_t>(subscription.order))}};
    ending.outcome_of({{"do", "add_client"},
                       {"name", "audit of " + subscription.name + " in " + subscription.topic},
                       {"pulsar_consumer", options}});
  }
  return left_out;
}

WorkloadCheck subscription_check() {
  return {
      .drain = &drain_subscriptions, .subject = "subscription", .stuck = "a subscription keeps its backlog"};
}

}  // namespace wt::harness::scenario
