// Tells when a run has not tested what its fault was meant to test.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "harness/check/oracle/account.h"

namespace wt::harness::oracle {

// Returns the verdict on a run whose differences mean nothing.
std::optional<Verdict> obstacle_to_verdict(const Account& account, const Strike& strike,
                                           const TestResult& test, Ending ending);

// Returns the name of a declared consumer that was started again and has had time to connect, but has not.
std::string silent_successor(const Baseline& baseline, const History& history, Ending ending);

// Returns the name of a service that stays up without faults, and whose last instance has exited for good.
std::string ended_service(const Baseline& baseline, const History& history);

// A client that rejoins under a new member id after the fault waits until its old one expires.
bool waited_for_rebalance(const History& history, const Strike& strike);

bool test_saw_effect(const Account& account, const Strike& strike, const TestResult& test);

// Returns why a single fault that struck has not had its effect, or an empty text.
std::string absent_effect(const History& history, const FaultFacts& faults);

}  // namespace wt::harness::oracle
