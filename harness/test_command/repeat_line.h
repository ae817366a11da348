// The command line that repeats a run.
#pragma once

#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// Further options can go between the two parts.
struct RepeatLine {
  std::string head;
  std::string tail;

  explicit RepeatLine(const TestRun& run);
  std::string text() const { return head + tail; }
};

}  // namespace wt::harness::launch
