// Translates between a campaign's public faults and those of the search.
#pragma once

#include "harness/campaign/call_table.h"
#include "harness/embed/api/public_faults.h"
#include "harness/search/trial.h"
#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

namespace calls = wt::harness::calls;
namespace faults = wt::harness::faults;

using detail::published;

// It also knows the outages of simulated clients' calls.
inline faults::Fault typed(const Fault& fault) {
  const faults::Fault known = detail::typed(fault);
  return known.has_rule() ? known : calls::find_call_fault(known.stem).value_or(known).at(known.nth);
}

// Whether it makes the calls of the function's own clients fail for as long as they try.
inline bool is_outage(const Fault& fault) {
  if (!fault.action.empty()) return false;
  const faults::Fault known = typed(fault);
  return known.has_rule() || known.subject() == faults::Subject::call;
}

// "seed 1: refuse Produce #1; crashes before sending #2"
std::string faults_text(const wt::harness::search::Trial& trial);
// `input_code` is empty for a function without an input.
std::string repeat_code(const wt::harness::search::Trial& trial, const std::string& input_code);

// Returns whether the program itself must recover from the fault, and not just its client.
bool needs_recovery(const Fault& fault);
// Returns whether only the passes of the two faults differ.
bool is_same_kind(const Fault& a, const Fault& b);

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
