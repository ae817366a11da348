#include "harness/core/diagnosis/subscribers.h"

#include <algorithm>
#include <variant>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/delivery_facts.h"
#include "harness/core/diagnosis/log_facts.h"
#include "harness/core/text/text.h"
#include "sim/controller/names.h"
#include "sim/kernel/refusals.h"
#include "sim/pulsar/topics/topics.h"

namespace wt::harness::diagnosis {
namespace {

// A reader has no name unless the application gives it one.
std::string subscriber_text(const std::string& name) {
  return name.empty() ? "unnamed consumer" : "consumer " + name;
}

// Says which other consumer holds back messages whose keys have moved to this one.
std::string blocked_keys(const pulsar::Subscription& subscription, const pulsar::Consumer& consumer) {
  const auto* const keys = std::get_if<pulsar::KeyShared>(&subscription.choice());
  if (keys == nullptr || subscription.returned() == 0 || consumer.permits <= 0 || consumer.held_messages > 0)
    return "";
  for (const auto& other : subscription.consumers()) {
    const std::int64_t held = keys->draining_at(other->candidate.key).messages;
    if (other.get() != &consumer && held > 0)
      return absl::StrCat("messages wait until the ", subscriber_text(other->candidate.name),
                          " acknowledges the ", counted(held, "earlier message"),
                          " that it holds of their keys");
  }
  return "";
}

// Says which other consumer gets the messages. The standby of a Failover subscription is meant to get none.
std::string rival_of(const broker::Partition& log, const pulsar::Subscription& subscription,
                     const pulsar::Consumer& consumer) {
  using pulsar::SubscriptionType;
  for (const auto& other : subscription.consumers()) {
    if (other.get() == &consumer) continue;
    const std::string& name = other->candidate.name;
    if (subscription.type() == SubscriptionType::key_shared && other->last.sent_ns >= consumer.since_ns)
      return absl::StrCat("the subscription is Key_Shared, and all keys so far belong to other consumers",
                          name.empty() ? "" : ", such as ", name, whole_batches(log, *other));
    if (other->held_messages > 0)
      return absl::StrCat("the ", subscriber_text(name), " holds ",
                          counted(other->held_messages, "unacknowledged message"));
  }
  return "";
}

}  // namespace

Subscribers::Past& Subscribers::past_of(const broker::Partition& log, std::string_view subscription) {
  return remembered(subscriptions_, {log.identity().topic, std::string(subscription)});
}

void Subscribers::on_consumer_schema(const events::ConsumerSchema& schema) {
  remembered(past_of(schema.leader, schema.subscription).schema_types, std::string(schema.consumer)) =
      schema.type;
}

void Subscribers::on_topic_listing(const events::TopicListing& event) {
  Listing& listing = remembered(listings_, {std::string(event.name_space), std::string(event.pattern)});
  listing.topics = static_cast<std::int64_t>(event.topics);
  if (listing.since_ns == 0) listing.since_ns = now();
}

void Subscribers::on_unkept_publish(const events::UnkeptPublish& publish) {
  Drops& drops = remembered(drops_, std::string(publish.topic));
  drops = {drops.entries + static_cast<std::int64_t>(publish.entries), now(),
           drops.has_delivered || publish.subscriptions > 0};
}

void Subscribers::forget() {
  subscriptions_.clear();
  listings_.clear();
  drops_.clear();
}

pulsar::TopicPtr Subscribers::open_topic(const broker::Partition& log) const {
  const broker::PartitionIdentity& place = log.identity();
  const controller::ImagePtr image = cluster_.image();
  const controller::TopicState* const state = image == nullptr ? nullptr : image->topic(place.topic);
  const pulsar::Topics* const topics = cluster_.pulsar_topics(place.broker);
  if (state == nullptr || topics == nullptr) return nullptr;
  const pulsar::TopicPtr topic = topics->loaded(state->topic_id, place.index);
  return topic != nullptr && topic->is_open() ? topic : nullptr;
}

std::string Subscribers::advice_for(const broker::Partition& log, const pulsar::Consumer& consumer,
                                    const Past& past) const {
  const auto type = past.schema_types.find(consumer.candidate.name);
  if (type == past.schema_types.end() || consumer.last_ordinal < 0) return "";
  return registry_data_for_pulsar(cluster_, log, consumer.last_ordinal + 1 - consumer.entries,
                                  consumer.last_ordinal + 1, type->second);
}

void Subscribers::add_to(Audience& audience) const {
  for (const auto& [key, past] : subscriptions_) {
    audience.read.insert(key.first);
    if (std::ranges::none_of(past.consumers, [](const auto& one) { return one.second.has_received; }))
      audience.waiting[key.first] = {"The subscription " + key.second,
                                     std::max(past.began_ns, history_.reset_ns)};
  }
}

void Subscribers::on_subscription_start(const events::SubscriptionStart& start) {
  const broker::PartitionIdentity& place = start.leader.identity();
  Past& past = past_of(start.leader, start.subscription);
  // A subscription that is made again after an unsubscribe is another one.
  if (past.starts.contains(place.index)) past = {};
  past.began_ns = now();
  if (const pulsar::TopicPtr topic = open_topic(start.leader); topic != nullptr && topic->is_kept())
    flows_.add_start(start.leader, std::string(start.subscription), start.ordinal);
  const bool has_expired = start.leader.log_start_offset() == start.leader.log_end_offset() &&
                           history_.expired_before.contains(subject_key(place.topic, place.index));
  past.starts[place.index] = {start.ordinal, start.ordinal - start.earliest_ordinal, has_expired};
}

void Subscribers::on_backlog_eviction(const events::BacklogEviction& eviction) {
  const std::string name(eviction.subscription);
  const std::string partition = eviction.leader.identity().name();
  TroubleHistory::Mishap& mishap = mishap_of("evicted " + partition + " " + name);
  mishap.records += eviction.entries;
  mishap.trouble = {
      Trouble::Kind::silent,
      absl::StrCat("The subscription ", name, " has missed ", mishap.records, " of the entries of ",
                   partition, ": they were evicted, because its backlog exceeded the quota of ",
                   eviction.limit_bytes >= 0 ? absl::StrCat(eviction.limit_bytes, " bytes.")
                                             : absl::StrCat(eviction.limit_s, " s.")),
      {eviction.leader.identity()}};
}

void Subscribers::on_consumer_departure(const events::ConsumerDeparture& departure) {
  const broker::Partition& log = departure.leader;
  const std::string name(departure.subscription);
  flows_.add_departure(subject_key(log.identity().topic, log.identity().index), name);
  const pulsar::TopicPtr topic = open_topic(log);
  const auto subscription = topic == nullptr ? nullptr : topic->find(name);
  if (subscription == nullptr) return;
  // The others are noted too, because the cause of their silence may be the one that leaves.
  constexpr std::size_t kFewConsumers = 16;
  for (const auto& consumer : subscription->consumers()) {
    const bool leaves = consumer->candidate.key == departure.consumer_key;
    if (leaves || subscription->consumers().size() <= kFewConsumers) observe(log, *subscription, *consumer);
    if (!leaves) continue;
    Past& past = past_of(log, name);
    past.is_abandoned = consumer->link.expired() && subscription->backlog() > 0;
    past.was_out_of_permits = past.is_abandoned && consumer->permits <= 0;
    past.left_unacknowledged = past.is_abandoned ? consumer->held_messages : 0;
  }
}

bool Subscribers::is_abandoned(const broker::Partition& log, const pulsar::Subscription& subscription) const {
  const auto found = subscriptions_.find({log.identity().topic, subscription.name()});
  return found != subscriptions_.end() && found->second.is_abandoned;
}

std::string Subscribers::last_consumer_text(const broker::Partition& log,
                                            const pulsar::Subscription& subscription) const {
  const auto found = subscriptions_.find({log.identity().topic, subscription.name()});
  if (found == subscriptions_.end()) return "";
  const Past& past = found->second;
  if (past.was_out_of_permits) return ", and the last one had asked for no more messages";
  if (past.left_unacknowledged == 0) return "";
  return ", and the last one held " + counted(past.left_unacknowledged, "unacknowledged message");
}

std::string Subscribers::cause_in_log(const broker::Partition& log, const pulsar::Subscription& subscription,
                                      const Past& past) {
  const std::string name = log.identity().name();
  if (subscription.delayed() > 0)
    return absl::StrCat(name, " has ",
                        counted(static_cast<std::int64_t>(subscription.delayed()), "delayed message"),
                        " whose time has not come");
  const auto start = past.starts.find(log.identity().index);
  if (start == past.starts.end() || start->second.ordinal != log.ordinals().end) return "";
  if (start->second.skipped > 0)
    return absl::StrCat("the subscription began at the end of ", name, " (Latest), so it skipped ",
                        start->second.skipped == 1 ? "1 earlier entry"
                                                   : absl::StrCat(start->second.skipped, " earlier entries"));
  return start->second.follows_expiry
             ? absl::StrCat("the messages of ", name, " had expired by retention when the subscription began")
             : "";
}

void Subscribers::observe(const broker::Partition& log, const pulsar::Subscription& subscription) {
  constexpr std::size_t kMostObserved = 100;
  for (std::size_t i = 0; i < std::min(kMostObserved, subscription.consumers().size()); ++i)
    observe(log, subscription, *subscription.consumers()[i]);
}

void Subscribers::observe(const broker::Partition& log, const pulsar::Subscription& subscription,
                          const pulsar::Consumer& consumer) {
  constexpr std::size_t kMostConsumers = 100;
  Past& past = past_of(log, subscription.name());
  if (past.consumers.size() >= kMostConsumers && !past.consumers.contains(consumer.candidate.name)) return;
  // Who left before the subscription's first delivery was not starved, and may only have created it.
  if (consumer.received.messages > 0 &&
      std::ranges::none_of(past.consumers, [](const auto& one) { return one.second.has_received; })) {
    for (auto& earlier : past.consumers) {
      const auto is_same = [&earlier](const auto& one) { return one->candidate.name == earlier.first; };
      if (std::ranges::none_of(subscription.consumers(), is_same))
        std::erase_if(earlier.second.notes, [](const auto& one) { return !one.second.stands_alone; });
    }
  }
  Consumer& known = past.consumers[consumer.candidate.name];
  known.has_received = known.has_received || consumer.received.messages > 0;
  // What happened before a reset belongs to an earlier test.
  if (consumer.last.sent_ns > history_.reset_ns) {
    const std::int32_t number = log.identity().index;
    if (std::string wrong = wrong_delivery(log, subscription, consumer); !wrong.empty())
      known.wrong_deliveries.try_emplace(number, Note{std::move(wrong), true, consumer.last.sent_ns});
    if (std::string advice = advice_for(log, consumer, past); !advice.empty())
      known.advice.try_emplace(number, Note{std::move(advice), true, consumer.last.sent_ns});
    Note& again = known.redeliveries.try_emplace(number, Note{"", true, consumer.last.sent_ns}).first->second;
    again.cause = uncounted_redelivery(log, subscription, consumer);
    if (again.cause.empty()) known.redeliveries.erase(number);
  }
  const bool has_waited = now() - std::max(consumer.since_ns, history_.reset_ns) >= kSecond_ns;
  Note note{"", true, consumer.since_ns};
  // The subscription forgets an expiry when its topic is unloaded.
  if (subscription.last().expired_ns > history_.reset_ns) {
    note.cause = flows_.expiry_text(log, subscription.name());
  } else {
    flows_.note_expiry(log, subscription.name());
  }
  if (note.cause.empty() && has_waited && now() - subscription.last().acked_ns >= kSecond_ns)
    note.cause = blocked_keys(subscription, consumer);
  if (note.cause.empty() && !known.has_received) {
    note.stands_alone = false;
    note.cause = cause_in_log(log, subscription, past);
    if (note.cause.empty() && has_waited && subscription.last().sent_ns > history_.reset_ns)
      note.cause = rival_of(log, subscription, consumer);
    // The rival may have left first.
    const auto earlier = known.notes.find(log.identity().index);
    if (note.cause.empty() && earlier != known.notes.end() && !earlier->second.stands_alone &&
        subscription.delayed() == 0 && subscription.sent().messages > 0)
      return;
  }
  if (note.cause.empty()) {
    known.notes.erase(log.identity().index);
  } else {
    known.notes[log.identity().index] = std::move(note);
  }
}

void Subscribers::examine_listings(const Patience& patience, Findings& found) const {
  for (const auto& [key, listing] : listings_) {
    if (now() - listing.since_ns < patience.held_ns) continue;
    const std::string& name_space = key.first;
    const std::string when = moment(listing.since_ns);
    const auto is_inside = [&name_space](const auto& one) {
      return controller::full_topic_name(one.first.first).find("://" + name_space + "/") != std::string::npos;
    };
    std::string text;
    if (!key.second.empty() && listing.topics == 0) {
      text = absl::StrCat("A consumer has received nothing since it began at ", when, ": its pattern ",
                          key.second, " matched no topic of the namespace ", name_space, ".");
    } else if (key.second.empty() && listing.topics > 0 && std::ranges::none_of(subscriptions_, is_inside)) {
      text = absl::StrCat("A client listed the ", counted(listing.topics, "topic"), " of the namespace ",
                          name_space, " at ", when, " and has subscribed to none of them.");
    }
    // A watcher tells the client of topics that come later, so it need not ask again.
    const auto is_later = [&is_inside, since_ns = listing.since_ns](const auto& one) {
      return is_inside(one) && one.second.began_ns >= since_ns;
    };
    if (!text.empty() && std::ranges::none_of(subscriptions_, is_later))
      found.add(name_space + "\n" + key.second,
                {Trouble::Kind::silent, std::move(text), {}, listing.since_ns});
  }
}

void Subscribers::examine_drops(const Patience& patience, Findings& found) const {
  for (const auto& [topic, drops] : drops_) {
    const auto first = subscriptions_.lower_bound({topic, ""});
    if (drops.has_delivered || first == subscriptions_.end() || first->first.first != topic) continue;
    const TimeNs began_ns = first->second.began_ns;
    if (began_ns < drops.last_ns || now() - began_ns < patience.held_ns) continue;
    found.add(
        topic,
        {Trouble::Kind::silent,
         absl::StrCat(
             "The subscription ", first->first.second, " has received nothing since it began at ",
             moment(began_ns), ": ", topic, " keeps no messages, and dropped ",
             drops.entries == 1 ? "1 earlier entry" : absl::StrCat(drops.entries, " earlier entries"), "."),
         {},
         began_ns});
  }
}

void Subscribers::examine_deliveries(const Patience& patience, Findings& found) const {
  for (const auto& [key, past] : subscriptions_) {
    for (const auto& [name, consumer] : past.consumers) {
      const std::string who =
          absl::StrCat("The ", subscriber_text(name), " of the subscription ", key.second, " ");
      const auto report = [&, topic = key.first](std::int32_t number, const Note& note, const char* error) {
        found.affect(
            Trouble::Kind::subscription, absl::StrCat(topic, "\n", who, error), {topic, number},
            [&] { return absl::StrCat(who, note.cause, "."); }, note.since_ns, error);
      };
      const bool is_wrong = !consumer.wrong_deliveries.empty();
      for (const auto& [number, note] : is_wrong ? consumer.wrong_deliveries : consumer.redeliveries) {
        if (is_wrong || now() - note.since_ns >= patience.held_ns) report(number, note, "");
      }
      for (const auto& [number, note] : consumer.advice) report(number, note, kAdvice);
    }
  }
}

void Subscribers::examine(const Patience& patience, Findings& found) const {
  examine_listings(patience, found);
  examine_drops(patience, found);
  examine_deliveries(patience, found);
  for (const auto& subscription : subscriptions_) {
    const std::string& topic = subscription.first.first;
    const std::string& name = subscription.first.second;
    for (const auto& consumer : subscription.second.consumers) {
      for (const auto& entry : consumer.second.notes) {
        const Note& note = entry.second;
        if ((consumer.second.has_received && !note.stands_alone) || now() - note.since_ns < patience.held_ns)
          continue;
        found.affect(
            Trouble::Kind::silent, absl::StrCat(topic, "\n", name, "\n", consumer.first),
            {topic, entry.first},
            [&] {
              return absl::StrCat(
                  "The ", subscriber_text(consumer.first), " of the subscription ", name,
                  consumer.second.has_received
                      ? " misses messages"
                      : " has received nothing since it subscribed at " + moment(note.since_ns),
                  ": ", note.cause, ".");
            },
            note.since_ns);
      }
    }
  }
}

}  // namespace wt::harness::diagnosis
