#include "harness/core/runner/command_effects.h"

#include <algorithm>
#include <string>

#include "harness/core/journal/json_access.h"
#include "sim/cluster/controllers.h"
#include "sim/cluster/storage_services.h"
#include "sim/faults/points.h"

namespace wt::harness {
namespace {

bool is_metadata_change_blocked(cluster::Cluster& cluster) {
  const cluster::Controllers& controllers = cluster.controllers();
  const auto running = std::ranges::count_if(controllers.all(), [&controllers](const auto& one) {
    return controllers.status(one) == cluster::BrokerStatus::running;
  });
  const auto holds_it = [](const FaultRules::RuleState& state) {
    return state.holding > 0 && holds_at(state.rule.point, &FaultPoint::involves_controller);
  };
  return 2 * running <= std::ssize(controllers.all()) || std::ranges::any_of(cluster.rules().all(), holds_it);
}

bool has_start_ended(cluster::Cluster& cluster, std::int32_t id) {
  if (cluster.status(id) != cluster::BrokerStatus::running || cluster.storage().runs_with_overrides(id))
    return true;
  const controller::MetadataFollower& follower = cluster.broker(id)->follower();
  const bool awaits_old_session =
      cluster.options().crash_by_session && !follower.registration_error().empty();
  return follower.ready() || awaits_old_session;
}

}  // namespace

std::function<bool()> effect_of(const cluster::json::object& command, cluster::Cluster& cluster) {
  const std::string name = json_access::text_at(command, "do");
  const auto id = json_access::number_at<std::int32_t>(command, "broker");
  std::function<bool()> is_there;
  if (name == "restart_broker") {
    is_there = [&cluster, id] { return has_start_ended(cluster, id); };
  } else if (name == "stop_broker") {
    is_there = [&cluster, id] { return cluster.status(id) != cluster::BrokerStatus::running; };
  } else if (name == "restart_controller") {
    is_there = [&cluster] { return cluster.controller() != nullptr && cluster.controller()->active(); };
  } else {
    return nullptr;
  }
  return [&cluster, is_there] { return is_there() || is_metadata_change_blocked(cluster); };
}

bool adds_rule_for_process(const std::string& request) {
  const auto signals_client = [](const cluster::json::value& rule) {
    const std::string action = json_access::text_at(rule, "action");
    return action == "kill_client" || action == "kill_client_after" || action == "pause_client";
  };
  if (request.find("add_rule") == std::string::npos) return false;
  const StatusOr<cluster::json::object> parsed = cluster::parse_object(request);
  if (!parsed.ok()) return false;
  const cluster::json::value rule = *parsed;
  return json_access::text_at(rule, "do") == "add_rule" &&
         (signals_client(rule) ||
          std::ranges::any_of(json_access::items(json_access::member(rule, "steps")), signals_client));
}

}  // namespace wt::harness
