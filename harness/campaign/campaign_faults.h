// Translates between a campaign's public faults and those of the search.
#pragma once

#include "harness/campaign/call_table.h"
#include "harness/process/faults/fault.h"
#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

namespace calls = wt::harness::calls;
namespace faults = wt::harness::faults;

inline bool is_of_call(const Fault& fault) {
  return fault.action.empty() && calls::find_call_fault(fault.point).has_value();
}

// Any other fault without an action becomes one of the program's own, which strikes any point with its name.
inline faults::Fault typed(const Fault& fault) {
  if (fault.action.empty())
    return calls::find_call_fault(fault.point).value_or(faults::own_fault(fault.point)).at(fault.nth);
  return faults::rule_fault(fault.point, fault.action, fault.api, fault.error, fault.delay_ms).at(fault.nth);
}

// A fault that is aimed at a process has only its name.
inline Fault published(const faults::Fault& fault) {
  if (!fault.has_rule() || fault.target.is_service) return {fault.stem, "", fault.nth};
  return {fault.point, fault.action, fault.nth, fault.site.api, fault.error, fault.delay_ms};
}

inline std::string described_fault(const faults::Fault& fault) {
  const bool is_named = fault.target.is_service || fault.subject() == faults::Subject::process ||
                        fault.subject() == faults::Subject::input;
  return is_named ? fault.name() : faults::in_words(fault);
}

// Returns whether the program itself must recover from the fault, and not just its client.
bool needs_recovery(const Fault& fault);
// Returns whether only the passes of the two faults differ.
bool is_same_kind(const Fault& a, const Fault& b);

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
