// Drafts the narrowest promise with which a topic has no difference. It may guess, because it decides
// nothing.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/check/oracle/account.h"

namespace wt::harness::oracle {

// Returns the first few differences of each topic in which the runs without faults fail their own judgement.
std::map<std::string, std::vector<std::string>> baseline_differences(const Baseline& baseline);

// Only runs without faults can suggest that the records have another shape.
std::optional<Proposal> propose_for_baseline(const Baseline& baseline, const std::string& topic);

// It proposes nothing for a part that differs from record to record and is the same in every run, because
// that is data.
std::vector<Proposal> propose_for_fault(const Account& account);

}  // namespace wt::harness::oracle
