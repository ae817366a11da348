#include "sim/controller/config_defs.h"

#include <algorithm>
#include <charconv>
#include <cmath>  // float-ok: Some configs are doubles.
#include <limits>
#include <set>

#include "absl/strings/ascii.h"
#include "sim/formats/text/nearest_name.h"

namespace wt::controller {
namespace {

std::string_view trimmed(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(" \t\r\n") - first + 1);
}

Error invalid_value(const ConfigDef& def, std::string_view value, const std::string& why) {
  return Error(ErrorCode::kInvalidConfig, "Invalid value " + std::string(value) + " for configuration " +
                                              std::string(def.name) + ": " + why);
}

// Whole numbers, with a sign or not.
std::optional<std::int64_t> parse_whole(std::string_view text) {
  if (text.starts_with('+')) {
    text.remove_prefix(1);
    if (text.starts_with('-')) return std::nullopt;
  }
  std::int64_t number = 0;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), number);
  if (result.ec != std::errc() || result.ptr != text.data() + text.size()) return std::nullopt;
  return number;
}

Error check_whole(const ConfigDef& def, std::string_view value, std::int64_t low, std::int64_t high,
                  std::string_view type_name) {
  const auto number = parse_whole(value);
  if (!number || *number < low || *number > high)
    return invalid_value(def, value, "Not a number of type " + std::string(type_name));
  const std::string shown = std::to_string(*number);
  const bool has_low = def.rule == ConfigRule::at_least || def.rule == ConfigRule::between;
  if (has_low && *number < def.low)
    return invalid_value(def, shown, "Value must be at least " + std::to_string(def.low));
  if (def.rule == ConfigRule::between && *number > def.high)
    return invalid_value(def, shown, "Value must be no more than " + std::to_string(def.high));
  if (def.rule == ConfigRule::gzip_level && *number != -1 && (*number < def.low || *number > def.high))
    return invalid_value(def, shown, "Value must be between 1 and 9 or equal to -1");
  return {};
}

using Double = double;  // float-ok: The value of the config is one, and nothing is computed with it.

// Prints as Java's Double.toString() does.
std::string double_text(Double number) {
  if (std::isnan(number)) return "NaN";
  if (std::isinf(number)) return number < 0 ? "-Infinity" : "Infinity";
  const Double size = number < 0 ? -number : number;
  const bool is_plain = size == 0 || (size * 1000 >= 1 && size < 10'000'000);
  char buffer[40];
  const auto result = std::to_chars(buffer, buffer + sizeof(buffer), number,
                                    is_plain ? std::chars_format::fixed : std::chars_format::scientific);
  const std::string_view text(buffer, result.ptr);
  std::string digits(text.substr(0, text.find('e')));
  if (digits.find('.') == std::string::npos) digits += ".0";
  if (is_plain) return digits;
  return digits + "E" + std::to_string(parse_whole(text.substr(text.find('e') + 1)).value_or(0));
}

// Accepts what Java's Double.parseDouble() accepts.
std::optional<Double> parse_double(std::string_view text) {
  using Limits = std::numeric_limits<Double>;
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  if (text == "NaN") return Limits::quiet_NaN();
  if (text == "Infinity") return is_negative ? -Limits::infinity() : Limits::infinity();
  if (text.empty() || std::string_view("0123456789.").find(text.front()) == std::string_view::npos)
    return std::nullopt;
  if (std::string_view("fFdD").find(text.back()) != std::string_view::npos) text.remove_suffix(1);
  const bool is_hex = (text.starts_with("0x") || text.starts_with("0X")) &&
                      text.find_first_of("pP") != std::string_view::npos;
  if (is_hex) text.remove_prefix(2);
  Double number = 0;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), number,
                                      is_hex ? std::chars_format::hex : std::chars_format::general);
  if (result.ec == std::errc::invalid_argument || result.ptr != text.data() + text.size())
    return std::nullopt;
  // Beyond the range, the sign of the exponent says on which side.
  if (result.ec != std::errc()) number = text.find('-') == std::string_view::npos ? Limits::infinity() : 0;
  return is_negative ? -number : number;
}

Error check_double(const ConfigDef& def, std::string_view value) {
  const std::optional<Double> number = parse_double(value);
  if (!number) return invalid_value(def, value, "Not a number of type DOUBLE");
  if (def.rule != ConfigRule::between) return {};
  if (*number < static_cast<Double>(def.low))
    return invalid_value(def, double_text(*number), "Value must be at least " + std::to_string(def.low));
  if (*number > static_cast<Double>(def.high))
    return invalid_value(def, double_text(*number), "Value must be no more than " + std::to_string(def.high));
  return {};
}

bool is_one_of(std::string_view value, std::string_view values) {
  while (!values.empty()) {
    const std::size_t comma = values.find(',');
    if (trimmed(values.substr(0, comma)) == value) return true;
    if (comma == std::string_view::npos) return false;
    values.remove_prefix(comma + 1);
  }
  return false;
}

// "partition:broker", both whole numbers.
bool is_throttled_replica(std::string_view text) {
  const std::size_t colon = text.find(':');
  const auto digits = [](std::string_view part) {
    return !part.empty() && part.find_first_not_of("0123456789") == std::string_view::npos;
  };
  return colon != std::string_view::npos && digits(text.substr(0, colon)) && digits(text.substr(colon + 1));
}

std::string joined(const std::vector<std::string>& parts, std::string_view between) {
  std::string text;
  for (const std::string& part : parts) {
    if (!text.empty()) text += between;
    text += part;
  }
  return text;
}

Error check_throttled(const ConfigDef& def, const std::vector<std::string>& parts) {
  if (parts.size() == 1 && parts.front() == "*") return {};
  const auto is_valid = [](const std::string& part) { return part.empty() || is_throttled_replica(part); };
  if (std::ranges::all_of(parts, is_valid)) return {};
  const std::string name(def.name);
  return invalid_value(def, "[" + joined(parts, ", ") + "]",
                       name +
                           " must be the literal '*' or a list of replicas in the following format: "
                           "[partitionId]:[brokerId],[partitionId]:[brokerId],...");
}

Error check_list(const ConfigDef& def, std::string_view value) {
  const std::vector<std::string> parts = split_list(value);
  if (def.rule == ConfigRule::throttled_replicas) return check_throttled(def, parts);
  if (def.rule == ConfigRule::not_empty && parts.empty()) {
    return Error(ErrorCode::kInvalidConfig,
                 "Configuration '" + std::string(def.name) +
                     "' must not be empty. Valid values include: any non-empty value");
  }
  // The lists of client metrics have no synonym, and no check of their items.
  if (def.rule == ConfigRule::none && def.broker_synonym.empty()) return {};
  for (const std::string& part : parts) {
    if (part.empty())
      return Error(ErrorCode::kInvalidConfig,
                   "Configuration '" + std::string(def.name) + "' values must not be empty.");
  }
  for (const std::string& part : parts) {
    if (def.rule == ConfigRule::list_of && !is_one_of(part, def.values))
      return invalid_value(def, part, "String must be one of: " + std::string(def.values));
  }
  return {};
}

bool equal_ignoring_case(std::string_view a, std::string_view b) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
  return a.size() == b.size() &&
         std::equal(a.begin(), a.end(), b.begin(), [&](char x, char y) { return lower(x) == lower(y); });
}

}  // namespace

std::vector<std::string> split_list(std::string_view text) {
  std::vector<std::string> parts;
  text = trimmed(text);
  if (text.empty()) return parts;
  for (;;) {
    const std::size_t comma = text.find(',');
    parts.emplace_back(trimmed(text.substr(0, comma)));
    if (comma == std::string_view::npos) return parts;
    text.remove_prefix(comma + 1);
  }
}

std::span<const ConfigDef> config_defs(ConfigResourceType type, int release) {
  switch (type) {
    case ConfigResourceType::topic:
      return topic_config_defs(release);
    case ConfigResourceType::broker:
      return broker_config_defs(release);
    case ConfigResourceType::group:
      return group_config_defs(release);
    case ConfigResourceType::client_metrics:
      return client_metrics_config_defs();
    case ConfigResourceType::unknown:
      break;
  }
  return {};
}

const ConfigDef* find_config(std::span<const ConfigDef> defs, std::string_view name) {
  const auto it = std::partition_point(defs.begin(), defs.end(),
                                       [name](const ConfigDef& def) { return def.name < name; });
  return it != defs.end() && it->name == name ? &*it : nullptr;
}

const ConfigDef* find_any_config(ConfigResourceType type, std::string_view name, int release) {
  const ConfigDef* const listed = find_config(config_defs(type, release), name);
  return listed != nullptr ? listed : find_config(internal_config_defs(type, release), name);
}

std::string nearest_config_hint(ConfigResourceType type, std::string_view name) {
  if (find_any_config(type, name) != nullptr) return "";
  NearestName nearest(name);
  for (const auto defs : {config_defs(type), internal_config_defs(type)}) {
    for (const ConfigDef& def : defs) nearest.offer(def.name);
  }
  return nearest.hint();
}

std::string normalized_config_value(const ConfigDef& def, std::string_view value) {
  value = trimmed(value);
  if (!validate_config_value(def, value).ok()) return std::string(value);
  if (def.type == ConfigType::boolean) return equal_ignoring_case(value, "true") ? "true" : "false";
  if (def.type == ConfigType::floating) return double_text(*parse_double(value));
  if (def.type == ConfigType::integer || def.type == ConfigType::short_integer ||
      def.type == ConfigType::long_integer)
    return std::to_string(*parse_whole(value));
  if (def.type != ConfigType::list) return std::string(value);
  std::vector<std::string> items;
  std::set<std::string> seen;
  for (std::string& item : split_list(value)) {
    if (seen.insert(item).second) items.push_back(std::move(item));
  }
  return joined(items, ",");
}

void normalize_configs(ConfigResourceType type, int release, ConfigMap& configs) {
  for (auto& [key, value] : configs) {
    if (const ConfigDef* const def = find_any_config(type, key, release))
      value = normalized_config_value(*def, value);
  }
}

Error validate_config_value(const ConfigDef& def, std::string_view value) {
  value = trimmed(value);
  switch (def.type) {
    case ConfigType::boolean:
      if (equal_ignoring_case(value, "true") || equal_ignoring_case(value, "false")) return {};
      return invalid_value(def, value, "Expected value to be either true or false");
    case ConfigType::integer:
      return check_whole(def, value, std::numeric_limits<std::int32_t>::min(),
                         std::numeric_limits<std::int32_t>::max(), "INT");
    case ConfigType::short_integer:
      return check_whole(def, value, std::numeric_limits<std::int16_t>::min(),
                         std::numeric_limits<std::int16_t>::max(), "SHORT");
    case ConfigType::long_integer:
      return check_whole(def, value, std::numeric_limits<std::int64_t>::min(),
                         std::numeric_limits<std::int64_t>::max(), "LONG");
    case ConfigType::floating:
      return check_double(def, value);
    case ConfigType::list:
      return check_list(def, value);
    case ConfigType::string:
      if (def.rule == ConfigRule::one_of && !is_one_of(value, def.values))
        return invalid_value(def, value, "String must be one of: " + std::string(def.values));
      if (def.rule == ConfigRule::one_of_any_case &&
          !is_one_of(absl::AsciiStrToUpper(std::string(value)), def.values))
        return invalid_value(def, value,
                             "String must be one of (case insensitive): " + std::string(def.values));
      if (def.rule == ConfigRule::not_empty && value.empty())
        return invalid_value(def, value, "String must be non-empty");
      return {};
    case ConfigType::class_name:
    case ConfigType::password:
      return {};
  }
  return {};
}

namespace {

// Of several wrong values a broker tells the one that comes first here.
constexpr std::string_view kTopicConfigOrder[] = {
    "segment.bytes",
    "segment.ms",
    "segment.jitter.ms",
    "segment.index.bytes",
    "flush.messages",
    "flush.ms",
    "retention.bytes",
    "retention.ms",
    "max.message.bytes",
    "max.decompressed.message.bytes",
    "index.interval.bytes",
    "delete.retention.ms",
    "min.compaction.lag.ms",
    "max.compaction.lag.ms",
    "file.delete.delay.ms",
    "min.cleanable.dirty.ratio",
    "cleanup.policy",
    "unclean.leader.election.enable",
    "min.insync.replicas",
    "compression.type",
    "compression.gzip.level",
    "compression.lz4.level",
    "compression.zstd.level",
    "preallocate",
    "message.timestamp.type",
    "message.timestamp.before.max.ms",
    "message.timestamp.after.max.ms",
    "leader.replication.throttled.replicas",
    "follower.replication.throttled.replicas",
    "remote.storage.enable",
    "local.retention.ms",
    "local.retention.bytes",
    "remote.log.copy.disable",
    "remote.copy.lag.ms",
    "remote.copy.lag.bytes",
    "remote.log.delete.on.disable",
    "errors.deadletterqueue.group.enable",
    "internal.segment.bytes",
};

}  // namespace

Error validate_topic_configs(const ConfigMap& configs, int release) {
  for (const auto& [key, value] : configs) {
    if (find_any_config(ConfigResourceType::topic, key, release) == nullptr)
      return Error(ErrorCode::kInvalidConfig, "Unknown topic config name: " + key);
  }
  for (const std::string_view key : kTopicConfigOrder) {
    const auto set = configs.find(key);
    if (set == configs.end()) continue;
    Error error =
        validate_config_value(*find_any_config(ConfigResourceType::topic, key, release), set->second);
    if (!error.ok()) return error;
  }
  const auto number = [&configs](std::string_view key) {
    const auto found = configs.find(key);
    const std::string_view text = found != configs.end()
                                      ? std::string_view(found->second)
                                      : find_config(topic_config_defs(), key)->default_value.value_or("0");
    return parse_whole(trimmed(text)).value_or(0);
  };
  const std::int64_t min_lag = number("min.compaction.lag.ms");
  const std::int64_t max_lag = number("max.compaction.lag.ms");
  if (min_lag > max_lag)
    return Error(ErrorCode::kInvalidConfig, "conflict topic config setting min.compaction.lag.ms (" +
                                                std::to_string(min_lag) + ") > max.compaction.lag.ms (" +
                                                std::to_string(max_lag) + ")");
  const auto tiered = configs.find("remote.storage.enable");
  if (tiered != configs.end() && equal_ignoring_case(trimmed(tiered->second), "true"))
    return Error(ErrorCode::kInvalidConfig,
                 "Tiered Storage functionality is disabled in the broker. Topic cannot be configured with "
                 "remote log storage.");
  return {};
}

const std::string* broker_config(const MetadataImage& image, BrokerId broker, std::string_view key) {
  const std::string own = std::to_string(broker);
  for (const std::string_view resource :
       {std::string_view(own), std::string_view(), kBrokerFiles, kConvertedBrokerFiles}) {
    if (const std::string* const value = image.config(ConfigResourceType::broker, resource, key))
      return value;
  }
  return nullptr;
}

std::int64_t broker_config_int(const MetadataImage& image, BrokerId broker, std::string_view key,
                               std::int64_t otherwise) {
  const std::string* const value = broker_config(image, broker, key);
  return value == nullptr ? otherwise : parse_whole(*value).value_or(otherwise);
}

EffectiveConfig effective_topic_config(const MetadataImage& image, std::string_view topic,
                                       std::string_view key) {
  EffectiveConfig effective;
  if (const std::string* set = image.config(ConfigResourceType::topic, topic, key)) {
    effective.value = *set;
    effective.source = ConfigSource::topic;
    return effective;
  }
  const ConfigDef* def = find_config(topic_config_defs(), key);
  if (def == nullptr) return effective;
  for (const auto& [resource, source] : {std::pair(std::string_view(), ConfigSource::broker_default),
                                         std::pair(kBrokerFiles, ConfigSource::static_file),
                                         std::pair(kConvertedBrokerFiles, ConfigSource::builtin)}) {
    const std::string* const set = image.config(ConfigResourceType::broker, resource, def->broker_synonym);
    if (set != nullptr && !def->broker_synonym.empty()) return {*set, source};
  }
  if (def->default_value) effective.value = std::string(*def->default_value);
  return effective;
}

std::int64_t topic_config_int(const MetadataImage& image, std::string_view topic, std::string_view key) {
  const EffectiveConfig config = effective_topic_config(image, topic, key);
  return config.value ? parse_whole(trimmed(*config.value)).value_or(0) : 0;
}

}  // namespace wt::controller
