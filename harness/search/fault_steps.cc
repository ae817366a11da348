#include "harness/search/fault_steps.h"

#include <algorithm>
#include <utility>

#include "harness/core/simulation/rule_request.h"

namespace wt::harness::search {

Status FaultSteps::arm() {
  for (const Fault& fault : faults_) {
    const StatusOr<json::object> request = rule_request(faults::rule_of(fault));
    if (!request.ok()) return request.status();
    const json::value response = parse_or_null(session_.execute(json::serialize(*request)));
    if (!flag_at(response, "ok"))
      return make_status(StatusCode::kInternal, text_at(member(response, "error"), "message"));
    const std::uint32_t rule = rules_.emplace_back(static_cast<std::uint32_t>(number_at(response, "rule")));
    // A broker that crashes under any client's request stays down until the campaign's function heals it.
    if ((fault.kind == Kind::crash_broker && fault.target.is_service) ||
        faults::kAtDeliveries.has(fault.kind))
      awaited_[rule] = &fault;
    if (fault.subject() == faults::Subject::replicas)
      replication_faults_.emplace_back(session_, fault.kind, fault.site.topic, rule, hooks_.log,
                                       hooks_.now_ns);
    if (fault.outage_ns() > 0) {
      const auto execute = [this](const std::string& command) { return session_.execute(command); };
      outages_.emplace_back(session_.simulated().cluster(), execute, fault, rule, hooks_.outage_host,
                            hooks_.log);
    }
  }
  return ok_status();
}

void FaultSteps::poll() {
  for (const auto& [rule, fault] : std::map(awaited_)) {
    const auto has_struck = [this, id = rule] {
      const auto state = session_.simulated().cluster().rules().state(id);
      return state && state->hits > 0;
    };
    if (!session_.driver().call(has_struck).value_or(false)) continue;
    awaited_.erase(rule);
    follow_hit(rule, *fault);
  }
  if (hooks_.now_ns() >= restart_at_ns_) restart_brokers();
  for (ReplicationFault& fault : replication_faults_) fault.poll();
  for (Outage& outage : outages_) outage.poll(hooks_.now_ns());
}

bool FaultSteps::is_under_way() const {
  return restart_at_ns_ != kNever_ns || std::ranges::any_of(outages_, &Outage::is_under_way) ||
         std::ranges::any_of(replication_faults_, &ReplicationFault::is_under_way);
}

void FaultSteps::end_outages() {
  for (Outage& outage : outages_) outage.end(hooks_.now_ns());
}

bool FaultSteps::has_lost(std::int32_t broker) const {
  return std::ranges::count(outages_, broker, &Outage::lost_broker) > 0;
}

// If a command fails, the verdict says that the fault had no effect.
void FaultSteps::follow_hit(std::uint32_t rule, const Fault& fault) {
  if (fault.kind == Kind::crash_broker) {
    restart_at_ns_ = hooks_.now_ns() + kSecond_ns;
    return;
  }
  if (fault.kind == Kind::rebalance) evict_members(fault);
  (void)session_.execute(json::serialize(json::object{{"do", "release_rule"}, {"rule", rule}}));
  if (fault.kind == Kind::kill_during) hooks_.kill(rule, fault);
}

void FaultSteps::evict_members(const Fault& fault) {
  const std::string& named = fault.target.group;
  const std::string& client_id = fault.site.client_id;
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

}  // namespace wt::harness::search
