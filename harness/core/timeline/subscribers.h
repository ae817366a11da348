// Follows Pulsar consumers, to say why one has received nothing or has missed messages.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "harness/core/timeline/event.h"
#include "harness/core/timeline/late_retentions.h"
#include "harness/core/timeline/mismatches.h"
#include "harness/core/timeline/subscription_flows.h"
#include "harness/core/timeline/traced_texts.h"
#include "harness/core/timeline/trouble_history.h"
#include "sim/cluster/cluster.h"

namespace wt::pulsar {
class Subscription;
class Topic;
struct Consumer;
}  // namespace wt::pulsar

namespace wt::harness {

class Subscribers {
 public:
  Subscribers(cluster::Cluster& cluster, EventList& events, TroubleHistory& history, SubscriptionFlows& flows)
      : cluster_(cluster), events_(events), history_(history), flows_(flows), late_retentions_(cluster) {}

  bool on_record(const TraceRecord& record, const TracedTexts& texts);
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
    // By partition, when it began with or went back to a message that Pulsar could have deleted.
    std::map<std::int32_t, TimeNs> unretained_ns;
    std::map<std::string, Consumer> consumers;
    std::map<std::string, std::string> schema_types;  // By consumer, if it decodes a structure.
    TimeNs began_ns = 0;                              // It is 0 if that was before a reset.
    bool is_abandoned = false;
    bool was_out_of_permits = false;
    std::int64_t left_unacknowledged = 0;
  };
  // The first of the two records that trace what happens to a subscription.
  struct Place {
    std::string topic;
    std::string name;
    std::int32_t broker = -1;
    std::int32_t partition = 0;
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
  // Returns the topic of `place_`, or null if its broker does not serve it.
  std::shared_ptr<pulsar::Topic> traced_topic() const;
  bool is_unretained(std::int64_t ordinal) const;
  std::string advice_for(const broker::Partition& log, const pulsar::Consumer& consumer,
                         const Past& past) const;
  void add_start(const TraceRecord& record);
  void add_position(const TraceRecord& record);
  void add_eviction(const TraceRecord& record);
  void add_departure(std::uint64_t key);
  void observe(const broker::Partition& log, const pulsar::Subscription& subscription,
               const pulsar::Consumer& consumer);
  static std::string cause_in_log(const broker::Partition& log, const pulsar::Subscription& subscription,
                                  const Past& past);

  cluster::Cluster& cluster_;
  EventList& events_;
  TroubleHistory& history_;
  SubscriptionFlows& flows_;
  LateRetentions late_retentions_;
  Place place_;
  std::map<std::pair<std::string, std::string>, Past> subscriptions_;  // by topic and name
  std::map<std::pair<std::string, std::string>, Listing> listings_;    // by namespace and pattern
  std::map<std::string, Drops> drops_;                                 // by topic
};

}  // namespace wt::harness
