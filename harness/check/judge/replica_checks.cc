#include "harness/check/judge/replica_checks.h"

#include <algorithm>
#include <limits>
#include <string>

#include "harness/check/history/history_losses.h"
#include "harness/check/judge/log_model.h"
#include "sim/cluster/replication.h"
#include "sim/controller/names.h"

namespace wt::harness::scenario {
namespace {

using broker::replicated::StoredLog;

// Calls `visit(name, is_in_isr, leader's log, replica's log)`. A log that is missing is null.
template <class Visit>
void for_each_replica(const cluster::Cluster& cluster, const Visit& visit) {
  const cluster::Replication* const replication = cluster.replication();
  const controller::ImagePtr image = cluster.image();
  if (replication == nullptr || image == nullptr) return;
  image->for_each_topic([&](const controller::TopicState& topic) {
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
      const controller::PartitionState& state = *topic.partition(number);
      for (const std::int32_t replica : state.replicas) {
        visit(topic.name + "-" + std::to_string(number) + " on broker " + std::to_string(replica),
              state.in_isr(replica), replication->log(state.leader, topic.topic_id, number),
              replication->log(replica, topic.topic_id, number));
      }
    }
  });
}

bool have_same_entries(const StoredLog& one, const StoredLog& other) {
  broker::LogReadLimits limits;
  limits.upper_offset = std::min(one.high_watermark(), other.high_watermark());
  limits.max_bytes = std::numeric_limits<std::size_t>::max();
  for (std::int64_t offset = std::max(one.prefix_end(), other.prefix_end()); offset < limits.upper_offset;) {
    const std::vector<formats::Entry> entries = one.read(offset, limits).entries;
    if (!std::ranges::equal(entries, other.read(offset, limits).entries, {}, &formats::Entry::header,
                            &formats::Entry::header))
      return false;
    offset = entries.back().header.next_offset();
  }
  return true;
}

void compare_replicas(const cluster::Cluster& cluster, clients::Findings& findings) {
  for_each_replica(cluster, [&findings](const std::string& name, bool, const StoredLog* led,
                                        const StoredLog* log) {
    if (led != nullptr && log != nullptr && !have_same_entries(*led, *log))
      findings.add(clients::AnomalyKind::diverged, {}, name + " has other committed records than its leader");
  });
}

}  // namespace

void heal_disks(Stage& stage) {
  cluster::Replication* const replication = stage.cluster().replication();
  if (replication == nullptr) return;
  for (const std::int32_t id : stage.cluster().broker_ids()) {
    if (replication->disk(id).capacity_bytes < broker::replicated::kDefaultDisk_bytes)
      stage.execute(cluster::json::object{{"do", "set_disk_bytes"}, {"broker", id}});
  }
}

std::string find_lagging_replica(const cluster::Cluster& cluster) {
  std::string found;
  for_each_replica(
      cluster, [&found](const std::string& name, bool in_isr, const StoredLog* led, const StoredLog* log) {
        const bool has_all = led != nullptr && log != nullptr && log->end() == led->end() &&
                             log->high_watermark() == led->end();
        if (found.empty() && (!in_isr || !has_all))
          found = name + (in_isr ? " is behind its leader" : " is not in the ISR");
      });
  return found;
}

void note_losses(const cluster::Cluster& cluster, clients::Audit& audit) {
  if (cluster.replication() == nullptr) return;
  audit.losses.clear();
  for (const broker::replicated::Loss& loss : cluster.replication()->oracle().losses())
    audit.losses[{loss.topic, loss.partition}].push_back({loss.begin, loss.committed_end, loss.end});
  const controller::ImagePtr image = cluster.image();
  if (image == nullptr) return;
  image->for_each_topic([&audit](const controller::TopicState& topic) {
    if (controller::is_internal_topic(topic.name))
      audit.coordinator_partitions[topic.name] = topic.partition_count();
  });
}

std::optional<LeaderLog> read_leader_log(const cluster::Cluster& cluster, const controller::TopicState& topic,
                                         std::int32_t partition) {
  const std::int32_t leader = topic.partition(partition)->leader;
  const StoredLog* const log = cluster.replication()->log(leader, topic.topic_id, partition);
  if (log == nullptr) return std::nullopt;
  LeaderLog out;
  out.start = std::max(log->start(), log->prefix_end());
  out.end = log->end();
  broker::LogReadLimits limits;
  limits.upper_offset = out.end;
  limits.max_bytes = std::numeric_limits<std::size_t>::max();
  for (std::int64_t offset = out.start; offset < out.end; offset = out.entries.back().header.next_offset()) {
    const std::vector<formats::Entry> part = log->read(offset, limits).entries;
    out.entries.insert(out.entries.end(), part.begin(), part.end());
  }
  return out;
}

void check_disks(cluster::Cluster& cluster, clients::History history, clients::Audit audit,
                 std::map<clients::History::Place, std::int64_t> ends, clients::Findings& findings) {
  compare_replicas(cluster, findings);
  const clients::LossEffects effects = clients::effects_of_losses(history, audit);
  std::erase_if(ends, [&effects](const auto& end) { return effects.may_hang(end.first); });
  clients::excuse_losses(history, audit);
  check_storage(cluster, history, audit, ends, findings);
}

void forbid_losses(const cluster::Cluster& cluster, std::vector<clients::Anomaly>& anomalies) {
  if (cluster.replication() == nullptr) return;
  for (const broker::replicated::Loss& loss : cluster.replication()->oracle().losses()) {
    if (loss.acknowledged == 0) continue;
    anomalies.push_back({clients::AnomalyKind::lost,
                         loss.topic + "-" + std::to_string(loss.partition) + " lost offsets " +
                             std::to_string(loss.begin) + " to " + std::to_string(loss.end - 1) + "; " +
                             std::to_string(loss.acknowledged) + " had been acknowledged."});
    return;
  }
}

}  // namespace wt::harness::scenario
