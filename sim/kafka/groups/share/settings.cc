#include "sim/kafka/groups/share/settings.h"

#include <algorithm>
#include <charconv>
#include <string>

#include "absl/strings/ascii.h"

namespace wt::kafka {
namespace {

// Reads an ISO 8601 duration such as P1DT2H3M4.5S, which the controller has validated, to whole seconds.
std::int64_t duration_ms(std::string_view text) {
  constexpr std::int64_t kMaxNumber = 1'000'000'000;
  std::int64_t total_s = 0;
  std::int64_t number = 0;
  bool in_fraction = false;
  for (const char c : text) {
    if (c == '.' || c == ',') in_fraction = true;
    if (absl::ascii_isdigit(c) && !in_fraction) number = std::min(kMaxNumber, number * 10 + (c - '0'));
    if (!absl::ascii_isalpha(c)) continue;
    total_s += number * (c == 'd' ? 86'400 : c == 'h' ? 3'600 : c == 'm' ? 60 : 1);
    number = 0;
  }
  return total_s * 1000;
}

}  // namespace

ShareSettings share_settings(const controller::MetadataImage& image, std::int32_t broker_id,
                             const GroupCoordinatorOptions& broker, std::string_view group) {
  const auto value_of = [&](const std::string& name) {
    if (const std::string* own = image.config(controller::ConfigResourceType::group, group, "share." + name))
      return absl::AsciiStrToLower(*own);
    for (const std::string& scope : {std::to_string(broker_id), std::string()}) {
      if (const std::string* set =
              image.config(controller::ConfigResourceType::broker, scope, "group.share." + name))
        return *set;
    }
    const auto found = broker.static_configs.find("group.share." + name);
    return found == broker.static_configs.end() ? std::string() : found->second;
  };
  const auto read = [&value_of](const std::string& name, std::int32_t& number) {
    const std::string text = value_of(name);
    std::from_chars(text.data(), text.data() + text.size(), number);
  };
  ShareSettings settings;
  read("session.timeout.ms", settings.session_timeout_ms);
  read("heartbeat.interval.ms", settings.heartbeat_interval_ms);
  // Consumer groups have no interval where the release has none, or where the cluster leaves out real delays.
  settings.assignment_interval_ms = broker.settings.consumer_assignment_interval_ms;
  read("assignment.interval.ms", settings.assignment_interval_ms);
  read("max.size", settings.max_size);
  read("max.share.sessions", settings.max_sessions);
  read("record.lock.duration.ms", settings.lock_duration_ms);
  read("delivery.count.limit", settings.delivery_count_limit);
  read("partition.max.record.locks", settings.max_record_locks);
  settings.read_committed = value_of("isolation.level") == "read_committed";
  settings.may_renew = value_of("renew.acknowledge.enable") != "false";
  const std::string reset = value_of("auto.offset.reset");
  settings.from_earliest = reset == "earliest";
  constexpr std::string_view kByDuration = "by_duration:";
  if (reset.starts_with(kByDuration))
    settings.from_ago_ms = duration_ms(std::string_view(reset).substr(kByDuration.size()));
  return settings;
}

bool has_share_groups(const controller::MetadataImage& image) {
  const auto level = image.features().find("share.version");
  return level != image.features().end() && level->second > 0;
}

}  // namespace wt::kafka
