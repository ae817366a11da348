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

namespace wt::harness::scenario {

class DamageWatch final : public TraceObserver {
 public:
  DamageWatch(cluster::Cluster& cluster, const check::Witness& witness);
  ~DamageWatch() override;
  DamageWatch(const DamageWatch&) = delete;
  DamageWatch& operator=(const DamageWatch&) = delete;

  // Returns a sentence about such a report. The deletion of a topic takes its storage away under its brokers.
  std::optional<std::string> false_alarm() const;

  void on_record(const TraceRecord& record) override;
  void on_text(std::uint64_t hash, std::string_view text) override;

 private:
  cluster::Cluster& cluster_;
  std::string last_text_;
  const check::Witness& witness_;
  std::map<std::string, std::string> reports_;  // The first of each topic.
};

}  // namespace wt::harness::scenario
