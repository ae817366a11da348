// A simulated cluster as the harness drives it: one listener for each broker, calls as JSON text.
#pragma once

#include <functional>

#include "harness/core/journal/simulated.h"
#include "harness/core/simulation/campaign_notes.h"
#include "harness/core/simulation/skipped_time.h"
#include "sim/cluster/commands.h"
#include "sim/cluster/pulsar_listeners.h"

namespace wt::harness {

class SimulatedCluster final : public Simulated {
 public:
  // The options must be valid. The cluster starts once the address of every listener is known: see
  // set_address() and start_without_listeners(). `history`: see Commands.
  explicit SimulatedCluster(const cluster::ClusterOptions& options, clients::History* history = nullptr)
      : cluster_(options),
        commands_(cluster_, history),
        broker_ids_(cluster_.broker_ids()),
        services_(options.pulsar ? 3 : 1),
        pulsar_listeners_(cluster::extra_pulsar_listeners(options)) {}

  cluster::Cluster& cluster() noexcept { return cluster_; }
  const cluster::Cluster& cluster() const noexcept { return cluster_; }
  // Only looks. On the thread that drives the simulation, between two steps.
  std::string query(std::string_view request) const { return commands_.query(request); }
  bool answered(std::uint64_t operation) const { return commands_.answered(operation); }
  const cluster::Clients& clients() const noexcept { return commands_.clients(); }
  // For a clock that refuses sockets; before the first step.
  void start_without_listeners();

  Kernel& kernel() override { return cluster_.kernel(); }
  Streams& streams() override { return cluster_.streams(); }
  NodeId outside_node() override { return cluster_.outside_node(); }
  // "kafka:<id>" in the order of the brokers' ids, then "pulsar:<id>" and "admin:<id>" where there are such
  // ports, "registry" if the cluster has a schema registry, "pulsar:<id>:<listener>" for Pulsar's
  // extra listeners, and last "kafka:<id>:<NAME>" for the other Kafka listeners.
  std::vector<ListenerSpec> listeners() override;
  bool is_registry(std::size_t listener) const {
    return listener >= broker_ids_.size() * services_ && listener < first_extra();
  }
  // Returns the index of a Kafka listener, by its place in listeners_of() and the broker's among the brokers.
  std::size_t kafka_listener(std::size_t number, std::size_t broker) const {
    return number == 0
               ? broker
               : first_extra() + (pulsar_listeners_.size() + number - 1) * broker_ids_.size() + broker;
  }
  const std::vector<pulsar::Listener>& pulsar_listeners() const noexcept { return pulsar_listeners_; }
  // Returns the index of a listener by its place in pulsar_listeners().
  std::size_t pulsar_listener(std::size_t number, std::size_t broker) const {
    return first_extra() + number * broker_ids_.size() + broker;
  }
  // Returns -1 for the listener of the schema registry.
  std::int32_t broker_of(std::size_t listener) const {
    if (listener >= first_extra()) return broker_ids_[(listener - first_extra()) % broker_ids_.size()];
    return is_registry(listener) ? -1 : broker_ids_[listener % broker_ids_.size()];
  }
  bool listening(std::size_t listener) override;
  void set_address(std::size_t listener, std::string_view host, std::uint16_t port) override;
  std::string execute(std::string_view request) override {
    if (take_introduction(request) || take_moved_ports(request) || take_clock_lead(request))
      return R"({"ok":true})";
    if (told_) told_(request);
    if (skipped_ms_in(request) || is_campaign_note(request) || take_lag(request)) return R"({"ok":true})";
    std::string response = commands_.execute(request);
    if (executed_) executed_(response);
    return response;
  }
  // Returns the call with which a resumed run says where its recorded ports now are.
  static std::string moved_ports_call(const std::map<std::int32_t, std::int32_t>& ports);
  // Told of every such call before it is carried out, and must change nothing. One at a time.
  void on_execute(std::function<void(std::string_view request)> told) { told_ = std::move(told); }
  // Receives the response of every such call, and must change nothing.
  void on_executed(std::function<void(std::string_view response)> observer) {
    executed_ = std::move(observer);
  }
  std::string introduction(ConnectionId connection, const std::string& subject,
                           const std::string& host) override;
  std::vector<BrokerWork> work_after(std::span<const std::uint8_t> request) override;
  std::string lag_of(const BrokerWork& work, DurationNs lag_ns) override;
  // Brokers read ahead.
  bool queued_behind(ConnectionId connection) override {
    return Simulated::queued_behind(connection) || cluster_.read_ahead_bytes(connection) > 0;
  }

 private:
  void start_once();
  bool take_introduction(std::string_view request);
  bool take_moved_ports(std::string_view request);
  bool take_clock_lead(std::string_view request);
  bool take_lag(std::string_view request);
  std::size_t first_extra() const {
    return broker_ids_.size() * services_ + (cluster_.options().registry ? 1 : 0);
  }

  cluster::Cluster cluster_;
  cluster::Commands commands_;
  std::function<void(std::string_view)> told_;
  std::function<void(std::string_view)> executed_;
  const std::vector<std::int32_t> broker_ids_;  // asked for in every turn of the gateway
  const std::size_t services_;                  // that each broker has a listener for
  const std::vector<pulsar::Listener> pulsar_listeners_;
  std::size_t addresses_known_ = 0;
  bool started_ = false;
};

}  // namespace wt::harness
