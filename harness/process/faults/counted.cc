#include "harness/process/faults/counted.h"

#include <algorithm>
#include <set>

#include "harness/core/simulation/rule_request.h"
#include "sim/cluster/commands/rule_request.h"
#include "sim/cluster/commands/unmatchable_rules.h"
#include "sim/faults/points.h"
#include "sim/faults/rules.h"

namespace wt::harness::faults {
namespace {

const char* counted_point(const RequestRow& request) {
  return request.is_pulsar ? "pulsar.command.received" : "kafka.request.received";
}

Fault counter_of(const RequestRow& request) {
  return rule_fault(counted_point(request), "observe", {std::string(request.name)}).at(0);
}

std::uint64_t passes_of(const Passes& passes, std::string_view api) {
  const auto found = passes.find(counter_name(*find_request(api)));
  return found == passes.end() ? 0 : found->second;
}

// A write is evicted or fenced only in a run that has members or transactions.
bool can_strike(Kind kind, const RequestRow& request, const Passes& passes) {
  if (!is_plain(kind) || !request.kinds.has(kind)) return false;
  if (request.role != Role::write) return true;
  if (kind == Kind::evict)
    return passes_of(passes, "JoinGroup") + passes_of(passes, "ConsumerGroupHeartbeat") > 0;
  return kind != Kind::fence || passes_of(passes, request.is_pulsar ? "END_TXN" : "EndTxn") > 0;
}

}  // namespace

bool is_plain(Kind kind) {
  return row_of(kind).subject == Subject::request && !kSignals.has(kind) && !kAtDeliveries.has(kind) &&
         !kOutageStage.has(kind);
}

std::string counter_name(const Fault& fault) {
  return fault.site.api.empty() ? fault.point : fault.point + " for " + fault.site.api;
}

std::string counter_name(const RequestRow& request) {
  return counter_name(counter_of(request));
}

bool can_act(const cluster::ClusterOptions& options, const Fault& fault) {
  namespace commands = cluster::commands;
  // A rule with a mistake is left to the cluster, which names that.
  StatusOr<cluster::json::object> fields = rule_request(rule_of(fault));
  if (!fields.ok()) return true;
  fields->erase("do");
  const auto request = commands::read<commands::RuleRequest>(*fields);
  if (!request.ok()) return true;
  const StatusOr<FaultRule> rule = commands::to_fault_rule(*request);
  return !rule.ok() || !check_rule(*rule).ok() || !commands::why_idle(options, *rule);
}

std::vector<Fault> counters_of(const cluster::ClusterOptions& options) {
  std::vector<Fault> counters;
  for (const FaultPoint& point : kFaultPoints) {
    counters.push_back(rule_fault(std::string(point.name), "observe").at(0));
    for (const RequestRow& request : kRequests) {
      // The faults of points cover the lookups.
      if (request.role != Role::lookup && counted_point(request) == point.name)
        counters.push_back(counter_of(request));
    }
  }
  std::erase_if(counters, [&options](const Fault& counter) { return !can_act(options, counter); });
  return counters;
}

std::vector<std::uint64_t> spread(std::uint64_t last, std::uint64_t count) {
  std::set<std::uint64_t> chosen;
  for (std::uint64_t i = 0; i < count && last > 0; ++i)
    chosen.insert(count == 1 ? 1 : 1 + i * (last - 1) / (count - 1));
  return {chosen.begin(), chosen.end()};
}

std::vector<Fault> point_faults(const Passes& passes, std::uint64_t count) {
  std::vector<Fault> faults;
  for (const FaultPoint& point : kFaultPoints) {
    const auto found = passes.find(std::string(point.name));
    if (found == passes.end()) continue;
    for (const std::string_view action : fault_actions_at(point)) {
      if (action == "observe" || action == "crash_broker") continue;
      const auto possible = passes.find(found->first + " " + std::string(action));
      for (const std::uint64_t nth : spread((possible == passes.end() ? found : possible)->second, count))
        faults.push_back(rule_fault(found->first, std::string(action)).at(nth));
    }
  }
  return faults;
}

std::vector<Fault> point_faults_of_real_clients(const Passes& passes, std::uint64_t count) {
  const auto gives_error_at = [](const Fault& fault, FaultRequest request) {
    return fault.action.starts_with("answer") && point_serves(fault.point, FaultProtocol::kafka, request);
  };
  std::vector<Fault> faults;
  for (Fault& fault : point_faults(passes, count)) {
    if (gives_error_at(fault, FaultRequest::produce)) {
      const bool is_appended = fault.action == "answer_after" || fault.point == "kafka.produce.appended";
      const char* const error = is_appended ? "NOT_ENOUGH_REPLICAS_AFTER_APPEND" : "NOT_ENOUGH_REPLICAS";
      faults.push_back(rule_fault(fault.point, fault.action, {}, error).at(fault.nth));
    } else if (!gives_error_at(fault, FaultRequest::any) &&
               !gives_error_at(fault, FaultRequest::authenticate)) {
      faults.push_back(std::move(fault));
    }
  }
  // request_faults() has the errors that precede a request's effect. A coordinator can also move after it.
  for (const RequestRow& request : kRequests) {
    const bool has_effect = request.role != Role::heartbeat && request.name != "OffsetFetch";
    if (!has_effect || (request.retriable_error != "NOT_COORDINATOR" && request.name != "InitProducerId"))
      continue;
    const Fault fault =
        rule_fault("kafka.request.answered", "answer_after", {std::string(request.name)}, "NOT_COORDINATOR");
    for (const std::uint64_t nth : spread(passes_of(passes, request.name), count))
      faults.push_back(fault.at(nth));
  }
  return faults;
}

std::vector<Fault> request_faults(const Passes& passes, std::uint64_t count) {
  std::vector<Fault> faults;
  for (const RequestRow& request : kRequests) {
    for (std::size_t index = 0; index < kKinds.size(); ++index) {
      const auto kind = static_cast<Kind>(index);
      if (!can_strike(kind, request, passes)) continue;
      const Fault fault = any_client_fault(kind, std::string(request.name));
      for (const std::uint64_t nth : spread(passes_of(passes, request.name), count))
        faults.push_back(fault.at(nth));
    }
  }
  return faults;
}

std::vector<Fault> lasting_faults(const Passes& passes, std::uint64_t count) {
  std::vector<Fault> faults;
  for (const RequestRow& request : kRequests) {
    for (const KindRow& row : kKinds) {
      if (!strikes_any_client(row.kind, request) || request.kinds.has(row.kind)) continue;
      const Fault fault = any_client_fault(row.kind, std::string(request.name));
      for (const std::uint64_t nth : spread(passes_of(passes, request.name), count))
        faults.push_back(fault.at(nth));
    }
  }
  return faults;
}

}  // namespace wt::harness::faults
