// Derives from the configured retention and from the deletions that the steps ask for which records may go,
// and compares that with the log starts between the steps. Every other check excuses what is below a log
// start.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/check/history/history_check.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness::scenario {

// What a user has set as Pulsar's retention of a topic. A negative value is no limit.
struct PulsarRetention {
  std::int64_t time_ms = -1;
  std::int64_t size_bytes = -1;
};
PulsarRetention pulsar_retention_of(const cluster::Cluster& cluster, const controller::TopicState& topic);

class RetentionWatch {
 public:
  using Moment = clients::History::Moment;

  // Takes each command before it is carried out, and each operation of a program.
  void see(const cluster::json::object& call, const cluster::Cluster& cluster);
  // Takes the success of a command. Until then, a `reset` or `clear_topic` may delete any record.
  void see_success(const cluster::json::object& call, Moment now);
  // Notes the time and the log starts. What is begun afterwards has a later moment than `now`.
  void look(cluster::Cluster& cluster, Moment now);
  // It does so even if no time has passed since.
  void look_at_logs(cluster::Cluster& cluster, Moment now);
  // For a change of the configs that the watch cannot follow.
  void give_up() { is_retention_known_ = false; }

  // Whether a log start has moved without check() being able to judge it.
  bool has_unjudged_trims() const { return !is_retention_known_ && !trims_.empty(); }
  std::optional<clients::Anomaly> check(const clients::History& history, const clients::Audit& audit) const;

 private:
  // The most that the configs and the steps have permitted so far in one topic.
  struct Permission {
    std::optional<std::int64_t> retention_ms;
    std::optional<std::int64_t> retention_bytes;
    std::map<std::int32_t, std::int64_t> deleted_before;  // by partition, with -1 for each one
    Moment cleared_until = 0;                             // What was sent before this moment may go.
    std::int64_t open_clearings = 0;
  };
  // A log start that was first seen at this moment.
  struct Trim {
    Moment seen = 0;
    std::int64_t time_ms = 0;
    std::int64_t start = 0;
    std::int64_t end = 0;
    Permission permission;
  };

  void note_configs(const cluster::Cluster& cluster);
  void see_raw_deletion(const cluster::json::object& call);
  void see_records(const cluster::json::object& call);
  Permission permission_in(const std::string& topic) const;
  static std::int64_t deleted_before(const Trim& trim, std::int32_t partition);
  bool may_go(const clients::History::Write& write, const Trim& trim, std::int64_t record_bytes) const;

  std::map<std::string, Permission> permissions_;  // The empty name stands for all topics.
  std::map<clients::History::Place, std::vector<Trim>> trims_;
  std::vector<std::pair<Moment, std::int64_t>> times_ms_;
  std::map<std::string, std::int64_t> oldest_timestamps_ms_;  // Steps have chosen these.
  std::int64_t most_header_bytes_ = 0;
  bool is_retention_known_ = true;
};

}  // namespace wt::harness::scenario
