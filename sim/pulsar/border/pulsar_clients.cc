#include "sim/pulsar/border/pulsar_clients.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "sim/config/rows.h"
#include "sim/controller/configs.h"
#include "sim/controller/names.h"
#include "sim/formats/records/kafka_view.h"
#include "sim/formats/records/record.h"
#include "sim/kernel/warnings.h"
#include "sim/pulsar/border/rules.h"

namespace wt::pulsar {
namespace {

void warn_of_config(const broker::Partition& partition, const config::Def& def, const char* predicate) {
  broker::Border& border = *partition.settings().border;
  if (!border.wants_warning(def.name, reach_of(def.name))) return;
  warn_of_passed_rule(border, def.name,
                      absl::StrCat("A Pulsar producer writes to ", partition.identity().topic, predicate,
                                   ", which would stop a Kafka producer (", std::string(def.name), ")."));
}

// Kafka's default size is no concern of a topic that only Pulsar clients use.
bool has_kafka_size_limit(broker::Broker& broker, const broker::PartitionIdentity& identity) {
  return broker.traffic().find(identity.topic_id, identity.index) != nullptr ||
         controller::topic_configs(broker.image(), identity.topic, broker.id())
             .find(config::topic::kMaxMessageBytes);
}

// Only the limits that somebody has changed count here.
void check_records(const broker::Partition& partition, const formats::Entry& entry) {
  static const broker::PartitionSettings kUsual;
  const broker::PartitionSettings& settings = partition.settings();
  const bool keeps_time = settings.timestamp_type == formats::TimestampType::kCreateTime;
  const bool limits_age = keeps_time && settings.timestamp_before_max_ms != kUsual.timestamp_before_max_ms;
  const bool limits_lead = keeps_time && settings.timestamp_after_max_ms != kUsual.timestamp_after_max_ms;
  const bool limits_size = settings.max_record_bytes != kUsual.max_record_bytes;
  if (!settings.compacted && !limits_age && !limits_lead && !limits_size) return;
  const Slice batch = formats::kafka_batch_of_pulsar_entry(entry);
  const auto header = formats::parse_batch_header(batch.bytes());
  if (!header.ok() || header->control()) return;
  const std::int64_t now_ms = entry.header.append_time_ms;
  formats::RecordReader reader(*header, batch.bytes().subspan(formats::kBatchHeader_bytes));
  for (formats::RecordView record; reader.next(record);) {
    if (settings.compacted && !record.key)
      warn_of_config(partition, config::topic::kCleanupPolicy, ", a compacted topic, without a key");
    if (limits_age && record.timestamp < now_ms - settings.timestamp_before_max_ms)
      warn_of_config(partition, config::topic::kMessageTimestampBeforeMaxMs, " with too old a timestamp");
    if (limits_lead && record.timestamp > now_ms &&
        record.timestamp - now_ms > settings.timestamp_after_max_ms)
      warn_of_config(partition, config::topic::kMessageTimestampAfterMaxMs,
                     " with a timestamp in the future");
    if (limits_size && std::cmp_greater(record.size_bytes, settings.max_record_bytes))
      warn_of_config(partition, config::topic::kMaxDecompressedMessageBytes, " with too large a record");
  }
}

}  // namespace

void check_topic_configs(broker::Broker& broker, const broker::Partition& partition,
                         const formats::Entry& entry) {
  const broker::PartitionSettings& settings = partition.settings();
  // The log of a non-persistent topic has no border, and Kafka clients do not see it.
  if (settings.border == nullptr) return;
  if (std::cmp_greater(entry.payload.size(), settings.max_message_bytes) &&
      has_kafka_size_limit(broker, partition.identity()))
    warn_of_config(partition, config::topic::kMaxMessageBytes, " with too large a batch");
  if (!partition.enough_in_sync())
    warn_of_config(partition, config::topic::kMinInsyncReplicas, " while too few replicas are in sync");
  check_records(partition, entry);
}

void check_acls(Topics& topics, std::string_view role, controller::AclOperation operation,
                std::string_view topic) {
  if (!topics.options().acls_allow) return;
  const TopicPlace place = find_topic(topics.broker().image(), topic);
  if (place.standing == TopicStanding::bad_name || place.standing == TopicStanding::in_memory) return;
  const std::string user(role.empty() ? "ANONYMOUS" : role);
  if (topics.options().acls_allow(user, operation, place.kafka_name)) return;
  const std::string name(controller::acl_name(operation));
  warn_of_passed_rule(*topics.broker().border(), "acl." + name,
                      absl::StrCat("A Pulsar client passes Kafka's ACLs, which do not allow User:", user,
                                   " the operation ", name, " on ", place.kafka_name, "."));
}

void check_acls(Topics& topics, std::string_view role, controller::AclOperation operation,
                const Topic& topic) {
  if (topics.options().acls_allow && topic.is_kept())
    check_acls(topics, role, operation,
               controller::full_topic_name(topic.shared_partition()->identity().topic));
}

void warn_of_subscription_name(Kernel& kernel, std::string_view problem) {
  warn_of_difference(kernel, "subscription_name", std::string(problem) + ". A real Pulsar would accept it.");
}

}  // namespace wt::pulsar
