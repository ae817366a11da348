// The check that nothing acknowledged was lost, doubled or reordered, whatever settings and faults permit.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/check/witness/witness.h"

namespace wt::harness::scenario {

// Judges the test's own sends as if every producer were idempotent and no log could lose a record.
std::vector<clients::Anomaly> check_exactly_once(clients::History history, clients::Audit audit,
                                                 std::vector<clients::Excuse> excuses);

// Applies that check to each incarnation of the topics that a run deletes. It reads the storage, because a
// Fetch in the middle of the run would change its timing.
class DeletionWatch {
 public:
  DeletionWatch(cluster::Cluster& cluster, const clients::History& history, const check::Witness& witness)
      : cluster_(cluster), history_(history), witness_(witness) {}

  // Call it at each deletion, and for the last incarnation at the end of the run.
  void check_topic(const controller::TopicState& topic);

  const std::vector<clients::Anomaly>& anomalies() const noexcept { return anomalies_; }
  // A log of each of these topics could not be read.
  const std::set<std::string>& unread() const noexcept { return unread_; }

 private:
  clients::History writes_to(const controller::TopicState& topic);

  cluster::Cluster& cluster_;
  const clients::History& history_;
  const check::Witness& witness_;
  std::map<std::string, clients::History::Moment> checked_;  // The predecessor of each topic ended then.
  std::vector<clients::Anomaly> anomalies_;
  std::set<std::string> unread_;
};

}  // namespace wt::harness::scenario
