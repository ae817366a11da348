// Follows the metadata log, and notes from when each config and policy permits what the checks otherwise
// forbid.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/check/witness/excuse_watch.h"
#include "harness/check/witness/retention_watch.h"
#include "sim/cluster/cluster.h"

namespace wt::harness::check {

class SettingsWatch {
 public:
  // The lowest limits that Pulsar's policies have had in a topic.
  struct Expiry {
    std::optional<std::int64_t> message_ms;
    std::optional<std::int64_t> subscription_ms;
  };

  // It writes into the last three, which must outlive it.
  SettingsWatch(const cluster::Cluster& cluster, clients::Audit& audit, RetentionWatch& retention,
                ExcuseWatch& excuses);

  void see(const controller::MetadataImage& before, const controller::MetadataImage& now,
           clients::History::Moment at);
  // Returns for how long this leader recognises a Pulsar producer's retry, which is 0 without deduplication.
  std::int64_t deduplication_ms(const broker::Partition& leader);
  // An empty topic stands for all.
  void permit_unclean_election(const std::string& topic) { unclean_topics_.insert(topic); }
  void withdraw_unclean_election(const std::string& topic) {
    unclean_topics_.erase(unclean_topics_.find(topic));
  }
  bool permits_unclean_election(const std::string& topic) const {
    return unclean_topics_.contains(topic) || unclean_topics_.contains("");
  }
  // Whether a Pulsar policy that may concern the topic has changed during the run.
  bool has_changed_policies(const std::string& topic) const { return administered_.contains(topic); }
  Expiry expiry_of(const std::string& topic) const;
  // Whether the metadata log has committed no later epoch of the partition.
  bool is_rightful(const broker::Partition& leader) const;

 private:
  void see_configs(const controller::MetadataImage& image, const controller::TopicState& topic);
  void see_policies(const controller::MetadataImage& image, const controller::TopicState& topic);
  void see_limits(const std::string& topic, std::int64_t time_ms, std::int64_t size_bytes);
  void expect_trims(const std::string& topic, std::int64_t time_ms, std::int64_t size_bytes);
  void see_topic(const controller::TopicState* before, const controller::TopicState* now);
  void see_resource(const controller::MetadataImage& before, const controller::MetadataImage& now,
                    const controller::ConfigResource& resource);
  void see_cluster(const controller::MetadataImage& before, const controller::MetadataImage& now);
  void note(const clients::Audit::FactKey& key, std::string value);

  const cluster::Cluster& cluster_;
  clients::Audit& audit_;
  RetentionWatch& retention_;
  ExcuseWatch& excuses_;
  const controller::ConfigMap file_;
  clients::History::Moment now_ = 0;
  std::multiset<std::string> unclean_topics_;
  std::map<std::string, Expiry> expiries_;
  std::set<std::string> administered_;
  // By topic and broker, with the end of the metadata from which it was derived.
  std::map<std::pair<std::string, std::int32_t>, std::pair<controller::MetadataOffset, std::int64_t>>
      deduplication_ms_;
};

}  // namespace wt::harness::check
