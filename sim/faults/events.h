// The event of fault rules. See sim/kernel/observer.h.
#pragma once

#include "sim/faults/rules.h"
#include "sim/kernel/events.h"

namespace wt::events {

// A rule acts at a fault point, or only observes it.
struct FaultHit {
  const FaultSite& site;
  const FaultDecision& fault;
};

}  // namespace wt::events
