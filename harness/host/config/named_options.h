// The options that C++, the C interface, scenarios and flags all give by name or as text.
#pragma once

#include <string>
#include <string_view>

#include "harness/core/runner/core_options.h"

namespace wt::harness {

// Each status is InvalidArgument with a sentence.

Status set_schema_rules(cluster::ClusterOptions& options, std::string_view name);

// Reads "2026-05-01" or "2026-05-01T12:00:00Z".
StatusOr<TimeNs> parse_date(const std::string& text);
// Returns the second of those forms, without the fraction of a second.
std::string date_text(TimeNs date_ns);
Status set_date(CoreOptions& options, TimeNs date_ns);

// Sets a row of sim/cluster/option_table.cc. Returns false if no row has that name.
StatusOr<bool> set_table_option(cluster::ClusterOptions& options, const std::string& name,
                                const std::string& value);

}  // namespace wt::harness
