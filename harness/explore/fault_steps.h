// Arms the faults of a run, and takes the steps that a rule cannot take, in real or in virtual time.
#pragma once

#include <functional>
#include <vector>

#include "harness/explore/replication_fault.h"

namespace wt::harness::explore {

// The faults that have a rule, as FaultSteps reads them.
json::array faults_to_json(const Trial& trial);

class FaultSteps {
 public:
  struct Hooks {
    std::function<TimeNs()> now_ns;
    // It waits, and then kills and restarts the process that the rule has hit.
    std::function<void(std::uint32_t rule, DurationNs wait_ns)> kill;
    ReplicationFault::Log log;
  };

  FaultSteps(Session& session, json::array faults, Hooks hooks);

  // The rules must be the first of the cluster, so that their ids count from 1.
  Status arm();
  // Takes the steps that are due. It must not be called on the driver's thread.
  void poll();

 private:
  void follow_hit(std::uint32_t rule, const json::value& fault);
  void evict_members(const json::value& fault);
  void restart_brokers();

  Session& session_;
  const json::array faults_;
  const Hooks hooks_;
  std::set<std::uint32_t> awaited_rules_;
  std::vector<ReplicationFault> replication_faults_;
  TimeNs restart_at_ns_ = kNever_ns;
};

}  // namespace wt::harness::explore
