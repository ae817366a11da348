// Writes the history of a cluster while it runs or is replayed.
#pragma once

#include "harness/check/traffic/foreign_transactions.h"
#include "harness/check/traffic/kafka_tap.h"
#include "harness/check/traffic/pulsar_tap.h"
#include "sim/faults/events.h"
#include "sim/kafka/events.h"
#include "sim/pulsar/events.h"

namespace wt::harness::traffic {

class Taps final : public Observer {
 public:
  // The first `planned_rules` rules are the faults of a search. Later ones belong to the test itself, and
  // mark no request as hit.
  Taps(SimulatedCluster& simulated, std::size_t planned_rules);

  // Adds a fault of the search that was armed later.
  void plan_rule(std::uint64_t rule) { later_rules_.insert(rule); }
  // It must be told the bytes of the outside connections.
  PulsarTap& pulsar() { return pulsar_; }
  const History& so_far() const { return history_; }
  // What the clients do from now on is no part of the history.
  History& stop();
  // Adds what only the logs can tell. Reading them changes the course of the cluster.
  History finish();

  bool needs_every_request() const override { return true; }
  void on_kafka_arrival(const events::KafkaArrival& event) override;
  void on_kafka_result(const events::KafkaResult& event) override;
  void on_kafka_response(const events::KafkaResponse& event) override;
  void on_unsupported_version(const events::UnsupportedVersion& event) override;
  void on_pulsar_arrival(const events::PulsarArrival& event) override;
  void on_log_loss(const events::LogLoss& event) override;
  void on_fault_hit(const events::FaultHit& hit) override;

 private:
  SimulatedCluster& simulated_;
  const std::size_t planned_rules_;
  std::set<std::uint64_t> later_rules_;
  History history_;
  KafkaTap kafka_{simulated_.cluster(), history_};
  PulsarTap pulsar_{simulated_, history_};
  std::optional<ForeignTransactions> foreign_transactions_;
  std::optional<Observation> observation_;  // It ends with the history.
};

}  // namespace wt::harness::traffic
