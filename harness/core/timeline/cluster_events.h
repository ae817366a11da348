// The timeline's events about servers, links, fault rules, topics and leaders.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "harness/core/timeline/event.h"
#include "sim/broker/events.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/json_fields.h"
#include "sim/network/events.h"

namespace wt::harness::timeline {

class ClusterEvents final : public Observer {
 public:
  // For `faults_only` see TimelineOptions.
  ClusterEvents(cluster::Cluster& cluster, EventList& events, bool faults_only)
      : cluster_(cluster),
        events_(events),
        faults_only_(faults_only),
        names_requests_(!faults_only),
        image_(cluster.image()) {}

  // The rule's events show this name instead of its number.
  void name_rule(RuleId rule, std::string_view name);
  // From now on another writer lists the requests that rules strike.
  void leave_out_requests() noexcept { names_requests_ = false; }
  // Returns the links that are blocked or clogged, as the live view lists them.
  cluster::json::array cut_links() const;

  void on_process_change(const events::ProcessChange& change) override;
  void on_disk_failure(const events::DiskFailure& failure) override;
  void on_quorum_change(const events::QuorumChange& change) override;
  void on_metadata_applied(const events::MetadataApplied& /*batch*/) override { compare_metadata(); }
  void on_link_change(const events::LinkChange& change) override;
  void on_fault_hit(const events::FaultHit& hit) override;
  void on_log_loss(const events::LogLoss& lost) override;
  void on_truncation(const events::Truncation& truncation) override;
  void on_duplicate_batch(const events::DuplicateBatch& duplicate) override;
  void on_retention(const events::Retention& retention) override;
  void on_append_fenced(const events::AppendFenced& fence) override;

 private:
  struct Cut {
    bool is_blocked = false;
    bool is_clogged = false;
  };

  void add_process(ProcessId process, std::string_view what, bool failed = false);
  void compare_metadata();

  cluster::Cluster& cluster_;
  EventList& events_;
  bool faults_only_;
  bool names_requests_;
  controller::ImagePtr image_;
  std::int64_t last_loss_ = -1;  // This is the number of the loss that `last_loss_event_` reports.
  std::uint64_t last_loss_event_ = 0;
  std::map<RuleId, std::string> rule_names_;
  std::map<std::pair<NodeId, NodeId>, Cut> cuts_;  // by sender and receiver
};

// Adds "orders-0 WHAT" as an event of the log's broker.
TimelineEvent& add_log_event(EventList& events, const broker::Partition& log, const std::string& what);

}  // namespace wt::harness::timeline
