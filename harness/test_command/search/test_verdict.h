// The test is the oracle. Its ending and the faults that have fired decide the verdict on a run.
#pragma once

#include "harness/test_command/search/cluster_run.h"
#include "harness/test_command/search/test_faults.h"

namespace wt::harness::launch {

// `fired` has only the faults that fired. The cluster is replayed if that can change the verdict.
oracle::Verdict judge_test(const SuiteTest& test, const TestPart& part, const search::Trial& fired,
                           const AloneRun& run, ClusterRun& cluster);

}  // namespace wt::harness::launch
