#include "sim/cluster/commands/rule_names.h"

#include <utility>

#include "sim/faults/point.h"
#include "sim/faults/points.h"
#include "sim/formats/error_code.h"
#include "sim/kafka/wire/api.h"
#include "sim/pulsar/handlers/command_fields.h"
#include "sim/pulsar/wire/command_types.h"

namespace wt::cluster::commands {

std::optional<std::string> api_name_at(std::string_view point, std::int64_t api_key) {
  if (!std::in_range<std::int16_t>(api_key)) return std::nullopt;
  const auto key = static_cast<std::int16_t>(api_key);
  if (point_speaks(point, FaultProtocol::pulsar)) {
    if (const pulsar::CommandInfo* const known = pulsar::find_command(std::int32_t{key})) return known->name;
  } else if (const kafka::ApiSpec* const api = kafka::find_api(key)) {
    return api->name;
  }
  return std::nullopt;
}

std::optional<std::string> error_name_at(std::string_view point, std::int64_t error_code) {
  if (error_code >= kFirstPulsarError && error_code < kFirstPulsarError + std::ssize(pulsar::kErrorNames))
    return std::string(pulsar::kErrorNames[static_cast<std::size_t>(error_code - kFirstPulsarError)]);
  if (point_speaks(point, FaultProtocol::registry) || !std::in_range<std::int16_t>(error_code))
    return std::nullopt;
  const auto error = static_cast<ErrorCode>(error_code);
  if (error_from_name(error_name(error)) != error) return std::nullopt;
  return std::string(error_name(error));
}

std::vector<std::string> kafka_error_names() {
  constexpr std::int64_t kMaxCode = 255;
  std::vector<std::string> names;
  for (std::int64_t code = -1; code <= kMaxCode; ++code) {
    if (std::optional<std::string> name = error_name_at("", code)) names.push_back(std::move(*name));
  }
  return names;
}

}  // namespace wt::cluster::commands
