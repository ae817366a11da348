// Parses and validates the value of one config as Kafka does. The messages are those of a 4.4 broker.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/def.h"
#include "sim/formats/kafka_error.h"

namespace wt::config {

// Turns "a, b" into {"a", "b"}, and nothing but blanks into {}.
std::vector<std::string> split_list(std::string_view text);
bool list_contains(std::string_view list, std::string_view item);
bool equals_ignoring_case(std::string_view one, std::string_view other);

// Accepts a sign and surrounding blanks.
std::optional<std::int64_t> parse_whole(std::string_view text);
// Returns nothing if the text is not of the config's type. A boolean is 0 or 1.
std::optional<std::int64_t> parse_number(const Def& def, std::string_view text);

// Checks the type and the rule.
KafkaError validate_value(const Def& def, std::string_view value);
// Returns a valid value as a broker reports it after parsing, and any other value without surrounding blanks.
std::string normalized_value(const Def& def, std::string_view value);

}  // namespace wt::config
