// Brings a run before the oracle.
#pragma once

#include "harness/check/oracle/oracle.h"
#include "harness/search/evidence.h"
#include "harness/search/loop.h"

namespace wt::harness::search {

// `struck_ns` is the time at which the first fault that hits no request has struck.
oracle::FaultFacts facts_of(const Trial& trial, std::optional<TimeNs> struck_ns = std::nullopt);

// Makes the outcome of a run from its judgement.
Outcome outcome_of(const oracle::Judgement& judgement, const Baseline& baseline,
                   const oracle::Observation& run, const Trial& trial, const oracle::FaultFacts& facts,
                   const Settings& settings);

// Puts the roles, masks, promises, warnings, limits and doubts of the baseline into the summary. Returns why
// it is no basis for a search.
std::optional<SearchError> introduce(const Baseline& baseline, const Settings& settings, Summary& summary);

// Whether the check has printed the expected lines although the service has done no work.
bool is_blind(const Baseline& baseline, const std::optional<CheckOutput>& without_work);
std::string blind_check_doubt(const Baseline& baseline, const Settings& settings);

}  // namespace wt::harness::search
