// The faults of `wavetank test --max-delay`. A pause has its section in Site::group, its subject in Site::api
// and its kind of site in Fault::point.
#pragma once

#include <string>

#include "harness/host/system/clock_link.h"
#include "harness/process/faults/fault.h"

namespace wt::harness::faults {

// Its number and its delay are left to the caller.
Fault pause_at(const std::string& section, PauseSite site, const std::string& subject);
PauseSite site_of(const Fault& pause);
// "the response to ListOffsets #2 is 640 ms late"
std::string pause_in_words(const Fault& pause);

}  // namespace wt::harness::faults
