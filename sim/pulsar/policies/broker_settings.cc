#include "sim/pulsar/policies/broker_settings.h"

#include <algorithm>
#include <charconv>
#include <limits>
#include <map>

#include "absl/strings/match.h"
#include "sim/controller/policies.h"
#include "sim/kernel/finding.h"
#include "sim/kernel/lookup_map.h"
#include "sim/pulsar/topics/names.h"

namespace wt::pulsar {
namespace {

namespace setting_table {
using enum config::Reach;
constexpr SettingDef kSettings[] = {
#include "sim/pulsar/policies/setting_table.inc"
};
}  // namespace setting_table
using setting_table::kSettings;
static_assert(std::ranges::count(kSettings, config::Reach(), &SettingDef::for_kafka) == 0,
              "Every setting must say what it means for Kafka clients.");

std::optional<std::int64_t> whole_number(std::string_view text) {
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

bool is_word(std::string_view text, const char* word) {
  return absl::EqualsIgnoreCase(absl::string_view(text.data(), text.size()), word);
}

// Returns what the value should be, or nothing when it is that.
std::optional<std::string> expected_instead(std::string_view type, std::string_view value) {
  if (type == "text") return std::nullopt;
  if (type == "flag") {
    if (is_word(value, "true") || is_word(value, "false")) return std::nullopt;
    return "true or false";
  }
  if (type == "decimal") {
    if (value.find_first_not_of("0123456789+-.eE") == std::string_view::npos) return std::nullopt;
    return "a number";
  }
  if (type.find('|') != std::string_view::npos) {
    const std::string choices = "|" + std::string(type) + "|";
    const bool is_one = value.find('|') == std::string_view::npos;
    if (is_one && choices.find("|" + std::string(value) + "|") != std::string::npos) return std::nullopt;
    return "one of " + std::string(type);
  }
  const std::optional<std::int64_t> number = whole_number(value);
  if (type == "long") return number ? std::nullopt : std::optional<std::string>("a whole number");
  const std::int64_t low = type == "positive" ? 1 : std::numeric_limits<std::int32_t>::min();
  constexpr std::int64_t kHigh = std::numeric_limits<std::int32_t>::max();
  if (number && *number >= low && *number <= kHigh) return std::nullopt;
  return "a whole number between " + std::to_string(low) + " and " + std::to_string(kHigh);
}

}  // namespace

std::span<const SettingDef> setting_defs() {
  return kSettings;
}

const SettingDef* find_setting(std::string_view name) {
  static const auto by_name = [] {
    LookupMap<std::string_view, const SettingDef*> all;
    for (const SettingDef& def : kSettings) all.insert(def.name, &def);
    return all;
  }();
  const SettingDef* const* const found = by_name.find(name);
  return found == nullptr ? nullptr : *found;
}

std::optional<std::string> setting_error(const SettingDef& def, std::string_view value) {
  const std::optional<std::string> expected =
      value.empty() ? std::nullopt : expected_instead(def.type, value);
  if (def.name == "clusterName" && !value.empty() && !is_valid_name(value))
    return "'clusterName' may have only letters, digits and the characters -=:._ in it.";
  if (!expected) return std::nullopt;
  return "'" + std::string(def.name) + "' is " + *expected + ", not '" + std::string(value) + "'.";
}

std::optional<std::string> setting_warning(const SettingDef& def, std::string_view value) {
  if (def.name == "managedLedgerMaxUnackedRangesToPersist" && whole_number(value) > kMostAckRanges) {
    return "The Pulsar broker setting '" + std::string(def.name) + "' counts as " +
           std::to_string(kMostAckRanges) + ", which is the most that is stored.";
  }
  if (def.has_effect() || value.empty() || value == def.fallback) return std::nullopt;
  return "The Pulsar broker setting '" + std::string(def.name) + "' has no effect.";
}

const std::string* BrokerSettings::given(std::string_view name) const {
  const std::string* dynamic = controller::find_policy(image_, controller::kBrokersResource, name);
  const SettingDef* def = dynamic == nullptr ? nullptr : find_setting(name);
  // Like a real broker, the admin API stores a value of the wrong type, which then does not count.
  if (def != nullptr && !setting_error(*def, *dynamic)) return dynamic;
  const auto found = file_.find(name);
  return found == file_.end() ? nullptr : &found->second;
}

std::string_view BrokerSettings::text(std::string_view name) const {
  if (const std::string* value = given(name)) return *value;
  const SettingDef* def = find_setting(name);
  WT_INVARIANT(def != nullptr, "pulsar.setting.known", "there is no setting " + std::string(name));
  return def->fallback;
}

bool BrokerSettings::flag(std::string_view name) const {
  return is_word(text(name), "true");
}

std::int64_t BrokerSettings::number(std::string_view name) const {
  return whole_number(text(name)).value_or(0);
}

std::int64_t BrokerSettings::millionths(std::string_view name) const {
  constexpr std::int64_t kMost = 1'000'000'000'000'000;
  const std::string_view value = text(name);
  if (value.starts_with('-')) return 0;
  const std::size_t mark = std::min(value.find_first_of("eE"), value.size());
  std::string_view written = value.substr(std::min(mark + 1, value.size()));
  if (written.starts_with('+')) written.remove_prefix(1);
  std::int64_t exponent = 6 + std::clamp<std::int64_t>(whole_number(written).value_or(0), -30, 30);
  std::int64_t digits = 0;
  bool is_fraction = false;
  for (const char c : value.substr(0, mark)) {
    is_fraction = is_fraction || c == '.';
    if (c < '0' || c > '9' || digits > kMost) continue;
    digits = 10 * digits + (c - '0');
    if (is_fraction) --exponent;
  }
  for (; exponent > 0 && digits <= kMost; --exponent) digits *= 10;
  for (; exponent < 0; ++exponent) digits /= 10;
  return std::min(digits, kMost);
}

}  // namespace wt::pulsar
