// Finds the defects of harness/core/diagnosis/client_defects.h in the history of a run.
#pragma once

#include <string>

#include "harness/check/oracle/observation.h"
#include "harness/check/oracle/progress.h"

namespace wt::harness::oracle {

struct KnownStall {
  std::string defect{};  // Empty if there is none.
  int pid = 0;
};

// Finds the traces of a defect in the requests of a process that is still alive. It explains only the work
// which that process leaves undone.
KnownStall known_stall(const traffic::History& history, const FaultFacts& faults);

// Returns a defect through which a consumer cannot be created, or nothing. With `must_last`, the
// subscription has acknowledged nothing since, so the defect explains undone work.
KnownStall known_failed_start(const traffic::History& history, const FaultFacts& faults, bool must_last);

// Returns the defect that can explain the failure of a user's test, or nothing. A call that never returns
// explains only a test that hangs.
std::string known_defect_in_test(const traffic::History& history, const FaultFacts& faults, bool hangs);

// Returns the defect that keeps the real clients of a campaign's function from their work, or nothing. Each
// time is that at which a thread has entered a call of librdkafka that has not returned.
std::string known_stall_in_function(const traffic::History& history, const FaultFacts& faults,
                                    const std::vector<TimeNs>& blocked_since_ns);

// These return sentences with the defect and its remedy, or nothing. The first names a record that a
// transaction has certainly lost, and the second any defect that can have cost records.
std::string describe_committed_loss(const traffic::History& history);
std::string describe_known_loss(const traffic::History& history, const FaultFacts& faults);

// Whether all undone work belongs to the service of the stalled process.
bool explains_undone_work(const KnownStall& stall, const Baseline& baseline, const traffic::History& history,
                          const Progress& progress);

}  // namespace wt::harness::oracle
