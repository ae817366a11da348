// The faults and the seed of one run.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "harness/faults/fault.h"

namespace wt::harness::search {

using faults::Fault;
using faults::Kind;

// The name of a trial with flowing input begins with these words.
inline constexpr std::string_view kFlowingPrefix = "flowing input: ";
// This pattern leaves out the whole outage stage.
inline constexpr std::string_view kOutageStagePattern = "outages";

struct Trial {
  std::vector<Fault> faults{};
  std::size_t cluster = 0;  // among the clusters of the run that clients use
  std::uint64_t seed = 0;
  bool has_flowing_input = false;  // The loaded records arrive one by one while the services work.
  // The stage comes after all other classes, and a time limit may cut it short without making the result
  // inconclusive. It has the outages, flowing input, and the faults of the registry and during a recovery.
  bool is_in_outage_stage = false;

  // The names of its faults, joined by " + ".
  std::string name() const {
    std::string text;
    for (const Fault& fault : faults) text += (text.empty() ? "" : " + ") + fault.name();
    return has_flowing_input ? std::string(kFlowingPrefix) + text : text;
  }
  // A connection then closes only once further requests have had the time to follow.
  Trial with_flowing_input() && {
    has_flowing_input = true;
    for (Fault& fault : faults) {
      if (fault.kind == Kind::lost_response || fault.kind == Kind::lost_request)
        fault.delay_ms = faults::kQueueing_ms;
    }
    return std::move(*this);
  }
  bool has(faults::KindSet kinds) const {
    return std::ranges::any_of(faults, [kinds](const Fault& fault) { return kinds.has(fault.kind); });
  }
  bool has(faults::Subject subject) const {
    return std::ranges::find(faults, subject, &Fault::subject) != faults.end();
  }
};

}  // namespace wt::harness::search
