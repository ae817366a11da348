// Compares all topics and the check of a run with the baseline, and takes off what an excuse covers.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/oracle/expected_output.h"
#include "harness/oracle/progress.h"

namespace wt::harness::oracle {

// It points into its arguments.
struct Account {
  Account(const Baseline& usual, const History& run, const FaultFacts& facts,
          const CheckOutput* check = nullptr, const Observation* run_without_input = nullptr,
          bool has_settled = false);
  Account(const Account&) = delete;
  Account& operator=(const Account&) = delete;

  const Baseline& baseline;
  const History& history;
  const FaultFacts& faults;
  const CheckOutput* const check_output;
  const Observation* const without_input;
  Writes writes;
  Progress progress;

  std::vector<Difference> differences;  // No excuse covers these.
  Symptom check_difference = Symptom::none;
  std::vector<Verdict> notes;
  std::string known_defect;
  std::vector<WrittenRecord> diverted_inputs;  // A run without these may explain a difference.

  // A topic that the runs without faults did not write must stay empty.
  const ExpectedOutput& expected(const std::string& topic);
  // Keeps the first note of each kind and topic.
  void note(Verdict verdict);

 private:
  void pair_changes();

  std::map<std::string, ExpectedOutput> empty_outputs_;
  std::map<std::string, Rows> rows_;
};

}  // namespace wt::harness::oracle
