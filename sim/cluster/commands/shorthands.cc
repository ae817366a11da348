#include "sim/cluster/commands/shorthands.h"

#include <charconv>

#include "absl/strings/match.h"
#include "sim/cluster/commands/command.h"
#include "sim/formats/text/nearest_name.h"
#include "sim/kafka/wire/api.h"

namespace wt::cluster::commands {
namespace {

Status expand_api(const json::value& value, json::object& fields) {
  if (!value.is_string()) {
    fields["api_key"] = value;
    return ok_status();
  }
  const std::string name(view(value.get_string()));
  const std::optional<std::int16_t> key = api_key_from_name(name);
  if (!key) {
    NearestName nearest(name);
    for (const kafka::ApiSpec& api : kafka::all_apis()) nearest.offer(api.name);
    return make_status(StatusCode::kInvalidArgument,
                       "There is no Kafka API '" + name +
                           "'. The names are those of the protocol, such as ListOffsets." + nearest.hint());
  }
  fields["api_key"] = *key;
  return ok_status();
}

}  // namespace

// The number is taken from its shortest decimal form, such as "2.5E-1", so that no rounding of the machine
// counts.
std::optional<std::int64_t> scaled(const json::value& number, int digits, std::int64_t limit) {
  const std::string text = json::serialize(number);
  const std::size_t end = std::min(text.find('E'), text.size());
  int exponent = 0;
  if (end < text.size()) std::from_chars(text.data() + end + 1, text.data() + text.size(), exponent);
  std::string mantissa = text.substr(0, end);
  if (mantissa == "-0") return 0;
  if (mantissa.find_first_not_of("0123456789.") != std::string::npos) return std::nullopt;
  const std::size_t point = std::min(mantissa.find('.'), mantissa.size());
  mantissa.erase(point, 1);
  const int whole_digits = static_cast<int>(point) + exponent + digits;
  const auto digit = [&mantissa](int at) {
    return at >= 0 && at < static_cast<int>(mantissa.size()) ? mantissa[static_cast<std::size_t>(at)] - '0'
                                                             : 0;
  };
  std::int64_t result = 0;
  for (int at = 0; at < whole_digits && result <= limit; ++at) result = result * 10 + digit(at);
  if (digit(whole_digits) >= 5) ++result;
  return result <= limit ? std::optional(result) : std::nullopt;
}

Status expand_milliseconds(std::string_view name, const json::value& value, std::string_view target,
                           json::object& fields) {
  const std::optional<std::int64_t> delay_us = scaled(value, 3, kMaxDelay_us);
  if (!delay_us) {
    return make_status(StatusCode::kInvalidArgument, "The field '" + std::string(name) +
                                                         "' must be a number between 0 and " +
                                                         std::to_string(kMaxDelay_us / 1000) + ".");
  }
  fields[json_view(target)] = *delay_us;
  return ok_status();
}

std::optional<std::int16_t> api_key_from_name(std::string_view name) {
  for (const kafka::ApiSpec& api : kafka::all_apis()) {
    if (absl::EqualsIgnoreCase(api.name, {name.data(), name.size()})) return api.key;
  }
  return std::nullopt;
}

void add_api_shorthand(Table& table) {
  table.shorthand<Loose>("api", "api_key", &expand_api, "The name of a Kafka API, such as Produce.");
}

}  // namespace wt::cluster::commands
