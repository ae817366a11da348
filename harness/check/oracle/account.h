// Compares all topics and the check of a run with the baseline, and takes off what an excuse covers.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/check/oracle/excuses.h"
#include "harness/check/oracle/expected_output.h"
#include "harness/check/oracle/progress.h"
#include "harness/check/oracle/replays.h"

namespace wt::harness::oracle {

// When the faults of a run struck.
struct Strike {
  bool has_struck = false;  // This also holds for a run without faults.
  std::size_t hits = 0;
  const ClientRequest* first_hit = nullptr;
  TimeNs first_ns = 0;
  TimeNs last_ns = 0;
  std::span<const ClientRequest> later;  // the requests after the first fault

  Strike(const History& history, const FaultFacts& faults);
};

// It points into its arguments.
struct Account {
  Account(const Baseline& usual, const History& run, const FaultFacts& facts,
          const CheckOutput* check = nullptr, const Observation* run_without_input = nullptr,
          bool has_settled = false, Credit credit = Credit::spread);
  Account(const Account&) = delete;
  Account& operator=(const Account&) = delete;

  const Baseline& baseline;
  const History& history;
  const FaultFacts& faults;
  const CheckOutput* const check_output;
  const Observation* const without_input;
  const Strike strike;
  Writes writes;
  Progress progress;

  std::vector<Difference> differences;  // No excuse covers these.
  Symptom check_difference = Symptom::none;
  std::vector<Verdict> notes;
  std::set<Excuse> excuses;          // Each of these has covered something.
  std::vector<Verdict> unexplained;  // The differences that the evidence neither excuses nor proves.
  bool has_handover_copies = false;  // A clean handover has repeated work.
  std::vector<Replay> replays;
  std::map<const Row*, std::size_t> endless_copies;  // Their number, by the original.
  std::vector<WrittenRecord> diverted_inputs;        // A run without these may explain a difference.
  Records letters;  // of inputs whose handling has failed elsewhere than at a write

  // A topic that the runs without faults did not write must stay empty.
  const ExpectedOutput& expected(const std::string& topic);
  // Keeps the first note of each kind and topic.
  void note(Verdict verdict);
  // Moves the chosen differences to `unexplained`, with a note for each topic.
  void leave_unexplained(const std::function<bool(const Difference&)>& is_chosen, bool with_check,
                         const std::string& reason);

 private:
  void pair_changes();
  void pair_changed_copies();

  std::map<std::string, ExpectedOutput> empty_outputs_;
  std::map<std::string, Rows> rows_;
};

}  // namespace wt::harness::oracle
