#include "sim/kafka/groups/share/settings.h"

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "sim/config/rows.h"
#include "sim/controller/configs.h"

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

std::int16_t share_version(const controller::MetadataImage& image) {
  const auto level = image.features().find("share.version");
  return level == image.features().end() ? std::int16_t{0} : level->second;
}

}  // namespace

ShareSettings share_settings(const controller::MetadataImage& image, std::int32_t broker_id,
                             const GroupCoordinatorOptions& broker, std::string_view group) {
  const config::Resolver configs =
      controller::group_configs(image, group, broker_id).with(config::Source::file, broker.static_configs);
  ShareSettings settings;
  settings.session_timeout_ms = configs.get(config::group::kShareSessionTimeoutMs);
  settings.heartbeat_interval_ms = configs.get(config::group::kShareHeartbeatIntervalMs);
  // Consumer groups have no interval where the release has none, or where the cluster leaves out real delays.
  settings.assignment_interval_ms =
      static_cast<std::int32_t>(configs.number(config::group::kShareAssignmentIntervalMs)
                                    .value_or(broker.settings.consumer_assignment_interval_ms));
  settings.max_size = configs.get(config::broker::kGroupShareMaxSize);
  settings.max_sessions = configs.get(config::broker::kGroupShareMaxShareSessions);
  settings.lock_duration_ms = configs.get(config::group::kShareRecordLockDurationMs);
  settings.delivery_count_limit = configs.get(config::group::kShareDeliveryCountLimit);
  settings.max_record_locks = configs.get(config::group::kSharePartitionMaxRecordLocks);
  settings.read_committed = configs.get(config::group::kShareIsolationLevel) == "read_committed";
  settings.may_renew = configs.get(config::group::kShareRenewAcknowledgeEnable);
  constexpr std::int16_t kFirstVersionWithDeadLetters = 2;
  settings.has_dead_letter_topic = !configs.get(config::group::kErrorsDeadletterqueueTopicName).empty() &&
                                   share_version(image) >= kFirstVersionWithDeadLetters;
  const std::string reset =
      absl::AsciiStrToLower(std::string(configs.get(config::group::kShareAutoOffsetReset)));
  settings.from_earliest = reset == "earliest";
  constexpr std::string_view kByDuration = "by_duration:";
  if (reset.starts_with(kByDuration))
    settings.from_ago_ms = duration_ms(std::string_view(reset).substr(kByDuration.size()));
  return settings;
}

bool has_share_groups(const controller::MetadataImage& image) {
  return share_version(image) > 0;
}

}  // namespace wt::kafka
