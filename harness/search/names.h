// The names of histories, verdicts and JSON that this folder uses without their namespaces.
#pragma once

#include "harness/check/oracle/baseline.h"
#include "harness/check/traffic/json_access.h"

namespace wt::harness::search {

using namespace traffic;
using oracle::Baseline;
using oracle::CheckOutput;
using oracle::Verdict;
using oracle::VerdictKind;

}  // namespace wt::harness::search
