// Looking at the subscriptions of Pulsar clients.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/cluster.h"

namespace wt::cluster {

// A subscription to one partition of a topic. Positions count its entries across the ledgers.
struct SubscriptionView {
  struct Consumer {
    std::string name;
    std::int64_t permits = 0;
    std::int64_t unacked = 0;  // messages that it holds; known where several share the subscription
    bool is_standby = false;
    TimeNs flow_ns = 0;  // when it last asked for messages, or 0
  };
  std::string name;
  std::int32_t partition = 0;
  std::string type;  // "Exclusive", "Shared", "Failover", "Key_Shared", or "None" without consumers
  bool durable = true;
  std::int64_t next_unacked = 0;  // the first entry that is not acknowledged; Pulsar shows the one before
  std::int64_t backlog = 0;       // entries that are not acknowledged
  std::int64_t unacked = 0;       // messages that are with consumers
  std::int64_t delayed = 0;       // messages that wait for their time
  std::vector<Consumer> consumers;
  std::map<std::int64_t, std::int64_t>
      acknowledged;  // behind `next_unacked`, from the first entry to the end
};

// By partition and name. Where nobody has asked the leader for the topic yet, what is durable of them.
// Nothing for a topic that does not exist.
std::optional<std::vector<SubscriptionView>> subscriptions_of(Cluster& cluster, std::string_view topic);
// The same by name alone, with all partitions of the topic taken together: `partition` and `next_unacked` are
// -1.
std::vector<SubscriptionView> taken_together(const std::vector<SubscriptionView>& of_partitions);
// Returns what subscriptions_of() has for one name, at a cost that does not grow with the others.
std::optional<std::vector<SubscriptionView>> subscriptions_named(Cluster& cluster, std::string_view topic,
                                                                 const std::string& name);

}  // namespace wt::cluster
