// What the judge and the checks of the workloads share at the end of a run.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/check/history/history_check.h"
#include "harness/check/history/history_losses.h"
#include "harness/check/judge/minority.h"
#include "harness/check/judge/stage.h"

namespace wt::harness::scenario {

class Ending {
 public:
  // The living members that read together, and the topics that any of them wants.
  struct Group {
    std::set<std::string> members;
    std::set<std::string> topics;
  };
  using LogEnds = std::map<clients::History::Place, std::int64_t>;

  Ending(Stage& stage, const clients::History& history, clients::Audit known, DurationNs patience_ns);

  cluster::Cluster& cluster() const { return cluster_; }
  const clients::History& history() const { return history_; }
  clients::Audit& audit() { return audit_; }

  // Takes what the witness knows by now, and keeps what the judge has found out itself.
  void update_audit(clients::Audit known);

  // A request whose client has given up may still append at any time, so readers must reach only these ends.
  void note_ends();
  const LogEnds& ends() const { return ends_; }
  // Visits the partitions of all topics but the internal ones.
  void each_partition(const std::function<void(const std::string&, std::int32_t)>& visit);
  clients::LossEffects losses();
  bool has_lost_committed_records();

  // The time by which something that begins now must be done.
  TimeNs deadline_ns() const { return saturating_add(cluster_.kernel().now(), patience_ns_); }
  // Waits until `obstacle` returns no text. After a wait in vain, awaited() has the last one.
  bool wait(const std::function<std::string()>& obstacle);
  const std::string& awaited() const noexcept { return awaited_; }
  void note_awaited(std::string what) { awaited_ = std::move(what); }
  // Lets time pass. What has taken long is looked at less often.
  void look_away(TimeNs limit_ns);
  // A broker may also finish its shutdown, or learn that it was unregistered, after everything was healed.
  bool start_brokers(const Minority& except);

  const cluster::Clients& simulated_clients() const { return stage_.clients(); }
  // What the checks of the workloads have excused.
  std::set<clients::Omission>& excused() { return excused_; }

  std::vector<std::string> client_names() const;
  std::vector<clients::History::Client> living();
  // Returns the response only if it is an error or pending, because the history has the records of a poll.
  cluster::json::object outcome_of(const cluster::json::object& request);
  // Returns each member's outcome by its name, or nothing if one of them does not finish.
  std::optional<std::map<std::string, cluster::json::object>> tell_all(const Group& group, const char* word);
  // Whether the group has a commit at the end of every partition that has records, besides those that count
  // as `done`. If not, awaited() names one.
  bool has_read_all(const std::string& id, const Group& group, const clients::LossEffects& effects,
                    std::set<clients::History::Place> done = {});

 private:
  Stage& stage_;
  cluster::Cluster& cluster_;
  const clients::History& history_;
  clients::Audit audit_;
  DurationNs patience_ns_;
  LogEnds ends_;
  std::set<clients::Omission> excused_;
  std::string awaited_;
};

}  // namespace wt::harness::scenario
