// A fault rule holds its API and its error as numbers. These functions return the names that a test writes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace wt::cluster::commands {

// Returns a Pulsar command at Pulsar's points, and a Kafka API at all others.
std::optional<std::string> api_name_at(std::string_view point, std::int64_t api_key);
// The errors of the schema registry have no names.
std::optional<std::string> error_name_at(std::string_view point, std::int64_t error_code);
std::vector<std::string> kafka_error_names();

}  // namespace wt::cluster::commands
