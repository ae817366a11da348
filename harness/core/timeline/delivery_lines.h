// The account of deliveries as a few lines, for the text below a failure and for the pages.
#pragma once

#include <string>
#include <vector>

#include "sim/cluster/cluster.h"

namespace wt::harness {

// Returns at most ten lines, and only for readers with something to tell.
std::vector<std::string> delivery_lines(cluster::Cluster& cluster);
// Returns those lines below a heading, or nothing if there are none.
std::string deliveries_text(const std::vector<std::string>& lines);

}  // namespace wt::harness
