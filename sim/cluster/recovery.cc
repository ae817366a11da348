#include "sim/cluster/recovery.h"

#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/controller_ports.h"
#include "sim/cluster/controllers.h"
#include "sim/cluster/replication.h"
#include "sim/cluster/storage_services.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/transactions/coordinator.h"
#include "sim/pulsar/topics/topics.h"
#include "sim/pulsar/transactions/transactions.h"

namespace wt::cluster {
namespace {

// With latency, each message of an exchange takes one pass.
constexpr int kBackoffPasses = 64;

// Returns whether no backoff is left.
bool end_backoffs(Kernel& kernel) {
  kernel.run_ready();
  for (int pass = 0; pass < kBackoffPasses; ++pass) {
    if (kernel.expire_all(TimerKind::backoff) == 0) return true;
    kernel.run_ready();
  }
  return false;
}

// Ends the calls that are lost, and the park timers that belong to no client's connection. Returns whether
// nothing followed from that.
bool end_timeouts(Kernel& kernel) {
  const std::uint64_t steps = kernel.steps();
  const std::size_t watchdogs = kernel.expire_all(TimerKind::watchdog);
  // The caller of a lost call may pause before it tries again, and that pause has to end too.
  kernel.run_ready();
  for (const Kernel::Parked& timer : kernel.parked()) {
    if (timer.tag == 0) kernel.expire_park(timer.id);
  }
  return end_backoffs(kernel) && kernel.steps() - steps <= watchdogs;
}

// Standbys go one at a time, because they would grant each other's pre-votes against a healthy leader.
bool rejoin_controllers(Cluster& cluster) {
  bool has_acted = false;
  for (const Controllers::Slot& one : cluster.controllers().all()) {
    if (!cluster.controllers().rejoin_quorum(one.id)) continue;
    has_acted = true;
    end_backoffs(cluster.kernel());
  }
  return has_acted;
}

// A broker otherwise waits for the session of its predecessor to expire, or for its own next heartbeat.
bool rejoin_brokers(Cluster& cluster) {
  controller::Controller* const active = cluster.controller();
  if (active == nullptr || !active->active()) return false;
  bool has_acted = false;
  for (const std::int32_t id : cluster.broker_ids()) {
    if (cluster.broker(id) == nullptr) continue;
    controller::MetadataFollower& follower = cluster.broker(id)->follower();
    const controller::BrokerState* const registered = active->image()->broker(id);
    if (registered != nullptr && registered->incarnation != follower.incarnation()) {
      active->broker_died(id);
    } else if (active->image()->is_active(id) && follower.ready() &&
               follower.image()->end_offset() == active->image()->end_offset()) {
      continue;
    }
    follower.reconnect_to(cluster.controllers().latest_node());
    has_acted = true;
  }
  return has_acted;
}

}  // namespace

void restore_links(Cluster& cluster) {
  Links& links = cluster.links();
  links.reset_latencies();
  // The default latency applies between nodes of the cluster, and not to its clients.
  std::vector<NodeId> servers;
  for (const std::int32_t id : cluster.broker_ids()) servers.push_back(cluster.broker_node(id));
  if (cluster.options().registry) servers.push_back(cluster.registry_node());
  for (const NodeId server : servers) {
    links.set_latency(cluster.outside_node(), server, {});
    links.set_latency(server, cluster.outside_node(), {});
  }
  connect_clients_to_controllers(cluster);
  links.heal();
}

void restore_processes(Cluster& cluster) {
  cluster.storage().heal();
  for (std::size_t i = 0; i < cluster.storage().bookies().size(); ++i) cluster.storage().restart_bookie(i);
  cluster.controllers().resume_all();
  if (cluster.controllers().any(BrokerStatus::down)) cluster.restart_controller();
  if (cluster.registry_status() == BrokerStatus::paused) cluster.resume_registry();
  if (cluster.options().registry && cluster.registry_status() == BrokerStatus::down)
    cluster.restart_registry();
  for (const std::int32_t id : cluster.broker_ids()) {
    cluster.open_port(id);
    if (Replication* const replication = cluster.replication())
      replication->disk(id).capacity_bytes = broker::replicated::kDefaultDisk_bytes;
    if (cluster.status(id) == BrokerStatus::paused) cluster.resume(id);
    if (cluster.status(id) == BrokerStatus::down || cluster.storage().runs_with_overrides(id) ||
        cluster.broker(id)->follower().unregistered())
      cluster.restart(id);
  }
}

// A throttle's timer looks like that of a long poll, which may end early at any time.
void end_throttles(Cluster& cluster) {
  if (!cluster.rules().take_throttled()) return;
  // A throttle starts with the response, so that of a long poll needs the second pass.
  for (int pass = 0; pass < 2; ++pass) {
    end_backoffs(cluster.kernel());
    for (const Kernel::Parked& timer : cluster.kernel().parked()) cluster.kernel().expire_park(timer.id);
  }
}

void renew_sessions(Cluster& cluster) {
  // A response that is under way must not count as that of the new heartbeat.
  end_backoffs(cluster.kernel());
  for (const std::int32_t id : cluster.broker_ids()) {
    // The others are still registering or fenced, and so do not wait.
    if (cluster.broker(id) != nullptr && cluster.broker(id)->follower().ready())
      cluster.broker(id)->follower().reconnect_to(cluster.controllers().latest_node());
  }
}

bool hasten_recovery(Cluster& cluster) {
  Kernel& kernel = cluster.kernel();
  restore_processes(cluster);
  end_backoffs(kernel);
  const bool nothing_was_lost = end_timeouts(kernel);
  const bool controllers_were_apart = rejoin_controllers(cluster);
  const bool brokers_were_apart = rejoin_brokers(cluster);
  end_backoffs(kernel);
  return nothing_was_lost && !controllers_were_apart && !brokers_were_apart;
}

bool has_recovered(const Cluster& cluster) {
  if (!cluster.settled()) return false;
  const controller::ImagePtr image = cluster.image();
  bool is_whole = true;
  for (const std::int32_t id : cluster.broker_ids()) is_whole = is_whole && image->is_active(id);
  image->for_each_topic([&is_whole](const controller::TopicState& topic) {
    for (std::int32_t index = 0; index < topic.partition_count(); ++index) {
      const controller::PartitionState& state = *topic.partition(index);
      if (state.leader != controller::kNoBroker && state.isr.size() < state.replicas.size()) is_whole = false;
    }
  });
  return is_whole;
}

bool is_coordinator_ready(Cluster& cluster, const PartitionView& partition) {
  const std::int32_t index = partition.partition;
  kafka::KafkaService* const service = cluster.kafka_service(partition.leader);
  if (service == nullptr) return false;
  if (partition.topic == kafka::kOffsetsTopic) {
    const auto& shards = service->groups().shards();
    return shards.contains(index) && shards.at(index)->state() == kafka::GroupShard::State::ready;
  }
  if (partition.topic == kafka::kTransactionsTopic) {
    const auto& shards = service->transactions().shards();
    return shards.contains(index) && shards.at(index)->log().ready();
  }
  const pulsar::Topics* const topics = cluster.pulsar_topics(partition.leader);
  return topics == nullptr ||
         topics->transactions().coordinator(static_cast<std::uint64_t>(index)) != nullptr;
}

}  // namespace wt::cluster
