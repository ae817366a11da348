// Kafka's record headers as Pulsar's properties.
//
// Headers are bytes and may repeat, properties are text under unique names. A header that is UTF-8 becomes
// that text, any other its base64; of several with one name the last counts, at its place. Text that could be
// read as base64 is listed in an extra property, so that the two can be told apart; a null value is an empty
// text that is listed.
#pragma once

#include <string_view>
#include <vector>

#include "sim/formats/records/pulsar_entry.h"
#include "sim/formats/records/record.h"

namespace wt::formats {

// JSON object: name of a property → "text" or "null". Any property of a Kafka record that is not listed and
// reads as base64 is binary.
inline constexpr std::string_view kHeaderFormatProperty = "__ksn_internal_header_format";

std::vector<PulsarProperty> properties_of(const std::vector<HeaderView>& headers);

}  // namespace wt::formats
