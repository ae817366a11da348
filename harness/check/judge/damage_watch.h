// Finds reports of damaged storage that no step of a scenario explains. A broker that believes one stops its
// partition, and a later retry can hide that from every other check.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/cluster/cluster.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness::scenario {

class DamageWatch final : public TraceObserver {
 public:
  explicit DamageWatch(cluster::Cluster& cluster);
  ~DamageWatch() override;
  DamageWatch(const DamageWatch&) = delete;
  DamageWatch& operator=(const DamageWatch&) = delete;

  // Takes each step before it is carried out.
  void see(const cluster::json::object& call);
  // Returns a sentence about such a report. The deletion of a topic takes its storage away under its brokers.
  std::optional<std::string> false_alarm(const std::set<std::string>& deleted_topics) const;

  void on_record(const TraceRecord& record) override;
  void on_text(std::uint64_t hash, std::string_view text) override;

 private:
  cluster::Cluster& cluster_;
  std::string last_text_;
  std::set<std::string> damaged_topics_;
  std::map<std::string, std::string> reports_;  // The first of each topic.
};

// Returns how many bookies may lack entries that they have acknowledged.
std::int64_t wiped_bookies(cluster::Cluster& cluster);

}  // namespace wt::harness::scenario
