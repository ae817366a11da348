// Tells which numbers in the output and the check come from a database's sequences. A rollback or a crash
// uses such numbers up, so they may have gaps after a fault.
#pragma once

#include "harness/oracle/decision.h"
#include "harness/oracle/writes.h"

namespace wt::harness::oracle {

class SerialIds {
 public:
  static constexpr std::int64_t kShifted = 765'400'000;

  // `shifted` is a run without faults in which every sequence has gone on behind kShifted.
  SerialIds(const Baseline& baseline, const Observation& shifted);

  // Whether a gap can be behind this judgement.
  static bool may_explain(const Judgement& judgement);
  // Returns the judgement without these numbers, if the service has then survived.
  std::optional<Judgement> survival(const Baseline& baseline, const Observation& run,
                                    const FaultFacts& faults, const Controls& controls,
                                    const RoleOverrides& overrides) const;

 private:
  void learn_topic(const std::string& topic, const Records& records);
  Observation masked(Observation run) const;
  std::optional<Baseline> masked(const Baseline& baseline, const RoleOverrides& overrides) const;
  bool has_more_ids(const Baseline& baseline, const History& history) const;

  std::vector<Promise> promises_;
  std::set<std::string> lines_;             // of the check, without their ids
  std::set<std::set<std::size_t>> places_;  // of the ids among the numbers of a line
};

}  // namespace wt::harness::oracle
