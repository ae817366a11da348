#include "harness/simulation/single_faults.h"

#include <set>

#include "sim/faults/points.h"
#include "sim/faults/rules.h"

namespace wt::harness {
namespace {

constexpr std::int64_t kDelay_ms = 3000;  // longer than clients of a campaign wait for an answer

}  // namespace

std::string in_words(const Fault& fault) {
  return fault.action + " at " + fault.point + ", pass " + std::to_string(fault.nth);
}

std::vector<std::uint64_t> spread(std::uint64_t last, std::uint64_t count) {
  std::set<std::uint64_t> chosen;
  for (std::uint64_t i = 0; i < count && last > 0; ++i)
    chosen.insert(count == 1 ? 1 : 1 + i * (last - 1) / (count - 1));
  return {chosen.begin(), chosen.end()};
}

std::vector<Fault> single_faults(const std::map<std::string, std::uint64_t>& passes,
                                 std::uint64_t per_point) {
  std::vector<Fault> faults;
  for (const FaultPoint& point : kFaultPoints) {
    const auto found = passes.find(std::string(point.name));
    if (found == passes.end()) continue;
    for (const std::string_view action : fault_actions_at(point)) {
      if (action == "observe" || action == "crash_broker") continue;
      const auto possible = passes.find(found->first + " " + std::string(action));
      for (const std::uint64_t nth : spread((possible == passes.end() ? found : possible)->second, per_point))
        faults.push_back({found->first, std::string(action), nth});
    }
  }
  return faults;
}

cluster::json::object rule_of(const Fault& fault) {
  cluster::json::object rule;
  rule["point"] = fault.point;
  rule["action"] = fault.action;
  if (fault.nth > 0) rule["nth"] = static_cast<std::int64_t>(fault.nth);
  // An error that every client takes for passing.
  if (fault.action.starts_with("answer")) {
    rule["error"] = fault.point.starts_with("registry.") ? "503" : "COORDINATOR_NOT_AVAILABLE";
    if (fault.point.starts_with("pulsar.")) rule["error"] = "ServiceNotReady";
  }
  if (fault.action == "delay") rule["delay_ms"] = kDelay_ms;
  return rule;
}

}  // namespace wt::harness
