#include "harness/campaign/call_outage.h"

#include <algorithm>
#include <utility>

#include "harness/core/journal/json_access.h"
#include "harness/core/simulation/rule_request.h"

namespace wt::harness::calls {

namespace json = cluster::json;

CallOutage::CallOutage(SessionCore& core, faults::Kind kind, const CallRow& row, const std::string& client)
    : core_(core) {
  const bool is_kafka = row.server == Server::kafka;
  json::object rule{{"point", is_kafka ? "kafka.request.received" : "pulsar.command.received"},
                    {is_kafka ? "api" : "command", std::string(row.request)}};
  if (row.server != Server::pulsar_coordinator) rule["client_id"] = client;
  if (kind == faults::Kind::lost_responses && row.loses_one_response) {
    json::object first = rule;
    first["count"] = 1;
    add_rule(std::move(first), faults::row_of(kind).action);
    kind = faults::Kind::lost_requests;
  }
  add_rule(std::move(rule), faults::row_of(kind).action);
  if (!row.needs_disconnect) return;
  for (const ConnectionId connection : connections_of(core.simulated().cluster(), client))
    core.runner().execute_now(
        json::serialize(json::object{{"do", "reset_connection"}, {"connection", connection}}));
}

CallOutage::~CallOutage() {
  for (const RuleId rule : rules_)
    core_.runner().execute_now(json::serialize(json::object{{"do", "remove_rule"}, {"rule", rule}}));
}

// A cluster that lacks the request refuses the rule, and the fault then counts as unreached.
void CallOutage::add_rule(json::object rule, std::string_view action) {
  rule["action"] = std::string(action);
  const StatusOr<json::object> request = rule_request(rule);
  if (!request.ok()) return;
  const json::object response = cluster::parse_answer(core_.runner().execute_now(json::serialize(*request)));
  if (response.contains("rule")) rules_.push_back(json_access::number_at<RuleId>(response, "rule"));
}

bool CallOutage::has_struck() const {
  return std::ranges::any_of(rules_, [this](RuleId rule) {
    const auto state = core_.simulated().cluster().rules().state(rule);
    return state && state->hits > 0;
  });
}

std::vector<ConnectionId> connections_of(cluster::Cluster& cluster, const std::string& client) {
  const std::string name = "client-" + client;
  for (NodeId node = 1; node <= cluster.links().node_count(); ++node) {
    if (cluster.links().node_name(node) == name) return cluster.streams().connections_of(node);
  }
  return {};
}

}  // namespace wt::harness::calls
