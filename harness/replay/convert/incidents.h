// Collects the incidents of a whole run, and compares those of a scenario with those of its recording.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/events.h"
#include "sim/cluster/incident_list.h"
#include "sim/kernel/observer.h"

namespace wt::harness::convert {

struct RunIncident {
  cluster::Incident incident;
  std::int64_t count = 1;  // Only one that stands for the dropped ones of its kind has more.
  // It is a refusal that clients outlast and that no fault has preceded, as at the start of a coordinator.
  bool is_routine = false;
};
using Incidents = std::vector<RunIncident>;

class RunIncidents final : public Observer {
 public:
  explicit RunIncidents(cluster::Cluster& cluster) : cluster_(cluster) {}

  void on_call_refused(const events::CallRefused& refused) override;
  void on_command_start(const events::CommandStart& start) override;
  // Returns them with those that each reset has removed.
  Incidents finish();

 private:
  void collect();

  cluster::Cluster& cluster_;
  Incidents incidents_;
  std::set<std::string> final_errors_;
  TimeNs first_fault_ns_ = kNever_ns;  // That of a command since the last reset.
  Observation observation_{cluster_.kernel().observers(), *this};
};

// Each sentence names an incident.
struct IncidentDifferences {
  std::vector<std::string> grave;
  std::vector<std::string> harmless;
};
IncidentDifferences compare_incidents(const Incidents& recorded, const Incidents& own);

}  // namespace wt::harness::convert
