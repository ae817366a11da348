// A recorded run as a page of its own (`wavetank report`), or as text (`wavetank inspect --story`): it is
// replayed, and somebody looks on.
#pragma once

#include <string>
#include <vector>

#include "harness/journal/reader.h"

namespace wt::harness {

struct RunReport {
  std::string text;          // the page, or the story
  std::uint64_t events = 0;  // in it
  std::string problem;       // why it does not reach the end of the run; else empty
  // What else a reader must know: that another release made the recording, or that events are left out.
  std::vector<std::string> notices;
};

// InvalidArgument with a sentence when the recording does not describe a cluster. A run that comes out
// otherwise now is told as far as it is the same.
StatusOr<RunReport> report_run(const std::string& path);
StatusOr<RunReport> tell_run(const std::string& path);

}  // namespace wt::harness
