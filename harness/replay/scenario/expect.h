// Whether an answer is what a story expects.
#pragma once

#include <string>

#include "sim/cluster/json_fields.h"

namespace wt::harness::scenario {

// Empty when all that is expected is so; else the first thing that is not: "leo is 2 instead of 1". Lists
// must be as long as expected; a number that stands for a list is its length. Without an expected error there
// must be none.
std::string difference(const cluster::json::object& answer, const cluster::json::object& expected);

}  // namespace wt::harness::scenario
