// How far the service has come at the end of a history, and what the fault has yet to bring about.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "harness/check/oracle/baseline.h"
#include "harness/check/oracle/inputs.h"

namespace wt::harness::oracle {

struct Writes;

enum class AwaitedEffect : std::uint8_t { none, kill, takeover, redelivery };

struct Progress {
  std::set<std::string> unread;       // the inputs of which it has received fewer records than it must
  std::set<std::string> uncommitted;  // the inputs of which it has committed less than without faults
  std::set<std::string> unfinished;   // the unread inputs, and those with any record that is not committed
  bool withholds_commit = false;  // An input is uncommitted, and not just because the last commit has failed.
  std::optional<Skip> skip;       // It is looked for only in a run that has settled.
  std::string uncertain_input;    // Its records count for the groups as the Credit says.
  bool output_is_missing = false;
  bool input_grew = false;  // A broker crash can make the test's own producer write its input twice.
  std::optional<TimeNs> redelivery_ns;  // when a record was first delivered again
  std::map<RecordPosition, Redelivery> redeliveries;
  AwaitedEffect awaited = AwaitedEffect::none;
  DurationNs idle_ns =
      0;  // The history ends so long after the last sign of progress. A periodic record is none.
};
// The topics of the history must have been generalized.
Progress progress_of(const Baseline& baseline, const FaultFacts& faults, const History& history);

// The two steps of progress_of, before and after the outputs are compared.
Progress progress_of_inputs(const Baseline& baseline, const Writes& writes, bool has_settled, Credit credit);
void add_expectations(const Baseline& baseline, const FaultFacts& faults, const History& history,
                      Progress& progress);

// A service that has made no progress for this long when its test fails counts as stuck.
DurationNs stuck_after(const Baseline& baseline);

}  // namespace wt::harness::oracle
