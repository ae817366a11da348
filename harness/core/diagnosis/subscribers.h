// Follows Pulsar consumers, to say why one has received nothing or has missed messages.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "harness/core/diagnosis/mismatches.h"
#include "harness/core/diagnosis/subscription_flows.h"
#include "harness/core/diagnosis/trouble_history.h"

namespace wt::pulsar {
class Subscription;
class Topic;
struct Consumer;
}  // namespace wt::pulsar

namespace wt::harness::diagnosis {

class Subscribers final : public Observer, Context {
 public:
  Subscribers(const Context& context, SubscriptionFlows& flows) : Context(context), flows_(flows) {}

  // Notes how the attached consumers are doing. Those that leave are noted when they do.
  void observe(const broker::Partition& log, const pulsar::Subscription& subscription);
  void examine(const Patience& patience, Findings& found) const;
  void add_to(Audience& audience) const;
  void forget();
  // Whether the last consumer has lost its connection with work left, instead of closing.
  bool is_abandoned(const broker::Partition& log, const pulsar::Subscription& subscription) const;
  // Returns a clause if it had no permits or held messages then, which is the likelier cause of the backlog.
  std::string last_consumer_text(const broker::Partition& log,
                                 const pulsar::Subscription& subscription) const;

  void on_subscription_start(const events::SubscriptionStart& start) override;
  void on_consumer_schema(const events::ConsumerSchema& schema) override;
  void on_consumer_departure(const events::ConsumerDeparture& departure) override;
  void on_backlog_eviction(const events::BacklogEviction& eviction) override;
  void on_topic_listing(const events::TopicListing& event) override;
  void on_unkept_publish(const events::UnkeptPublish& publish) override;

 private:
  // How one consumer was doing in one partition.
  struct Note {
    std::string cause;
    bool stands_alone = false;  // The cause counts even if the consumer has received other messages.
    TimeNs since_ns = 0;
  };
  struct Consumer {
    bool has_received = false;
    std::map<std::int32_t, Note> notes;
    // These two come from delivery_facts.h. The first stays, and the second ends with an acknowledgement.
    std::map<std::int32_t, Note> wrong_deliveries;
    std::map<std::int32_t, Note> redeliveries;
    std::map<std::int32_t, Note> advice;  // It stays too.
  };
  struct Start {
    std::int64_t ordinal = 0;
    std::int64_t skipped = 0;
    bool follows_expiry = false;
  };
  struct Past {
    std::map<std::int32_t, Start> starts;
    std::map<std::string, Consumer> consumers;
    std::map<std::string, std::string> schema_types;  // By consumer, if it decodes a structure.
    TimeNs began_ns = 0;                              // It is 0 if that was before a reset.
    bool is_abandoned = false;
    bool was_out_of_permits = false;
    std::int64_t left_unacknowledged = 0;
  };
  // What a consumer with a pattern has asked for. The pattern is empty if the client applies it itself.
  struct Listing {
    std::int64_t topics = 0;
    TimeNs since_ns = 0;
  };
  // What a non-persistent topic has dropped, unless it has delivered anything.
  struct Drops {
    std::int64_t entries = 0;
    TimeNs last_ns = 0;
    bool has_delivered = false;
  };

  void examine_listings(const Patience& patience, Findings& found) const;
  void examine_drops(const Patience& patience, Findings& found) const;
  void examine_deliveries(const Patience& patience, Findings& found) const;
  Past& past_of(const broker::Partition& log, std::string_view subscription);
  // Returns null if the log's broker does not serve its topic.
  std::shared_ptr<pulsar::Topic> open_topic(const broker::Partition& log) const;
  std::string advice_for(const broker::Partition& log, const pulsar::Consumer& consumer,
                         const Past& past) const;
  void observe(const broker::Partition& log, const pulsar::Subscription& subscription,
               const pulsar::Consumer& consumer);
  static std::string cause_in_log(const broker::Partition& log, const pulsar::Subscription& subscription,
                                  const Past& past);

  SubscriptionFlows& flows_;
  std::map<std::pair<std::string, std::string>, Past> subscriptions_;  // by topic and name
  std::map<std::pair<std::string, std::string>, Listing> listings_;    // by namespace and pattern
  std::map<std::string, Drops> drops_;                                 // by topic
};

}  // namespace wt::harness::diagnosis
