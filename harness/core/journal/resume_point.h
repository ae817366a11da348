// Finds the place at which the replay of a recording stops, so that the run can go on with new inputs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/core/journal/reader.h"

namespace wt::harness {

// With neither member, the run goes on from its end.
struct ResumeLimit {
  std::optional<DurationNs> time_ns;   // It counts from the start. Inputs at this very time are replayed.
  std::optional<std::uint64_t> entry;  // The replay stops before the first input from this entry on.
};

struct ResumePoint {
  std::uint64_t end_sequence = 0;  // It is the first entry that is not replayed.
  TimeNs time_ns = 0;
  // A violated invariant ends a run for good. This names the one just before which the point lies.
  std::string finding;
  std::string problem;  // It says why the recording is partial, if the point is its end.
};

// The status is InvalidArgument with a sentence if the limit lies behind the end.
StatusOr<ResumePoint> find_resume_point(JournalReader journal, const ResumeLimit& limit);

}  // namespace wt::harness
