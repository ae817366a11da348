// Keeps mutated and shrunk scenarios valid. A step has a flaw if it names something that its scenario lacks,
// or if it injects a fault that no cluster is meant to survive. A failure that a flaw causes says nothing
// about the cluster.
#pragma once

#include <set>
#include <string>

#include "harness/replay/scenario/scenario.h"

namespace wt::harness::fuzzer {

// Each flaw is a phrase such as "missing bookie-3".
std::set<std::string> flaws_of(const scenario::Scenario& scenario);

// Erases the steps that have any flaw besides the tolerated ones.
void erase_flawed_steps(scenario::Scenario& scenario, const std::set<std::string>& tolerated = {});

// Returns a step of another scenario with its topics, partitions and keys adapted to this one.
scenario::Step fitted(scenario::Step step, const scenario::Scenario& scenario);

}  // namespace wt::harness::fuzzer
