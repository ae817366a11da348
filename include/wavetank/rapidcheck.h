// A RapidCheck generator of fault lists, so that a property draws the faults of a campaign and shrinks them.
// This header is optional: only a program that includes it needs RapidCheck.
//
//   const wavetank::sim::Campaign campaign;
//   const auto lists = wavetank::sim::fault_lists(campaign.faults(shipping));
//   rc::check("no order is lost", [&] {
//     const wavetank::sim::Result result = campaign.run_with(shipping, *lists);
//     if (!result.ok()) RC_FAIL(result.report());
//   });
#pragma once

// layers-ok: This header is optional, and no other one includes it.
#include <rapidcheck.h>

#include <cstdint>
#include <ostream>
#include <utility>
#include <vector>

#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

// RapidCheck prints a counterexample with this, in a form that Campaign::run_with accepts as source code.
inline void showValue(const Fault& fault, std::ostream& out) {
  out << "{\"" << fault.point << "\", \"" << fault.action << "\", " << fault.nth << "}";
}

// Generates one of the candidates, which must not be empty. It shrinks towards the first pass of its point.
inline rc::Gen<Fault> any_fault(std::vector<Fault> candidates) {
  return rc::gen::shrink(rc::gen::elementOf(std::move(candidates)), [](const Fault& fault) {
    return rc::seq::map(rc::shrink::towards<std::uint64_t>(fault.nth, 1), [fault](std::uint64_t nth) {
      return Fault{fault.point, fault.action, nth};
    });
  });
}

// Generates lists of at most `most` candidates. A list shrinks by losing faults and by shrinking the others.
inline rc::Gen<std::vector<Fault>> fault_lists(std::vector<Fault> candidates, int most = 4) {
  if (candidates.empty() || most < 1) return rc::gen::just(std::vector<Fault>());
  return rc::gen::resize(most, rc::gen::container<std::vector<Fault>>(any_fault(std::move(candidates))));
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
