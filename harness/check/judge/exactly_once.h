// The check that nothing acknowledged was lost, doubled or reordered, whatever settings and faults permit.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/check/history/history_check.h"
#include "sim/cluster/cluster.h"

namespace wt::harness::scenario {

bool breaks_exactly_once(const clients::Anomaly& anomaly);

// Judges a run as if every producer were idempotent and no log could lose a record.
std::vector<clients::Anomaly> check_exactly_once(clients::History history, clients::Audit audit);

// Applies that check to each incarnation of the topics that a run deletes. It reads the storage, because a
// Fetch in the middle of the run would change its timing.
class DeletionWatch {
 public:
  DeletionWatch(cluster::Cluster& cluster, const clients::History& history)
      : cluster_(cluster), history_(history) {}

  // Checks the present topic of that name. Call it before each deletion, and at the end of the run.
  void check(const std::string& name, const clients::Audit& known);

  const std::vector<clients::Anomaly>& anomalies() const noexcept { return anomalies_; }
  // A log of each of these topics could not be read.
  const std::set<std::string>& unread() const noexcept { return unread_; }

 private:
  struct Incarnation {
    Uuid id;
    clients::History::Moment begun = 0;  // Its predecessor was last checked at this moment.
    clients::History::Moment checked = 0;
  };

  cluster::Cluster& cluster_;
  const clients::History& history_;
  std::map<std::string, Incarnation> incarnations_;
  std::vector<clients::Anomaly> anomalies_;
  std::set<std::string> unread_;
};

}  // namespace wt::harness::scenario
