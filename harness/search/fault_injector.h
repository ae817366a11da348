// Injects the faults that strike any client, for campaigns, `wavetank test --faults` and Cluster::inject. It
// belongs to the cluster's thread, and works under every clock.
#pragma once

#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/search/outage.h"
#include "sim/faults/events.h"
#include "sim/pulsar/events.h"

namespace wt::harness::search {

// Returns the commands that start or resume each server that does not run.
std::vector<json::object> revivals(cluster::Cluster& cluster);
// Returns the call that puts the names of these faults into a recording.
std::string faults_note(const std::vector<Fault>& faults);

class FaultInjector final : public Observer, private Stepper {
 public:
  struct Armed {
    Fault fault;
    RuleId rule = 0;
    std::uint64_t hits = 0;
  };

  // See Session::add_part().
  explicit FaultInjector(SessionCore& core) : core_(core) {}
  FaultInjector(const FaultInjector&) = delete;
  FaultInjector& operator=(const FaultInjector&) = delete;
  ~FaultInjector() override { core_.runner().remove_stepper(*this); }

  // See Runner::execute_now() for where these may be called.
  Status arm(const std::vector<Fault>& faults);
  // Removes the rules and ends the outages. A server that is down still comes back in its time.
  void disarm();
  // Also forgets the faults.
  void clear();
  // From now on, a server that a fault has crashed or paused comes back by itself.
  void bound_downtime();

  const std::vector<Armed>& armed() const noexcept { return armed_; }
  bool awaits_server() const noexcept { return !returns_.empty() || down_before_hit_; }

  void on_fault_hit(const events::FaultHit& hit) override;
  void on_pulsar_setup(const events::PulsarSetup& event) override;

 private:
  struct Return {
    json::object command;
    TimeNs due_ns = 0;
  };

  TimeNs next_step_ns() const override;
  void step() override;
  void begin_steps();
  void bring_servers_back();
  void refuse_as_cpp_client_needs();
  Status add_rule(std::size_t index, const Fault& fault);
  json::value execute(const json::object& command);
  cluster::Cluster& cluster() const { return core_.simulated().cluster(); }

  SessionCore& core_;
  std::vector<Armed> armed_;
  std::map<RuleId, std::size_t> live_rules_;  // The values are indexes of armed_.
  std::list<Outage> outages_;
  std::optional<std::vector<json::object>> down_before_hit_;  // The test has stopped these servers itself.
  std::vector<Return> returns_;
  bool bounds_downtime_ = false;
  bool takes_steps_ = false;
  bool is_due_ = false;
  bool has_cpp_client_ = false;
  Observation observation_{core_.simulated().kernel().observers(), *this};
};

}  // namespace wt::harness::search
