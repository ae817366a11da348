// What the steps of a story do that clients know nothing of, for the judge at its end.
#pragma once

#include "harness/check/history/history_check.h"
#include "harness/check/judge/deposed_watch.h"
#include "harness/check/judge/retention_watch.h"
#include "harness/check/judge/settings_watch.h"
#include "harness/check/judge/waivers.h"
#include "sim/cluster/cluster.h"

namespace wt::harness::scenario {

// Whether the configs in the call of a step have a topic compacted.
bool compacts(const cluster::json::object& call);
// Adds the topics that a raw Produce or DeleteTopics names. No client knows what becomes of them.
void add_topics_changed_by(const cluster::json::object& request, std::set<std::string>& out);
// Adds to the audit what the present configs of the topics, and of any broker, permit the log cleaners.
void note_cleaners(const cluster::Cluster& cluster, clients::History::Moment now, clients::Audit& audit);

class Witness {
 public:
  Witness(cluster::Cluster& cluster, clients::History& history)
      : history_(history), deposed_(cluster, history), forgeries_(cluster) {}

  // Before a step is carried out: which topics it deletes or has compacted.
  void see(const cluster::json::object& call, const cluster::Cluster& cluster);
  // Notes what a step has done since `begun`. The answer is null if there is none yet.
  void see_result(const cluster::json::object& call, clients::History::Moment begun,
                  const cluster::json::object* answer, cluster::Cluster& cluster);
  // Looks at the cluster between two steps, and once more when the judge has read the logs.
  void look(cluster::Cluster& cluster);
  void look_at_the_end(cluster::Cluster& cluster);

  const clients::Audit& known() const noexcept { return known_; }
  const RetentionWatch& retention() const noexcept { return retention_; }
  const SettingsWatch& settings() const noexcept { return settings_; }
  const DeposedWatch& deposed() const noexcept { return deposed_; }
  const ForgeryWatch& forgeries() const noexcept { return forgeries_; }
  // Whether a config or a step permits an unclean election in this topic.
  bool permits_unclean_election(const std::string& topic) const {
    return unclean_topics_.contains(topic) || unclean_topics_.contains("");
  }

 private:
  void see_call(const cluster::json::object& call, const cluster::Cluster& cluster);
  void see_unclean(const cluster::json::object& call);
  void look_at_topics(const cluster::Cluster& cluster);
  void look_at_share_groups(const cluster::Cluster& cluster);
  void see_written(const cluster::json::object& call, clients::History::Moment begun,
                   const cluster::json::object* answer, cluster::Cluster& cluster);

  clients::History& history_;
  clients::Audit known_;
  RetentionWatch retention_;
  SettingsWatch settings_;
  DeposedWatch deposed_;
  ForgeryWatch forgeries_;
  std::map<std::string, Uuid> topic_ids_;  // The deleted topics had these at the last look.
  std::set<std::string> unclean_topics_;   // The empty name stands for all.
  std::optional<std::uint32_t> outsider_;  // who writes without a client, in the history
};

}  // namespace wt::harness::scenario
