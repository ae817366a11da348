// The timeline's events about servers, fault rules, topics and leaders.
#pragma once

#include <map>
#include <string>

#include "harness/core/timeline/event.h"
#include "harness/core/timeline/trouble_history.h"
#include "sim/broker/replicated/oracle.h"
#include "sim/cluster/cluster.h"
#include "sim/faults/observer.h"

namespace wt::harness {

// "broker 3", "controller" or "registry". Empty for other processes, such as simulated clients.
std::string server_name(const Kernel& kernel, ProcessId process);
// The report finds the partition of a loss by the start of this text, "orders-0 lost offsets 3 to 7".
std::string loss_text(const broker::replicated::Loss& loss);

class ClusterEvents final : public Observer {
 public:
  // For `faults_only` see TimelineOptions.
  ClusterEvents(cluster::Cluster& cluster, EventList& events, TroubleHistory& history, bool faults_only)
      : cluster_(cluster),
        events_(events),
        history_(history),
        faults_only_(faults_only),
        image_(cluster.image()) {}

  // Returns false if records with that label never matter here.
  bool on_record(const TraceRecord& record);
  // The rule's events show this name instead of its number.
  void name_rule(RuleId rule, std::string_view name);
  std::uint64_t leader_changes() const noexcept { return leader_changes_; }
  // From now on another writer lists the requests that rules strike.
  void leave_out_requests() noexcept { names_requests_ = false; }

  void on_fault(const FaultSite& site, const FaultDecision& fault) override;
  void on_intervention(const Intervention& intervention) override;

 private:
  void add_process(ProcessId process, std::string_view what);
  void add_hit(const TraceRecord& record);
  // Returns the event, or null if it is not listed.
  TimelineEvent* add_partition(const TraceRecord& record, const std::string& what);
  void add_loss(const TraceRecord& record, bool has_grown);
  void compare_metadata();

  cluster::Cluster& cluster_;
  EventList& events_;
  TroubleHistory& history_;
  bool faults_only_;
  bool names_requests_ = true;
  std::string struck_;  // The words for the request of the next hit.
  controller::ImagePtr image_;
  std::uint64_t leader_changes_ = 0;
  std::int64_t last_loss_ = -1;  // This is the oracle's number of the loss that `last_loss_event_` reports.
  std::uint64_t last_loss_event_ = 0;
  std::map<RuleId, std::string> rule_names_;
  std::map<std::uint64_t, std::string> topics_;  // by the hash of their names
};

}  // namespace wt::harness
