// Judges how well a scenario reproduces its recording, and turns to raw steps if simulated clients fall
// short.
#pragma once

#include "harness/replay/convert/conversion.h"

namespace wt::harness::convert {

struct Reproduction {
  Conversion conversion;
  std::vector<std::string>
      missing{};  // The sentences of the recording's diagnosis that the scenario's lacks.
  std::int64_t dropped_faults = 0;
  // The notes of the conversion describe these three.
  std::int64_t missing_flows = 0;
  std::int64_t other_incidents = 0;
  bool needs_no_fault = false;
};

// Returns `translated`, or a scenario with raw steps if that is closer to the recording.
Reproduction best_reproduction(Conversion translated, const Transcript& transcript,
                               const JournalReader& journal);

}  // namespace wt::harness::convert
