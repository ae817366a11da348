// Arms the faults that are aimed at the services of a run, and takes the steps that a rule cannot take.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "harness/search/outage.h"
#include "harness/search/replication_fault.h"

namespace wt::harness::search {

class FaultSteps {
 public:
  struct Hooks {
    std::function<TimeNs()> now_ns;
    // It waits, and then kills and restarts the process that the rule has hit.
    std::function<void(std::uint32_t rule, const Fault& fault)> kill;
    ReplicationFault::Log log;
    OutageHost* outage_host = nullptr;
  };

  // Every fault must have a rule.
  FaultSteps(Session& session, std::vector<Fault> faults, Hooks hooks)
      : session_(session), faults_(std::move(faults)), hooks_(std::move(hooks)) {}

  Status arm();
  // The id of each fault's rule, once they are armed.
  const std::vector<std::uint32_t>& rules() const noexcept { return rules_; }
  // Takes the steps that are due. It must not be called on the driver's thread.
  void poll();
  // Whether poll() may take a step although no further rule hits.
  bool is_under_way() const;
  void end_outages();
  // Whether an outage has taken this broker for good.
  bool has_lost(std::int32_t broker) const;

 private:
  void follow_hit(std::uint32_t rule, const Fault& fault);
  void evict_members(const Fault& fault);
  void restart_brokers();

  Session& session_;
  const std::vector<Fault> faults_;
  const Hooks hooks_;
  std::vector<std::uint32_t> rules_;
  std::map<std::uint32_t, const Fault*> awaited_;  // by rule
  std::vector<ReplicationFault> replication_faults_;
  std::vector<Outage> outages_;
  TimeNs restart_at_ns_ = kNever_ns;
};

}  // namespace wt::harness::search
