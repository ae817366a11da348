// What a test has done itself to void a guarantee, such as forging a response, and which anomalies that
// explains.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/clients/history.h"
#include "sim/cluster/cluster.h"
#include "sim/faults/rules.h"

namespace wt::harness::scenario {

struct Waiver {
  std::string reason;
  std::string kinds;    // The anomalies that it explains, separated by spaces.
  std::string topic{};  // A name or a rule's pattern. It is empty for all topics.

  bool covers(std::string_view kind) const;
};

// Returns a waiver for all that can follow from missing or foreign data.
Waiver waiver_for_destruction(std::string reason, std::string topic = "");
// Returns a waiver for each kind of raw request that has changed offsets or transactions behind their
// clients.
std::vector<Waiver> waivers_for_requests(const clients::History& history);

// Notices when a rule sends a response that the broker's state contradicts, such as a final error after a
// write.
class ForgeryWatch final : public TraceObserver {
 public:
  explicit ForgeryWatch(cluster::Cluster& cluster) : cluster_(cluster) {}
  ~ForgeryWatch() override;
  ForgeryWatch(const ForgeryWatch&) = delete;
  ForgeryWatch& operator=(const ForgeryWatch&) = delete;

  void see_rule(RuleId id);
  // It has one for each such rule that has acted.
  const std::vector<Waiver>& waivers() const noexcept { return waivers_; }

  void on_record(const TraceRecord& record) override;

 private:
  cluster::Cluster& cluster_;
  bool is_observing_ = false;
  std::map<RuleId, Waiver> armed_;
  std::vector<Waiver> waivers_;
};

}  // namespace wt::harness::scenario
