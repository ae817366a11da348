// Requires a cluster to serve while a minority of its servers stays down. Healing everything first would hide
// a stall behind one dead server, and the judge's long patience would hide one that ends by itself.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/check/judge/minority.h"

namespace wt::harness::scenario {

struct ProgressDemand {
  Minority down;
  DurationNs longest_delay_ns = 0;  // A delay that a rule has started outlasts the rule.
  std::string canary;               // An unused name for the topic and the clients that the check adds.
  // Starts the other brokers that have ended, and returns whether there were any.
  std::function<bool()> start_brokers;
  std::function<bool()> has_lost_committed_records;
};

struct ProgressVerdict {
  std::string stage;  // The stage that missed its bound, or an empty text.
  std::string problem;
  std::vector<std::string> left_out;  // Sentences about what cannot serve without the minority.
};

// All faults must have been removed, except that the minority is down.
ProgressVerdict check_progress(Stage& stage, const ProgressDemand& demand);

}  // namespace wt::harness::scenario
