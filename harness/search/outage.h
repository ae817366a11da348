// Keeps up a failure of the cluster that a rule has begun, and ends it. Its commands are recorded, so a
// replay needs none of this.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/host/session/session.h"
#include "harness/process/faults/retries.h"
#include "harness/search/names.h"
#include "harness/search/trial.h"

namespace wt::harness::search {

// What an outage needs from the services of its run. All times count from the start of the cluster.
class OutageHost {
 public:
  virtual ~OutageHost() = default;

  // The run lasts at least until then. A later call replaces the time.
  virtual void plan_end(TimeNs end_ns) = 0;
  virtual void close_abandoned_connections() = 0;
  // These two count from the start of the run.
  virtual std::uint64_t exits() const = 0;
  virtual std::uint64_t commits() const = 0;
  // The outage then only keeps work in flight, and need not outlast any retries.
  virtual bool has_deploy() const = 0;
};

class Outage {
 public:
  using Log = std::function<void(const std::string& text, bool struck)>;

  using Execute = std::function<std::string(const std::string& request)>;

  // Without a host, the outage lasts for the table's time.
  Outage(cluster::Cluster& cluster, Execute execute, Fault fault, std::uint32_t rule, OutageHost* host,
         Log log)
      : cluster_(cluster),
        execute_(std::move(execute)),
        fault_(std::move(fault)),
        rule_(rule),
        host_(host),
        log_(std::move(log)) {}

  // Takes the next step if it is due. The cluster must stand still.
  void poll(TimeNs now_ns);
  void end(TimeNs now_ns);
  // Without a host, poll() does nothing before this time unless a rule hits.
  TimeNs next_step_ns() const { return is_under_way() ? std::min(end_ns_, next_step_ns_) : kNever_ns; }
  // The cluster does without this broker for the rest of the run.
  std::optional<std::int32_t> lost_broker() const { return lost_broker_; }
  bool is_under_way() const { return stage_ == Stage::lasting; }

 private:
  enum class Stage : std::uint8_t { armed, lasting, over };

  cluster::Cluster& cluster() const { return cluster_; }
  std::uint64_t hits() const;
  json::value execute(const json::object& command);
  void tell_brokers(const char* command, const std::vector<std::int32_t>& brokers);
  std::vector<std::int32_t> down_brokers() const;
  bool are_all_partitions_writable() const;

  void begin(TimeNs now_ns);
  void follow_retries(TimeNs now_ns);
  void follow_crash(TimeNs now_ns);
  void roll_on(TimeNs now_ns);

  cluster::Cluster& cluster_;
  Execute execute_;
  Fault fault_;
  std::uint32_t rule_;
  OutageHost* host_;
  Log log_;
  Stage stage_ = Stage::armed;
  TimeNs usual_end_ns_ = 0;
  TimeNs end_ns_ = 0;
  TimeNs next_step_ns_ = 0;
  // The counts when the rule was last hit.
  std::uint64_t hits_ = 0;
  std::uint64_t commits_ = 0;
  faults::Retries retries_;
  std::uint64_t exits_ = 0;     // when the outage began
  std::size_t roll_steps_ = 0;  // Each broker has a stop and a start.
  bool has_spared_first_broker_ = false;
  std::optional<std::int32_t> lost_broker_;
};

}  // namespace wt::harness::search
