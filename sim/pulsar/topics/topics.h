// The topics that this broker serves to Pulsar clients, loaded when the first client asks.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "sim/broker/broker.h"
#include "sim/network/continuation.h"
#include "sim/objects/client.h"
#include "sim/pulsar/policies/broker_settings.h"
#include "sim/pulsar/topics/topic.h"
#include "sim/pulsar/topics/topic_name.h"

namespace wt::pulsar {

class Transactions;

struct TopicsOptions {
  bool auto_create_topics = true;
  controller::ConfigMap settings;       // The brokers were started with these.
  std::int32_t replication_factor = 3;  // of topics that are created here, or as many as there are brokers
  CallOptions metadata;                 // how the store of the subscriptions' records is reached
  CallOptions objects;                  // how the store of the compacted copies is reached
  const Continuation* continuation = nullptr;  // It is the cluster's, and must be set.
  // These two are the cluster's and the broker's, and may be null.
  const DurationNs* clock_lead_ns = nullptr;  // The cluster's clock is so far ahead of real clients' clocks.
  HandOvers* hand_overs = nullptr;
  bool is_main_tls = false;
  // These are the addresses of the extra listeners, by broker and Listener::id().
  std::map<std::pair<controller::BrokerId, std::string>, controller::Endpoint> extra_endpoints;
  // The cluster keeps the subjects of clients' certificates here, by connection.
  const std::map<ConnectionId, std::string>* certificate_subjects = nullptr;
};

using TopicPtr = std::shared_ptr<Topic>;
using TopicOrRefusal = std::variant<TopicPtr, Refusal>;

class Topics final : public ProcessPart, public controller::MetadataListener {
 public:
  Topics(Process& process, Calls& calls, broker::Broker& broker, const TopicsOptions& options);

  const TopicsOptions& options() const noexcept { return options_; }
  broker::Broker& broker() noexcept { return broker_; }
  // The transaction service of this broker, which registers itself before the first client can connect.
  Transactions& transactions() const noexcept { return *transactions_; }
  void set_transactions(Transactions& service) noexcept { transactions_ = &service; }

  // The topic that a producer or consumer names, ready to serve it; created when it may be. Otherwise what
  // the client is told.
  Task<TopicOrRefusal> open(std::string name, bool may_create);

  // The result holds until the next suspension.
  BrokerSettings settings() const { return {broker_.image(), options_.settings}; }
  TopicLimits limits_for(const controller::MetadataImage& image, const controller::TopicState& topic) const;
  AutoCreation auto_creation(std::string_view name) const;
  // Returns whether the topic's namespace may have that many more topics or partitions.
  bool has_room_for(std::string_view name, std::int64_t count) const;
  // With 0 partitions the topic is non-partitioned.
  Task<std::optional<Refusal>> create(std::string kafka_name, std::int32_t partitions);

  // Returns false if this broker does not lead the partition (clearing.cc).
  Task<bool> drop_compacted_copy(std::string kafka_name, std::int32_t partition);

  // Stores what the cursors have left for later, before this broker stops.
  Task<void> store_cursors();

  // Null while no Pulsar client has asked for it here.
  TopicPtr loaded(const Uuid& topic_id, std::int32_t partition) const {
    const auto found = loaded_.find({topic_id, partition});
    return found == loaded_.end() ? nullptr : found->second;
  }

  bool is_in_memory(const std::string& name) const { return in_memory_.contains(name); }
  // Its clients are told to come back, and make it anew.
  void unload_in_memory(const std::string& name);
  // Non-persistent topics of a namespace that this broker serves.
  std::vector<std::string> in_memory_topics(std::string_view name_space) const;

  void on_metadata(const controller::ImagePtr& before, const controller::ImagePtr& now) override;

 private:
  using Key = std::pair<Uuid, std::int32_t>;

  TopicPtr load(const TopicPlace& place, std::shared_ptr<broker::Partition> partition, std::string name);
  // Returns null if this broker does not lead the partition.
  Task<TopicPtr> open_partition(std::string kafka_name, std::int32_t partition);
  Task<TopicOrRefusal> open_in_memory(std::string name, std::int32_t partition_index);
  void take_policies(const controller::MetadataImage& image, const controller::TopicState& topic);
  void forget(const controller::TopicState& deleted);
  TopicLimits limits_in_memory(const std::string& name) const;
  void drop_in_memory();
  // As long as some topic has policies about time or amount, or is in memory only.
  void start_to_care();
  Task<void> look_after();
  Task<void> care_for(std::string kafka_name, std::int32_t partition, std::int64_t elapsed_s);
  DueChecks due_checks(std::int64_t elapsed_s) const;
  std::int64_t check_period_s() const;
  bool is_in_use(const Topic& topic, const Key& key);
  Task<void> delete_if_inactive(TopicPtr topic, std::string kafka_name);
  // Records in the topic's properties whether a partition is inactive, and deletes the topic once all are.
  Task<void> mark_inactive(const Key& key, bool is_inactive);
  // Takes kOnlyPulsarProperty from a topic to which others have written. Returns whether it is known to fit.
  Task<bool> confirm_only_pulsar(TopicPtr topic);
  Task<void> delete_topic(const Uuid& topic_id);
  // Applies maxUnackedMessagesPerBroker (unacked_limit.cc).
  Task<void> limit_unacked();
  std::int64_t unacked_messages() const;

  Process& process_;
  broker::Broker& broker_;
  TopicsOptions options_;
  CursorStore cursors_;
  objects::ObjectClient objects_;
  Transactions* transactions_ = nullptr;
  std::map<Key, TopicPtr> loaded_;
  std::map<std::string, TopicPtr> in_memory_;
  std::set<Uuid> cared_for_;
  bool caring_ = false;
  // Since when no check has found a topic in use, and where its log ended then.
  std::map<Key, std::pair<TimeNs, std::int64_t>> inactive_;
  std::shared_ptr<RateLimiter> publish_limiter_ = std::make_shared<RateLimiter>();
  std::shared_ptr<RateLimiter> dispatch_limiter_ = std::make_shared<RateLimiter>();
  // This is the limit of each subscription while all of them together hold too many messages.
  std::optional<std::int64_t> unacked_while_blocked_;
};

}  // namespace wt::pulsar
