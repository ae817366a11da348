// Recordings hold a command with numbers for APIs, errors and passes. The timeline shows it as a test writes
// it.
#pragma once

#include <optional>

#include "sim/cluster/json_fields.h"

namespace wt::harness {

// Returns the call with names in `api`, `command`, `error` and `answers`, with milliseconds in place of
// microseconds, and with the passes of a rule as a phrase in `when`. It returns nothing if no field would
// change. The call may be one that the cluster rejects, so a field that makes no sense stays as it is.
std::optional<cluster::json::object> with_names(const cluster::json::object& call);

}  // namespace wt::harness
