// Tells when a run has not tested what its fault was meant to test.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "harness/check/oracle/account.h"

namespace wt::harness::oracle {

// Returns the verdict on a run whose differences mean nothing.
std::optional<Verdict> obstacle_to_verdict(const Account& account, const Strike& strike);

// Returns the name of a declared consumer that was started again and has had time to connect, but has not.
std::string silent_successor(const Baseline& baseline, const History& history);

// Returns the name of a service that stays up without faults, and whose last instance has exited for good.
std::string ended_service(const Baseline& baseline, const History& history);

// Returns why a single fault that struck has not had its effect, or an empty text.
std::string absent_effect(const History& history, const FaultFacts& faults);

}  // namespace wt::harness::oracle
