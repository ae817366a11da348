#include "sim/cluster/replication.h"

#include <string>
#include <utility>

#include "sim/broker/replicated/manager.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"

namespace wt::cluster {

std::int64_t Replication::take_clean_epoch(std::int32_t broker) {
  broker::replicated::Disk& own = disk(broker);
  return std::exchange(own.stopped_cleanly, false) ? own.broker_epoch : -1;
}

void Replication::attach(broker::Broker& broker, broker::Peers& peers) {
  broker::replicated::ReplicationOptions options;
  options.node = cluster_.broker_node(broker.id());
  const config::Resolver configs(cluster_.broker_file());
  options.max_lag_ns = from_ms(configs.get(config::broker::kReplicaLagTimeMaxMs));
  const std::string_view selector = configs.get(config::broker::kReplicaSelectorClass);
  options.reads_by_rack = selector.ends_with("RackAwareReplicaSelector");
  if (!options.reads_by_rack && !selector.empty()) {
    warn(cluster_.kernel(), WarningKind::ignored_setting,
         std::string(config::broker::kReplicaSelectorClass.name),
         "The broker config 'replica.selector.class' has no effect unless it names the "
         "RackAwareReplicaSelector.");
  }
  // A frame that runs cannot end its own process, so an event does.
  options.halt = [this, process = broker.process().id()] {
    cluster_.kernel().schedule_now(0, &Replication::halt_event, this, process);
  };
  // Other orders than FIFO exist to find races, so they get every step.
  if (cluster_.options().fast_paths && cluster_.options().ready.order == ReadyOrder::fifo)
    options.direct_peer = [this, from = options.node](std::int32_t peer) { return direct_peer(from, peer); };
  managers_[broker.id()] = &broker.process().emplace<broker::replicated::ReplicaManager>(
      broker, peers, cluster_.calls(), disk(broker.id()), oracle_, std::move(options));
}

broker::replicated::ReplicaManager* Replication::direct_peer(NodeId from, std::int32_t broker) const {
  if (cluster_.status(broker) != BrokerStatus::running) return nullptr;
  const NodeId to = cluster_.broker_node(broker);
  return cluster_.links().clear(from, to) && cluster_.links().clear(to, from) ? managers_.at(broker)
                                                                              : nullptr;
}

void Replication::halt_event(void* replication, std::uint64_t process) {
  Cluster& cluster = static_cast<Replication*>(replication)->cluster_;
  for (const std::int32_t id : cluster.broker_ids()) {
    if (cluster.broker(id) != nullptr && cluster.broker(id)->process().id() == process) cluster.crash(id);
  }
}

const broker::replicated::StoredLog* Replication::log(std::int32_t broker, const Uuid& topic_id,
                                                      std::int32_t partition) const {
  const auto own = disks_.find(broker);
  if (own == disks_.end()) return nullptr;
  const auto found = own->second.logs.find({topic_id, partition});
  return found == own->second.logs.end() ? nullptr : found->second.get();
}

}  // namespace wt::cluster
