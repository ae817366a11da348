// A RapidCheck generator of fault lists, so that a property draws the faults of a campaign and shrinks them.
// It also lets RC_ASSERT fail the run of a campaign.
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
#include <cstdlib>
#include <iostream>
#include <memory>
#include <mutex>
#include <ostream>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "wavetank/campaign.h"
#include "wavetank/frameworks.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

// The type that RapidCheck's macros throw is private, and only rc::check() turns it into text.
inline std::string rapidcheck_output(const std::exception_ptr& thrown) {
  struct Capture {
    std::ostringstream text;
    std::streambuf* original = std::cerr.rdbuf(text.rdbuf());
    ~Capture() { std::cerr.rdbuf(original); }
  };
  static std::mutex mutex;
  const std::scoped_lock lock(mutex);
  Capture capture;
  rc::check([&thrown] { std::rethrow_exception(thrown); });
  return capture.text.str();
}

inline std::optional<Assertion> recognise_rapidcheck(const std::exception_ptr& thrown) {
  const std::string output = rapidcheck_output(thrown);
  // RapidCheck prints its seed only once, and later properties need it.
  if (output.rfind("Using configuration", 0) == 0) std::cerr << output.substr(0, output.find('\n') + 1);
  const std::size_t verdict = output.find("Falsifiable");
  // RC_PRE and RC_SUCCEED concern the enclosing property.
  if (verdict == std::string::npos) std::rethrow_exception(thrown);
  const std::size_t end = output.find(":\n", verdict);  // The line is "FILE:LINE:".
  if (end == std::string::npos) return std::nullopt;
  const std::size_t begin = output.rfind('\n', end) + 1;
  const std::size_t colon = output.rfind(':', end - 1);
  if (colon == std::string::npos || colon < begin) return std::nullopt;
  return Assertion{output.substr(begin, colon - begin), std::atoi(output.c_str() + colon + 1),
                   output.substr(end + 2)};
}
inline const bool kRapidCheckIsRecognised = (framework_hooks().recognise = &recognise_rapidcheck, true);

}  // namespace detail

namespace sim {

// RapidCheck prints a counterexample with this, in a form that Campaign::run_with accepts as source code.
inline void showValue(const Fault& fault, std::ostream& out) {
  out << sim::to_string(fault);
}

// Generates lists of at most `most` candidates, as draw_faults() does. A list shrinks by losing faults and by
// moving the others to earlier occurrences. RapidCheck's size has no effect, as every case should find bugs.
inline rc::Gen<std::vector<Fault>> fault_lists(std::vector<Fault> candidates, int most = 8) {
  const auto all = std::make_shared<const std::vector<Fault>>(std::move(candidates));
  return [all, most](const rc::Random& random, int /*size*/) {
    return rc::shrinkable::shrinkRecur(draw_faults(*all, rc::Random(random).next(), most),
                                       [all](const std::vector<Fault>& faults) {
                                         return rc::seq::fromContainer(shrink_faults(faults, *all));
                                       });
  };
}

// Generates one of the candidates, which must not be empty. It shrinks towards its point's first occurrence.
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
