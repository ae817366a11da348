// Compares what Kafka clients do on this broker with Pulsar's policies, settings and access modes.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "sim/broker/border.h"
#include "sim/broker/pulsar_rules.h"
#include "sim/pulsar/schemas/store.h"
#include "sim/pulsar/topics/topics.h"

namespace wt::pulsar {

class KafkaClientWatch final : public ProcessPart,
                               public broker::PulsarRules,
                               public controller::MetadataListener {
 public:
  KafkaClientWatch(Topics& topics, SchemaStore& schemas, std::int64_t max_message_bytes);

  void note_produce(broker::Partition& partition, const broker::ClientTraffic::Counted& records) override;
  void note_fetch(broker::Partition& partition, const broker::ClientTraffic::Counted& records) override;
  void note_partitions(const std::string& topic, std::int32_t count) override;
  bool admit_automatic_creation(const std::string& topic, bool by_kafka) override;

  void on_metadata(const controller::ImagePtr& before, const controller::ImagePtr& now) override;

 private:
  // The limiters see only Kafka's traffic, and slow nobody down.
  struct Watched {
    TopicLimits limits;
    bool enforces_schemas = false;
    bool is_disabled = false;
    RateLimiter publish;
    RateLimiter dispatch;
    bool is_reading_schemas = false;
    bool is_reading_backlog = false;
  };
  using WatchedPtr = std::shared_ptr<Watched>;

  // Returns null, and tells the partition so, if no rule can concern it.
  WatchedPtr watched(broker::Partition& partition);
  bool has_only_defaults(const broker::Partition& partition) const;
  void check_producers(const broker::Partition& partition, const TopicLimits& limits);
  Task<void> check_backlog(std::string name, WatchedPtr state, std::int64_t added_bytes,
                           std::int64_t end_offset);
  Task<void> check_schemas(std::string topic, WatchedPtr state);
  void warn(std::string_view rule, const std::string& topic, const char* action, const char* predicate);

  Topics& topics_;
  SchemaStore& schemas_;
  broker::Broker& broker_;
  broker::Border& border_;
  std::int64_t max_message_bytes_;
  std::map<std::pair<Uuid, std::int32_t>, WatchedPtr> watched_;
  RateLimiter broker_publish_;
  RateLimiter broker_dispatch_;
};

}  // namespace wt::pulsar
