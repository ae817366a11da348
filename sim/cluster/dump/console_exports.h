// Reads the JSON that Redpanda Console and Kafka UI save. It has whole records, but no topic.
#pragma once

#include <string_view>

#include "sim/cluster/json_fields.h"

namespace wt::cluster::dump {

// Returns the name of the program that has exported this record, or an empty text for any other value.
std::string_view exporter_of(const json::value& value);

// Returns such a record in the form that read_record_line() takes, without a topic. `text` is what it was
// parsed from. It refuses a record whose bytes the exporter has lost.
StatusOr<json::object> exported_record(const json::object& fields, std::string_view text);

}  // namespace wt::cluster::dump
