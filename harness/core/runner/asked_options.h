// A fixture that attaches to a running cluster must get the cluster that its test has asked for.
#pragma once

#include <string>
#include <vector>

#include "harness/core/runner/core_options.h"
#include "sim/cluster/cluster.h"

namespace wt::harness {

// Takes arguments of `wavetank serve`, and returns InvalidArgument with those that the cluster does not have.
// A missing topic is no difference, because the fixture creates it.
Status check_asked_options(const CoreOptions& options, const cluster::Cluster& cluster,
                           const std::vector<std::string>& arguments);

}  // namespace wt::harness
