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
  bool commit_is_due = false;  // A live instance has yet to commit an input that it commits without faults.
  bool withholds_commit = false;  // An input is uncommitted, and not just because the last commit has failed.
  std::optional<Skip> skip;       // It is looked for only in a run that has settled.
  bool output_is_missing = false;
  bool input_grew = false;  // A broker crash can make the test's own producer write its input twice.
  std::optional<TimeNs> redelivery_ns;  // when a record was first delivered again
  std::map<RecordPosition, Redelivery> redeliveries;
  bool replacement_worked = false;
  bool is_connected = false;
  bool has_begun = false;  // The service has received a record, or has written one if it reads nothing.
  AwaitedEffect awaited = AwaitedEffect::none;
  std::size_t events = 0;      // It grows with every sign of progress, but not with periodic records.
  DurationNs idle_ns = 0;      // There has been no such sign for so long, at the end of the history.
  DurationNs patience_ns = 0;  // A live service must show none for so long before its run ends.

  // The service has read all its input and written all its output, and the fault has had its effect.
  bool is_complete() const { return awaited == AwaitedEffect::none && unread.empty() && !output_is_missing; }
};
// The topics of the history must have been generalized.
Progress progress_of(const Baseline& baseline, const FaultFacts& faults, const History& history);
// For a run without faults, of which nothing tells yet how many records to expect.
Progress progress_without_baseline(History history, const RoleOverrides& overrides);

// The two steps of progress_of, before and after the outputs are compared.
Progress progress_of_inputs(const Baseline& baseline, const Writes& writes, bool has_settled);
void add_expectations(const Baseline& baseline, const FaultFacts& faults, const History& history,
                      Progress& progress);

// A service that has made no progress for this long when its test fails counts as stuck.
DurationNs stuck_after(const Baseline& baseline);

// Whether the command of --service has read or written a topic. A client without a known process, such as one
// in a container, may be that service.
bool has_declared_client(const History& history);

}  // namespace wt::harness::oracle
