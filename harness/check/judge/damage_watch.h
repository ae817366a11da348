// Finds reports of damaged storage that no step of a scenario explains. A broker that believes one stops its
// partition, and a later retry can hide that from every other check.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/check/witness/witness.h"
#include "sim/cluster/cluster.h"
#include "sim/stream/events.h"

namespace wt::harness::scenario {

class DamageWatch final : public Observer {
 public:
  DamageWatch(cluster::Cluster& cluster, const check::Witness& witness)
      : cluster_(cluster), witness_(witness) {}

  // Returns a sentence about such a report. The deletion of a topic takes its storage away under its brokers.
  std::optional<std::string> false_alarm() const;

  void on_log_damage(const events::LogDamage& damage) override;

 private:
  cluster::Cluster& cluster_;
  const check::Witness& witness_;
  std::map<std::string, std::string> reports_;  // The first of each topic.
  wt::Observation observation_{cluster_.kernel().observers(), *this};
};

}  // namespace wt::harness::scenario
