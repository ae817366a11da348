// `wavetank serve --resume`: a cluster that goes on where a recording ends.
#pragma once

#include "harness/cli/arguments.h"
#include "harness/core/journal/resume_point.h"

namespace wt::harness::cli {

struct Resumption {
  std::string path;
  JournalReader journal;
  ResumePoint point;
};

// Opens the recording, and gives `options` its cluster, addresses and clock. Errors are sentences.
StatusOr<Resumption> prepare_resumption(const ResumeArguments& arguments, SessionOptions& options);
// Replays the recording in a session with those options, and tells the user what to expect of the cluster.
// Call it on the thread of the core.
Status resume(SessionCore& core, WallClock& wall, Resumption resumption);

}  // namespace wt::harness::cli
