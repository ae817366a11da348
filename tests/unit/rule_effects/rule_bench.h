// A cluster for the tests that a rule either has its effect, or is refused or warned about.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "sim/cluster/controllers.h"
#include "sim/faults/points.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::rule_effects {

inline constexpr DurationNs kRuleDelay_ns = 70 * kMillisecond_ns;
inline constexpr const char* kRuleError = "POLICY_VIOLATION";

inline cluster::ClusterOptions small_cluster(bool replicated) {
  cluster::ClusterOptions options;
  options.replicated = replicated;
  options.group_configs = {{"offsets.topic.num.partitions", 1},
                           {"transaction.state.log.num.partitions", 1},
                           {"group.initial.rebalance.delay.ms", 0}};
  options.static_configs["share.coordinator.state.topic.num.partitions"] = "1";
  return options;
}

// `fields` has further members of the command, each with a comma before it.
inline std::string rule_command(std::string_view point, std::string_view action, std::string fields) {
  if (action.starts_with("answer")) {
    const char* const error = point.starts_with("registry.") ? "503"
                              : point.starts_with("pulsar.") ? "ServiceNotReady"
                                                             : kRuleError;
    absl::StrAppend(&fields, R"(,"error":")", error, "\"");
  }
  if (action == "delay" || action == "throttle")
    absl::StrAppend(&fields, R"(,"delay_ms":)", to_ms(kRuleDelay_ns));
  if (action == "crash_broker") fields += R"(,"to":2)";
  return absl::StrCat(R"({"do":"add_rule","point":")", std::string(point), R"(","action":")",
                      std::string(action), "\"", fields, "}");
}

inline bool promises_effect(const std::string& response) {
  return response.starts_with(R"({"ok":true)") && response.find(R"("warning")") == std::string::npos;
}

inline bool has_process(const cluster::Cluster& cluster, cluster::BrokerStatus status) {
  return cluster.controllers().any(status) ||
         (cluster.options().registry && cluster.registry_status() == status) ||
         std::ranges::any_of(cluster.broker_ids(),
                             [&](std::int32_t id) { return cluster.status(id) == status; });
}

}  // namespace wt::rule_effects
