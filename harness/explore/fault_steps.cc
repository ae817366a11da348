#include "harness/explore/fault_steps.h"

#include <utility>

#include "harness/simulation/rule_request.h"

namespace wt::harness::explore {

json::array faults_to_json(const Trial& trial) {
  json::array faults;
  for (const PlannedFault& fault : trial.faults) {
    if (fault.kind == FaultKind::of_process) continue;
    faults.emplace_back(json::object{{"kind", static_cast<std::int64_t>(fault.kind)},
                                     {"rule", rule_of(fault)},
                                     {"group", fault.group},
                                     {"wait_ns", fault.wait_ns},
                                     {"generations", fault.generations}});
  }
  return faults;
}

FaultSteps::FaultSteps(Session& session, json::array faults, Hooks hooks)
    : session_(session), faults_(std::move(faults)), hooks_(std::move(hooks)) {
  for (std::uint32_t rule = 0; const json::value& fault : faults_) {
    ++rule;
    const auto kind = static_cast<FaultKind>(number_at(fault, "kind"));
    if (kind == FaultKind::crash || kind == FaultKind::rebalance || kind == FaultKind::kill_during)
      awaited_rules_.insert(rule);
    if (is_replication_fault(kind))
      replication_faults_.emplace_back(session, kind, text_at(member(fault, "rule"), "topic"), rule,
                                       hooks_.log, hooks_.now_ns);
  }
}

Status FaultSteps::arm() {
  for (const json::value& fault : faults_) {
    const StatusOr<json::object> request = rule_request(member(fault, "rule").as_object());
    if (!request.ok()) return request.status();
    const json::value response = parse_or_null(session_.execute(json::serialize(*request)));
    if (!flag_at(response, "ok"))
      return make_status(StatusCode::kInternal, text_at(member(response, "error"), "message"));
  }
  return ok_status();
}

void FaultSteps::poll() {
  for (const std::uint32_t rule : std::set(awaited_rules_)) {
    const auto has_struck = [this, rule] {
      const auto state = session_.simulated().cluster().rules().state(rule);
      return state && state->hits > 0;
    };
    if (!session_.driver().call(has_struck).value_or(false)) continue;
    awaited_rules_.erase(rule);
    follow_hit(rule, faults_.at(rule - 1));
  }
  if (hooks_.now_ns() >= restart_at_ns_) restart_brokers();
  for (ReplicationFault& fault : replication_faults_) fault.poll();
}

// If a command fails, the verdict says that the fault had no effect.
void FaultSteps::follow_hit(std::uint32_t rule, const json::value& fault) {
  const auto kind = static_cast<FaultKind>(number_at(fault, "kind"));
  if (kind == FaultKind::crash) {
    restart_at_ns_ = hooks_.now_ns() + kSecond_ns;
    return;
  }
  if (kind == FaultKind::rebalance) evict_members(fault);
  (void)session_.execute(json::serialize(json::object{{"do", "release_rule"}, {"rule", rule}}));
  if (kind == FaultKind::kill_during) hooks_.kill(rule, number_at(fault, "wait_ns"));
}

void FaultSteps::evict_members(const json::value& fault) {
  const std::string named = text_at(fault, "group");
  const std::string client_id = text_at(member(fault, "rule"), "client_id");
  std::vector<std::pair<std::string, std::string>> members;
  (void)session_.driver().call([&] {
    const cluster::Cluster& tested = session_.simulated().cluster();
    for (const std::string& id : named.empty() ? tested.groups() : std::vector{named}) {
      const std::optional<cluster::GroupView> group = tested.group(id);
      if (!group) continue;
      for (const auto& one : group->members) {
        if (client_id.empty() ? !named.empty() : one.client_id == client_id)
          members.emplace_back(id, one.member_id);
      }
    }
  });
  for (const auto& [group, id] : members) {
    hooks_.log("a member of " + group + " is evicted", false);
    (void)session_.execute(
        json::serialize(json::object{{"do", "expire_member"}, {"group", group}, {"member", id}}));
  }
}

void FaultSteps::restart_brokers() {
  restart_at_ns_ = kNever_ns;
  std::vector<std::int32_t> down;
  (void)session_.driver().call([&] {
    cluster::Cluster& tested = session_.simulated().cluster();
    for (const std::int32_t broker : tested.broker_ids()) {
      if (tested.status(broker) == cluster::BrokerStatus::down) down.push_back(broker);
    }
  });
  for (const std::int32_t broker : down)
    (void)session_.driver().execute(
        json::serialize(json::object{{"do", "restart_broker"}, {"broker", broker}}));
}

}  // namespace wt::harness::explore
