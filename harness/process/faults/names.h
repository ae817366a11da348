// The faults that strike any client, and their one spelling in reports, in code and after --only.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/process/faults/fault.h"

namespace wt::harness::faults {

// Whether the request can have this kind of fault without a process to aim at.
bool strikes_any_client(Kind kind, const RequestRow& request);
// "lose response to Produce"
Fault any_client_fault(Kind kind, const std::string& api);

// Returns the table's fault if that has this rule. Any other is named after the rule's parts, as in
// "cluster: answer at kafka.request.received for Produce with CORRUPT_MESSAGE after 20 ms on topic orders".
Fault rule_fault(std::string point, std::string action, Site site = {}, std::string error = "",
                 std::int64_t delay_ms = 0);

// Takes a name without its number, and returns nothing unless one of the two functions above gives it.
std::optional<Fault> fault_named(const std::string& stem);
// Splits "refuse Produce #2". Returns nothing if the name does not end in a number.
std::optional<std::pair<std::string, std::uint64_t>> split_number(std::string_view name);

}  // namespace wt::harness::faults
