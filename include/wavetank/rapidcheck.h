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
#include <memory>
#include <ostream>
#include <utility>
#include <vector>

#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

// RapidCheck prints a counterexample with this, in a form that Campaign::run_with accepts as source code.
inline void showValue(const Fault& fault, std::ostream& out) {
  out << sim::to_string(fault);
}

// Generates lists of at most `most` candidates, as draw_faults() does. A list shrinks by losing faults and by
// moving the others to earlier passes. RapidCheck's size has no effect, because every case should find bugs.
inline rc::Gen<std::vector<Fault>> fault_lists(std::vector<Fault> candidates, int most = 8) {
  const auto all = std::make_shared<const std::vector<Fault>>(std::move(candidates));
  return [all, most](const rc::Random& random, int /*size*/) {
    return rc::shrinkable::shrinkRecur(draw_faults(*all, rc::Random(random).next(), most),
                                       [all](const std::vector<Fault>& faults) {
                                         return rc::seq::fromContainer(shrink_faults(faults, *all));
                                       });
  };
}

// Generates one of the candidates, which must not be empty. It shrinks towards the first pass of its point.
inline rc::Gen<Fault> any_fault(std::vector<Fault> candidates) {
  return [all = std::move(candidates)](const rc::Random& random, int /*size*/) {
    if (all.empty()) throw rc::GenerationFailure("any_fault() needs at least one candidate.");
    const Fault drawn = draw_faults(all, rc::Random(random).next(), 1).front();
    return rc::shrinkable::shrinkRecur(drawn, [](const Fault& fault) {
      return rc::seq::map(rc::shrink::towards<std::uint64_t>(fault.nth, 1), [fault](std::uint64_t nth) {
        Fault earlier = fault;
        earlier.nth = nth;
        return earlier;
      });
    });
  };
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
