// Writes the history of a cluster while it runs or is replayed.
#pragma once

#include <list>

#include "harness/check/traffic/kafka_tap.h"
#include "harness/check/traffic/pulsar_tap.h"
#include "sim/faults/events.h"
#include "sim/traffic/hidden_errors.h"
#include "sim/traffic/writes.h"

namespace wt::harness::traffic {

class Taps final : public Observer {
 public:
  // The first `planned_rules` rules are the faults of a search. Later ones belong to the test itself, and
  // mark no request as hit.
  Taps(SimulatedCluster& simulated, std::size_t planned_rules);

  // Adds a fault of the search that was armed later.
  void plan_rule(std::uint64_t rule) { later_rules_.insert(rule); }
  const History& so_far() const { return history_; }
  // What the clients do from now on is no part of the history.
  History& stop();
  // Adds what only the logs can tell. Reading them changes the course of the cluster.
  History finish();

  void on_fault_hit(const events::FaultHit& hit) override;

 private:
  void mark(const wt::traffic::HiddenError& hidden);

  SimulatedCluster& simulated_;
  const std::size_t planned_rules_;
  std::set<std::uint64_t> later_rules_;
  History history_;
  // These two go on while the logs are read at the end.
  wt::traffic::Writes writes_{simulated_.kernel()};
  std::optional<StoredEntries> entries_;  // Only a cluster with Pulsar needs them.
  KafkaTap kafka_{simulated_.cluster(), history_};
  PulsarTap pulsar_{simulated_, history_};
  wt::traffic::HiddenErrors hidden_errors_{std::bind_front(&Taps::mark, this)};
  std::list<Observation> observations_;  // They end with the history.
};

}  // namespace wt::harness::traffic
