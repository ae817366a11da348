#include "harness/check/judge/retention_watch.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <set>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "harness/check/history/history_kept.h"
#include "harness/check/history/history_losses.h"
#include "harness/check/history/history_removals.h"
#include "harness/core/journal/json_access.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"
#include "sim/controller/configs.h"
#include "sim/controller/names.h"
#include "sim/controller/policies.h"
#include "sim/pulsar/policies/policies.h"

namespace wt::harness::scenario {
namespace {

constexpr std::int32_t kEachPartition = -1;
constexpr std::int64_t kAllOffsets = std::numeric_limits<std::int64_t>::max();
// A batch's header, a record's framing and a marker are all smaller.
constexpr std::int64_t kMostFraming_bytes = 512;
// With this broker config, Pulsar empties a topic that nobody uses.
constexpr std::string_view kInactiveTopicsKey = "brokerDeleteInactiveTopicsEnabled";

void lower_limit(std::optional<std::int64_t>& limit, std::int64_t value) {
  if (value >= 0) limit = std::min(limit.value_or(value), value);
}

void raise_deletion(std::int64_t& bound, const cluster::json::value& request) {
  const std::int64_t offset = json_access::number_at(request, "offset", -1);
  // A retry of a deletion of all records may arrive at any later time.
  bound = std::max(bound, offset < 0 ? kAllOffsets : offset);
}

std::string kafka_topic_at(json_access::Members from, std::string_view field) {
  const std::string name = json_access::text_at(from, field);
  return name.empty() ? name : controller::kafka_topic_name(name);
}

// Returns the topic of a `clear_topic`, the empty name for a `reset`, and nothing for another command.
std::optional<std::string> cleared_topic(const cluster::json::object& call) {
  const std::string word = json_access::text_at(call, "do");
  if (word == "clear_topic") return kafka_topic_at(call, "topic");
  return word == "reset" ? std::optional<std::string>("") : std::nullopt;
}

}  // namespace

PulsarRetention pulsar_retention_of(const cluster::Cluster& cluster, const controller::TopicState& topic) {
  const auto name = controller::parse_topic_name(topic.name);
  if (!name) return {};
  const controller::ImagePtr image = cluster.image();
  const auto& configs = cluster.options().static_configs;
  const bool has_policy =
      controller::own_policy(topic, "retention") != nullptr ||
      controller::find_policy(*image, controller::namespace_resource(name->tenant + "/" + name->name_space),
                              "retention") != nullptr;
  if (!has_policy && !configs.contains("defaultRetentionTimeInMinutes") &&
      !configs.contains("defaultRetentionSizeInMB"))
    return {};
  const cluster::json::object policy =
      cluster::parse_object(pulsar::policy_of(*image, topic, "retention", {configs.begin(), configs.end()}))
          .value_or(cluster::json::object());
  const auto amount_of = [&policy](const char* member) {
    return std::clamp<std::int64_t>(json_access::number_at(policy, member), -1,
                                    std::numeric_limits<std::int32_t>::max());
  };
  const std::int64_t minutes = amount_of("retentionTimeInMinutes");
  const std::int64_t size_mb = amount_of("retentionSizeInMB");
  if (!has_policy && minutes == 0 && size_mb == 0) return {};
  return {minutes * 60'000, size_mb > 0 ? size_mb << 20 : -1};
}

void RetentionWatch::see(const cluster::json::object& call, const cluster::Cluster& cluster) {
  const std::string word = json_access::text_at(call, "do");
  // What a config has permitted stays permitted when it changes.
  if (word == "set_configs" || word == "request" || word == "delete_topic" || word == "pulsar_admin_request")
    note_configs(cluster);
  if (json_access::Members(json_access::member(call, "configs")).find(kInactiveTopicsKey) != nullptr)
    give_up();
  if (const auto topic = cleared_topic(call)) ++permissions_[*topic].open_clearings;
  if (word == "request" && json_access::text_at(call, "api") == "DeleteRecords") see_raw_deletion(call);
  if (word == "delete_records") {
    const auto partition = json_access::number_at<std::int32_t>(call, "partition");
    raise_deletion(permissions_[kafka_topic_at(call, "topic")].deleted_before[partition], call);
  }
  see_records(call);
}

void RetentionWatch::see_raw_deletion(const cluster::json::object& call) {
  const auto body = cluster::parse_object(json_access::text_at(call, "body"));
  if (!body.ok()) return give_up();
  for (const cluster::json::value& topic : json_access::items(json_access::member(*body, "topics"))) {
    for (const cluster::json::value& one : json_access::items(json_access::member(topic, "partitions")))
      raise_deletion(permissions_[kafka_topic_at(topic, "name")].deleted_before[kEachPartition], one);
  }
}

void RetentionWatch::see_records(const cluster::json::object& call) {
  const auto note = [&](json_access::Members record) {
    for (const char* const field : {"headers", "header_list"}) {
      if (const cluster::json::value* const headers = record.find(field))
        most_header_bytes_ =
            std::max<std::int64_t>(most_header_bytes_, std::ssize(cluster::json::serialize(*headers)));
    }
    if (const auto time_ms = json_access::optional_number(json_access::member(record, "timestamp_ms"))) {
      std::int64_t& oldest_ms =
          oldest_timestamps_ms_.try_emplace(kafka_topic_at(call, "topic"), *time_ms).first->second;
      oldest_ms = std::min(oldest_ms, *time_ms);
    }
  };
  note(call);
  for (const cluster::json::value& record : json_access::items(json_access::member(call, "records")))
    note(record);
}

void RetentionWatch::see_success(const cluster::json::object& call, Moment now) {
  const auto topic = cleared_topic(call);
  if (!topic) return;
  --permissions_[*topic].open_clearings;
  permissions_[*topic].cleared_until = now;
}

// Pulsar's retention policies only lengthen what these configs keep.
void RetentionWatch::note_configs(const cluster::Cluster& cluster) {
  const controller::ImagePtr image = cluster.image();
  if (image == nullptr) return;
  if (cluster.options().static_configs.contains(std::string(kInactiveTopicsKey))) give_up();
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (controller::is_internal_topic(topic.name)) return;
    Permission& permission = permissions_[topic.name];
    if (topic.name.starts_with("non-persistent:")) permission.deleted_before[kEachPartition] = kAllOffsets;
    const PulsarRetention of_pulsar = pulsar_retention_of(cluster, topic);
    lower_limit(permission.retention_ms, of_pulsar.time_ms);
    lower_limit(permission.retention_bytes, of_pulsar.size_bytes);
    for (const std::int32_t broker : cluster.broker_ids()) {
      const config::Resolver configs = controller::topic_configs(*image, topic.name, broker);
      if (!config::list_contains(configs.text(config::topic::kCleanupPolicy), "delete")) continue;
      lower_limit(permission.retention_ms, configs.get(config::topic::kRetentionMs));
      lower_limit(permission.retention_bytes, configs.get(config::topic::kRetentionBytes));
      // Whole segments go, so `kept_bytes` promises less than it says.
      if (cluster.options().kept_bytes > 0)
        lower_limit(permission.retention_bytes, cluster.options().kept_bytes / 2);
    }
  });
}

RetentionWatch::Permission RetentionWatch::permission_in(const std::string& topic) const {
  const auto own = permissions_.find(topic);
  Permission permission = own == permissions_.end() ? Permission() : own->second;
  const auto all = permissions_.find("");
  if (all == permissions_.end()) return permission;
  permission.cleared_until = std::max(permission.cleared_until, all->second.cleared_until);
  permission.open_clearings += all->second.open_clearings;
  for (const auto& [partition, offset] : all->second.deleted_before)
    permission.deleted_before[partition] = std::max(permission.deleted_before[partition], offset);
  return permission;
}

void RetentionWatch::look(cluster::Cluster& cluster, Moment now) {
  const std::int64_t now_ms = to_ms(cluster.kernel().now());
  // Steps at one instant add no time, and a log start that they move is seen at the next one.
  if (!times_ms_.empty() && times_ms_.back().second == now_ms) return;
  times_ms_.emplace_back(now, now_ms);
  look_at_logs(cluster, now);
}

void RetentionWatch::look_at_logs(cluster::Cluster& cluster, Moment now) {
  const std::int64_t now_ms = to_ms(cluster.kernel().now());
  const controller::ImagePtr image = cluster.image();
  if (image == nullptr) return;
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (controller::is_internal_topic(topic.name)) return;
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
      const auto view = cluster.partition(topic.name, number);
      if (!view || !view->writable || view->log_start <= 0) continue;
      std::vector<Trim>& trims = trims_[{topic.name, number}];
      if (!trims.empty() && trims.back().start == view->log_start) continue;
      note_configs(cluster);
      trims.push_back({now, now_ms, view->log_start, view->leo, permission_in(topic.name)});
    }
  });
}

std::int64_t RetentionWatch::deleted_before(const Trim& trim, std::int32_t partition) {
  std::int64_t offset = 0;
  for (const auto& [number, bound] : trim.permission.deleted_before) {
    if (number == partition || number == kEachPartition) offset = std::max(offset, bound);
  }
  return offset;
}

// Returns whether a clearing or retention explains that the record is gone.
bool RetentionWatch::may_go(const clients::History::Write& write, const Trim& trim,
                            std::int64_t record_bytes) const {
  const Permission& permission = trim.permission;
  if (permission.open_clearings > 0 || write.begun < permission.cleared_until) return true;
  const std::int64_t most_behind_bytes = (trim.end - std::max<std::int64_t>(write.offset, 0)) * record_bytes;
  if (permission.retention_bytes && most_behind_bytes >= *permission.retention_bytes) return true;
  if (!permission.retention_ms) return false;
  const auto later =
      std::ranges::lower_bound(times_ms_, write.begun, {}, &std::pair<Moment, std::int64_t>::first);
  std::int64_t oldest_ms = later == times_ms_.begin() ? 0 : std::prev(later)->second;
  if (const auto chosen = oldest_timestamps_ms_.find(write.place.first);
      chosen != oldest_timestamps_ms_.end())
    oldest_ms = std::min(oldest_ms, std::max<std::int64_t>(chosen->second, 0));
  return trim.time_ms - oldest_ms > *permission.retention_ms;
}

std::optional<clients::Anomaly> RetentionWatch::check(const clients::History& history,
                                                      const clients::Audit& audit) const {
  if (!is_retention_known_ || trims_.empty()) return std::nullopt;
  const clients::WriteIndex writes(history, audit);
  const clients::Removals removals(history, audit, writes);
  std::int64_t record_bytes = 0;
  for (const clients::History::Write& write : history.writes)
    record_bytes =
        std::max<std::int64_t>(record_bytes, std::ssize(write.value) + std::ssize(write.key.value_or("")));
  record_bytes += most_header_bytes_ + kMostFraming_bytes;
  std::set<std::pair<clients::History::Place, std::string_view>> kept;
  for (const clients::History::Read& read : history.reads) {
    if (read.client == writes.reader_of_all()) kept.emplace(read.place, read.value);
  }
  for (const auto& [place, trims] : trims_) {
    // A raw Produce can add records of any size.
    const bool has_others = audit.deleted.contains(place.first);
    std::int64_t unplaced = 0;  // Pulsar's messages have no offset, so only their number tells.
    for (const clients::History::Write* const write : writes.writes_in(place)) {
      if (write->fate != clients::Fate::done || !clients::is_in_present_topic(*write, audit) ||
          clients::may_be_lost(audit, place, write->offset, false))
        continue;
      const bool is_unplaced = write->offset < 0;
      if (is_unplaced && (audit.compacted.contains(place.first) || kept.contains({place, write->value}) ||
                          writes.fate_of(*write) != clients::Fate::done))
        continue;
      const auto takes_it = [write](const Trim& one) {
        return one.seen >= write->begun && one.start > write->offset;
      };
      const auto first = std::ranges::find_if(trims, takes_it);
      if (first == trims.end()) continue;
      const Trim& trim = is_unplaced ? trims.back() : *first;
      if (may_go(*write, trim, record_bytes) || (has_others && trim.permission.retention_bytes)) continue;
      // Retention judges a segment by the records that the cleaner has left in it, which may be older.
      if (trim.permission.retention_ms && removals.may_be_compacted(*write, trim.seen + 1)) continue;
      if ((is_unplaced ? unplaced++ : write->offset) < deleted_before(trim, place.second)) continue;
      return clients::Anomaly{
          "lost", absl::StrCat("The log of ", place.first, "-", place.second, " starts at offset ",
                               trim.start, ", although neither its retention nor a deletion permits '",
                               write->value, "' of '", history.clients[write->client].name, "' to go.")};
    }
  }
  return std::nullopt;
}

}  // namespace wt::harness::scenario
