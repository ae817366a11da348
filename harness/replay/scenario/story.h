// A line of a scenario's timeline, in the form in which it leaves the process that ran the scenario.
#pragma once

#include <string>

#include "sim/kernel/time.h"

namespace wt::harness::scenario {

struct StoryLine {
  DurationNs at_ns = 0;  // since the beginning
  std::string text;
};

}  // namespace wt::harness::scenario
