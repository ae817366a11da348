// The faults of `wavetank test --max-delay`.
#pragma once

#include <string>

#include "harness/process/faults/fault.h"

namespace wt::harness::faults {

// Its number and its delay are left to the caller.
Fault pause_at(const std::string& section, PauseSite site, const std::string& subject);
// "the response to ListOffsets #2 is 640 ms late"
std::string pause_in_words(const Fault& pause);

}  // namespace wt::harness::faults
