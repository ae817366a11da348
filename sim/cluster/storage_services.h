// The parts of a cluster that only shared storage needs: bookies, the activation barrier and deliberate
// damage.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/broker/barrier.h"
#include "sim/cluster/options.h"
#include "sim/controller/activation.h"
#include "sim/objects/store.h"

namespace wt::cluster {

class Cluster;

// How one broker process differs from what the cluster's options say.
struct BrokerOverrides {
  std::string cluster_id;
  controller::BrokerProfile capabilities;
  bool local_log = false;
};

// Returns InvalidArgument with a sentence for storage options that contradict each other.
Status validate_storage(const ClusterOptions& options);

class StorageServices {
 public:
  struct Bookie {
    NodeId node = 0;
    std::unique_ptr<objects::ObjectStore> store;
    bool running = true;
    bool lost_data = false;  // Entries are not replicated again, so this stays set.
  };

  // Adds the nodes of the bookies.
  explicit StorageServices(Cluster& cluster);

  void complete(stream::StorageOptions& options) const;
  void start_activator(Process& process, controller::Controller& controller,
                       const stream::StorageOptions& options);
  // Gives a broker that is about to start its capabilities and its overrides.
  void prepare_broker(broker::BrokerOptions& options);
  void start_barrier(broker::Broker& broker, const broker::BrokerOptions& options);
  void broker_ended();
  void controller_restarted();

  // The overrides hold for the next process of the broker only.
  void override_next_start(std::int32_t broker, BrokerOverrides overrides);
  bool runs_with_overrides(std::int32_t broker) const;
  // Returns what the broker's latest process writes into the bindings of new streams.
  const std::string& activation_digest(std::int32_t broker) const { return brokers_.at(broker).digest; }
  // These return null while the process is down.
  const broker::Barrier* barrier(std::int32_t broker) const;
  controller::Activator* activator() const;
  std::optional<controller::Activation> activation() const;

  // Bookie N is at index N - 1.
  const std::vector<Bookie>& bookies() const noexcept { return bookies_; }
  void crash_bookie(std::size_t index, bool lose_data);
  void restart_bookie(std::size_t index);

  // Remembers how to undo a damage. heal() undoes the latest first.
  void on_heal(std::function<void()> repair) { repairs_.push_back(std::move(repair)); }
  std::size_t damages() const noexcept { return repairs_.size(); }
  void heal();

 private:
  struct BrokerProcess {
    broker::Barrier* barrier = nullptr;
    BrokerOverrides overrides;
    std::string digest;
  };
  std::size_t expected_brokers() const;
  void check() const;

  Cluster& cluster_;
  std::vector<Bookie> bookies_;
  std::map<std::int32_t, BrokerProcess> brokers_;
  std::map<std::int32_t, BrokerOverrides> next_overrides_;
  std::vector<std::function<void()>> repairs_;
};

}  // namespace wt::cluster
