// What the report of a failure shows besides its sentence.
#pragma once

#include "harness/oracle/oracle.h"
#include "harness/search/outcome.h"

namespace wt::harness::search {

// The service's writes and commits around the first fault, and what happened to its processes.
std::vector<std::string> timeline_around_fault(const oracle::Roles& roles, const History& history,
                                               std::optional<TimeNs> struck_ns);

// Fills in the timeline and the differences of an outcome that has its verdict.
void add_evidence(const oracle::Judgement& judgement, const Baseline& baseline,
                  const oracle::Observation& run, std::optional<TimeNs> struck_ns, Outcome& outcome);

}  // namespace wt::harness::search
