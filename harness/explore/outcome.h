// What is kept of one run with faults.
#pragma once

#include <string>
#include <vector>

#include "harness/explore/oracle.h"

namespace wt::harness::explore {

// Outcome::test of a run that was still going when --time ended.
inline constexpr const char* kGivenUp = "was given up";

struct Outcome {
  std::string fault;  // the name of the trial
  Verdict verdict;
  std::string test;                      // "passes", "fails", "timed out" or "was stopped early"
  std::vector<std::string> timeline;     // the few lines around the fault
  std::vector<std::string> output;       // the failed assertion, or the last lines of the command
  std::vector<std::string> differences;  // between the outputs of --check
  json::array rules;
  std::string steps;      // what a test must do besides arming the rules
  std::string recording;  // its path
  std::string input;      // In virtual time, the file with the test's records.
};

json::object outcome_to_json(const Outcome& outcome);
Outcome outcome_from_json(const json::value& value);

// The service's writes and commits around the first fault, and what happened to its processes.
std::vector<std::string> timeline_around_fault(const Baseline& baseline, const History& history);

}  // namespace wt::harness::explore
