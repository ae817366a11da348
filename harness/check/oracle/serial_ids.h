// Tells which numbers in the output and the check come from a database's sequences. A rollback or a crash
// uses such numbers up, so they may have gaps after a fault.
#pragma once

#include "harness/check/oracle/decision.h"
#include "harness/check/oracle/writes.h"

namespace wt::harness::oracle {

class SerialIds {
 public:
  static constexpr std::int64_t kShifted = 765'400'000;
  // Each sequence has a range of its own behind kShifted, so equal numbers are one id.
  static constexpr std::int64_t kRangeWidth = 10'000;
  static constexpr std::int64_t kRanges = 100;

  // `shifted` is a run without faults in which every sequence has gone on behind kShifted.
  SerialIds(const Baseline& baseline, const Observation& shifted);

  // Whether a gap can be behind this judgement.
  static bool may_explain(const Judgement& judgement);
  // Returns the judgement without these numbers, if the service has then survived.
  std::optional<Judgement> survival(const Baseline& baseline, const Observation& run,
                                    const FaultFacts& faults, const Controls& controls,
                                    const RoleOverrides& overrides) const;

 private:
  // The text of a line or a record without its ids, and the place of a number in it.
  using Slot = std::pair<std::string, std::size_t>;
  using Numbers = std::vector<std::pair<Slot, std::string>>;

  const std::set<std::size_t>* places_in(const std::string& line) const;
  Numbers numbers_of(const Baseline& without_ids, const Observation& run) const;
  bool keeps_references(const Baseline& without_ids, const Observation& run) const;
  void learn_topic(const std::string& topic, const Records& records);
  Observation masked(Observation run) const;
  std::optional<Baseline> masked(const Baseline& baseline, const RoleOverrides& overrides) const;
  bool has_more_ids(const Baseline& baseline, const History& history) const;

  Observation shifted_;
  std::vector<Promise> promises_;
  std::set<std::string> lines_;             // of the check, without their ids
  std::set<std::set<std::size_t>> places_;  // of the ids among the numbers of a line
};

}  // namespace wt::harness::oracle
