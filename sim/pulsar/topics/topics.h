// The topics that this broker serves to Pulsar clients, loaded when the first client asks.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "sim/broker/broker.h"
#include "sim/pulsar/topics/topic.h"
#include "sim/pulsar/topics/topic_name.h"

namespace wt::pulsar {

struct TopicsOptions {
  bool auto_create_topics = true;
  std::int32_t replication_factor = 3;  // of topics that are created here, or as many as there are brokers
  CallOptions metadata;                 // how the store of the subscriptions' records is reached
};

using TopicPtr = std::shared_ptr<Topic>;
using TopicOrRefusal = std::variant<TopicPtr, Refusal>;

class Topics final : public ProcessPart, public controller::MetadataListener {
 public:
  Topics(Process& process, Calls& calls, broker::Broker& broker, const TopicsOptions& options);

  const TopicsOptions& options() const noexcept { return options_; }
  broker::Broker& broker() noexcept { return broker_; }

  // The topic that a producer or consumer names, ready to serve it; created when it may be. Otherwise what
  // the client is told.
  Task<TopicOrRefusal> open(std::string name, bool may_create);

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

  Task<std::optional<Refusal>> create(std::string kafka_name);
  TopicPtr load(const TopicPlace& place, std::shared_ptr<broker::Partition> partition, std::string name);
  Task<TopicOrRefusal> open_in_memory(std::string name, std::int32_t partition_index);
  void take_policies(const controller::MetadataImage& image, const controller::TopicState& topic);
  void forget(const controller::TopicState& deleted);
  TopicLimits limits_in_memory(const std::string& name) const;
  void drop_in_memory();
  // As long as some topic has policies about time or amount, or is in memory only.
  void start_to_care();
  Task<void> look_after();
  Task<void> care_for(std::string kafka_name, std::int32_t partition);

  Process& process_;
  broker::Broker& broker_;
  TopicsOptions options_;
  CursorStore cursors_;
  std::map<Key, TopicPtr> loaded_;
  std::map<std::string, TopicPtr> in_memory_;
  std::set<Uuid> cared_for_;
  bool caring_ = false;
};

}  // namespace wt::pulsar
