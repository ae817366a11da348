// What the report of a failure shows besides its sentence.
#pragma once

#include "harness/check/oracle/oracle.h"
#include "harness/search/outcome.h"

namespace wt::harness::search {

// Fills in the timeline, the output and the signature of an outcome that has its verdict. `baseline` may be
// null.
void add_timeline(const History& history, const Baseline* baseline, Outcome& outcome);
// The same, with the further differences.
void add_evidence(const oracle::Judgement& judgement, const Baseline& baseline,
                  const oracle::Observation& run, Outcome& outcome);

}  // namespace wt::harness::search
