#include "harness/check/judge/settings_watch.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "harness/check/judge/models.h"
#include "harness/check/judge/retention_watch.h"
#include "harness/core/journal/json_access.h"
#include "sim/config/rows.h"
#include "sim/controller/configs.h"
#include "sim/controller/names.h"

namespace wt::harness::scenario {
namespace {

constexpr std::int64_t kUsualRetention_ms = to_ms(kHour_ns) * 24 * 7;

bool has_usual_schema_rules(const cluster::ClusterOptions& options) {
  const auto concerns_schemas = [](const auto& config) {
    return config.first != "schemaCompatibilityStrategy" &&
           absl::StrContains(absl::AsciiStrToLower(config.first), "schema");
  };
  return !options.apache_schema_rules && !options.documented_schema_rules && options.schema_auto_update &&
         std::ranges::none_of(options.static_configs, concerns_schemas);
}

}  // namespace

void SettingsWatch::see(const cluster::json::object& call, const cluster::Cluster& cluster) {
  const std::string word = json_access::text_at(call, "do");
  const std::string api = json_access::text_at(call, "api");
  if (word == "set_configs" || word == "pulsar_admin_request" || api.ends_with("AlterConfigs")) look(cluster);
  if (word == "delete_records" || word == "clear_topic") trimmed_.insert(json_access::text_at(call, "topic"));
  if (word == "reset") may_be_cleared_ = true;
  if (word == "reset" || api == "DeleteRecords") may_trim_any_ = true;
  if (word == "pulsar_admin_request" && call.contains("method") && call.at("method") != "GET" &&
      topic_losing_schemas(json_access::text_at(call, "method"), json_access::text_at(call, "path")).empty())
    has_changed_policies_ = true;
}

void SettingsWatch::look(const cluster::Cluster& cluster) {
  const controller::ImagePtr image = cluster.image();
  if (image == nullptr) return;
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (controller::is_internal_topic(topic.name)) return;
    const PulsarRetention of_pulsar = pulsar_retention_of(cluster, topic);
    if (of_pulsar.time_ms >= 0 || of_pulsar.size_bytes >= 0) trimmed_.insert(topic.name);
    for (const std::int32_t broker : cluster.broker_ids()) {
      const config::Resolver configs = controller::topic_configs(*image, topic.name, broker);
      if (configs.text(config::topic::kMessageTimestampType) == "LogAppendTime")
        append_times_.insert(topic.name);
      if (configs.text(config::topic::kCleanupPolicy) != "delete" ||
          configs.get(config::topic::kRetentionBytes) >= 0 ||
          configs.get(config::topic::kRetentionMs) < kUsualRetention_ms)
        trimmed_.insert(topic.name);
    }
  });
}

void SettingsWatch::complete(const cluster::Cluster& cluster, clients::Audit& audit) const {
  audit.append_times = append_times_;
  audit.may_be_cleared = may_be_cleared_;
  audit.may_be_trimmed = trimmed_;
  if (!has_changed_policies_ && has_usual_schema_rules(cluster.options()))
    audit.schema_strategy = cluster.options().schema_compatibility_strategy;
  const controller::ImagePtr image = cluster.image();
  if (image == nullptr) return;
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (may_trim_any_ || audit.duration_ms >= kUsualRetention_ms) audit.may_be_trimmed.insert(topic.name);
    const std::string* const format = topic.property("kafkaEntryFormat");
    const bool is_default = format == nullptr || (cluster.options().ursa && *format == "pulsar_non_batched");
    if (!has_changed_policies_) audit.entry_formats[topic.name] = is_default ? "pulsar" : *format;
  });
}

}  // namespace wt::harness::scenario
