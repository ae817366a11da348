// The part of wavetank/explore.h that keeps programs of earlier releases compiling. Only that header includes
// it.
#pragma once

#include <ostream>

#include "wavetank/bindings.h"
#if WAVETANK_COMPAT == 4
#include "wavetank/campaign.h"
#endif

namespace wavetank {
inline namespace v1 {

// These are templates, so that a program's own operator takes precedence.
template <class Traits>
std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& out,
                                             const ExploreFinding& found) {
  return out << (found.verdict + " under the fault '" + found.fault + "': " + found.message).c_str();
}
template <class Traits>
std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& out,
                                             const ExploreResult& result) {
  return out << result.report.c_str();
}

}  // namespace v1
}  // namespace wavetank

WAVETANK_BIND_ONLY(wavetank::ExploreOptions, &wavetank::ExploreOptions::cluster,
                   &wavetank::ExploreOptions::print_progress, &wavetank::ExploreOptions::only,
                   &wavetank::ExploreOptions::spare, &wavetank::ExploreOptions::target,
                   &wavetank::ExploreOptions::allow, &wavetank::ExploreOptions::exactly_once,
                   &wavetank::ExploreOptions::pairs, &wavetank::ExploreOptions::repeats,
                   &wavetank::ExploreOptions::time, &wavetank::ExploreOptions::out,
                   &wavetank::ExploreOptions::service, &wavetank::ExploreOptions::check);
