// Translates between the public faults and those of the search.
#pragma once

#include <vector>

#include "harness/process/faults/names.h"
#include "wavetank/cluster.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

// A name that no rule has becomes a fault of the program's own, which strikes any point with that name.
wt::harness::faults::Fault typed(const sim::Fault& fault);
// The result has the parts of the fault if they say all, and else its name.
sim::Fault published(const wt::harness::faults::Fault& fault);

// Throws Error for a fault that makes no sense, or whose rule a cluster with these options rejects.
void check_faults(const std::vector<sim::Fault>& faults, Options options);

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
