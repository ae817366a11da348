#include "harness/search/fault_injector.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

#include "harness/core/diagnosis/client_defects.h"
#include "harness/core/simulation/campaign_notes.h"
#include "harness/core/simulation/rule_request.h"
#include "harness/process/faults/counted.h"
#include "sim/clients/pulsar_connection.h"
#include "sim/cluster/controllers.h"
#include "sim/cluster/storage_services.h"
#include "sim/pulsar/wire/commands_connect.h"

namespace wt::harness::search {

std::vector<json::object> revivals(cluster::Cluster& cluster) {
  std::vector<json::object> commands;
  const auto add = [&commands](cluster::BrokerStatus status, const char* server, std::int64_t id) {
    if (status == cluster::BrokerStatus::running) return;
    json::object& command = commands.emplace_back();
    command["do"] = absl::StrCat(status == cluster::BrokerStatus::paused ? "resume_" : "restart_", server);
    if (id >= 0) command[server] = id;
  };
  for (const cluster::Controllers::Slot& one : cluster.controllers().all())
    add(cluster.controllers().status(one), "controller", one.id);
  if (cluster.options().registry) add(cluster.registry_status(), "registry", -1);
  for (std::int64_t id = 1; const auto& bookie : cluster.storage().bookies())
    add(bookie.running ? cluster::BrokerStatus::running : cluster::BrokerStatus::down, "bookie", id++);
  for (const std::int32_t broker : cluster.broker_ids()) add(cluster.status(broker), "broker", broker);
  return commands;
}

std::string faults_note(const std::vector<Fault>& faults) {
  std::vector<std::string> names;
  names.reserve(faults.size());
  for (const Fault& fault : faults) names.push_back(fault.name());
  return absl::StrCat(std::string(kFaultsNoteStart), json::serialize(to_array(names)), "}");
}

json::value FaultInjector::execute(const json::object& command) {
  return parse_or_null(core_.runner().execute_now(json::serialize(command)));
}

Status FaultInjector::add_rule(std::size_t index, const Fault& fault) {
  // The lists of faults do not know the cluster's options, so such a fault is merely one that does not fire.
  if (fault.kind == faults::Kind::point && !faults::can_act(cluster().options(), fault)) return ok_status();
  const StatusOr<json::object> request = rule_request(faults::rule_of(fault));
  if (!request.ok()) return request.status();
  const json::value response = execute(*request);
  if (!flag_at(response, "ok"))
    return make_status(StatusCode::kInvalidArgument, text_at(member(response, "error"), "message"));
  armed_[index].rule = number_at<RuleId>(response, "rule");
  live_rules_[armed_[index].rule] = index;
  return ok_status();
}

Status FaultInjector::arm(const std::vector<Fault>& faults) {
  if (!faults.empty()) cluster().rules().set_disturbed(true);
  for (const Fault& fault : faults) {
    armed_.push_back({fault});
    if (Status added = add_rule(armed_.size() - 1, fault); !added.ok()) return added;
    if (fault.outage_ns() == 0) continue;
    outages_.emplace_back(
        cluster(), [this](const std::string& command) { return core_.runner().execute_now(command); }, fault,
        armed_.back().rule, nullptr, [](const std::string&, bool) {});
    begin_steps();
  }
  is_due_ = is_due_ || has_cpp_client_;
  return ok_status();
}

void FaultInjector::disarm() {
  for (Outage& outage : std::exchange(outages_, {})) outage.end(cluster().kernel().now());
  for (const auto& [rule, index] : std::exchange(live_rules_, {})) {
    if (cluster().rules().state(rule)) execute({{"do", "remove_rule"}, {"rule", rule}});
  }
}

void FaultInjector::clear() {
  disarm();
  if (!armed_.empty()) cluster().rules().set_disturbed(false);
  armed_.clear();
}

void FaultInjector::bound_downtime() {
  bounds_downtime_ = true;
  begin_steps();
}

// A stepper slows a virtual clock down, and most faults need none.
void FaultInjector::begin_steps() {
  if (!std::exchange(takes_steps_, true)) core_.runner().add_stepper(*this);
}

// The event precedes the rule's action.
void FaultInjector::on_fault_hit(const events::FaultHit& hit) {
  is_due_ = is_due_ || hit.fault.action != FaultAction::observe;
  const auto found = live_rules_.find(hit.fault.rule);
  if (found == live_rules_.end()) return;
  Armed& armed = armed_[found->second];
  ++armed.hits;
  const bool stops_server = armed.fault.action == "pause" || armed.fault.action.starts_with("crash");
  if (stops_server && armed.fault.outage_ns() == 0 && !down_before_hit_)
    down_before_hit_ = revivals(cluster());
}

void FaultInjector::on_pulsar_setup(const events::PulsarSetup& event) {
  const auto connect = clients::command_in<pulsar::CommandConnect>(event.frame);
  if (!connect || !diagnosis::is_pulsar_cpp(connect->client_version) || std::exchange(has_cpp_client_, true))
    return;
  is_due_ = true;
  begin_steps();
}

TimeNs FaultInjector::next_step_ns() const {
  TimeNs next_ns = is_due_ ? 0 : kNever_ns;
  for (const Outage& outage : outages_) next_ns = std::min(next_ns, outage.next_step_ns());
  for (const Return& one : returns_) next_ns = std::min(next_ns, one.due_ns);
  return next_ns;
}

void FaultInjector::step() {
  is_due_ = false;
  if (bounds_downtime_) bring_servers_back();
  if (has_cpp_client_) refuse_as_cpp_client_needs();
  for (Outage& outage : outages_) outage.poll(cluster().kernel().now());
}

// A pause outlasts the clients' timeouts. A broker's start is repeated until its old session has ended.
void FaultInjector::bring_servers_back() {
  if (!awaits_server()) return;
  const TimeNs now_ns = cluster().kernel().now();
  const std::vector<json::object> down = revivals(cluster());
  for (const json::object& command : down) {
    if (!down_before_hit_ || std::ranges::count(*down_before_hit_, command) > 0) continue;
    const bool is_paused = text_at(command, "do").starts_with("resume_");
    returns_.push_back({command, now_ns + (is_paused ? from_ms(faults::kOutage_ms) : kSecond_ns)});
  }
  down_before_hit_.reset();
  for (Return& one : returns_) {
    if (one.due_ns > now_ns || std::ranges::count(down, one.command) == 0) continue;
    execute(one.command);
    one.due_ns = now_ns + kSecond_ns;
  }
  const std::vector<json::object> still_down = revivals(cluster());
  std::erase_if(returns_,
                [&](const Return& one) { return std::ranges::count(still_down, one.command) == 0; });
}

// The name "refuse SEND" stands for an error that the client does not retry, and that depends on the client.
void FaultInjector::refuse_as_cpp_client_needs() {
  for (const auto& [rule, index] : std::map(live_rules_)) {
    Fault fault = armed_[index].fault;
    const auto state = cluster().rules().state(rule);
    if (fault.stem != "refuse SEND" || fault.error != faults::kPulsarRefusal || !state || state->hits > 0)
      continue;
    armed_[index].fault.error = fault.error = faults::kPulsarCppRefusal;
    fault.nth -= std::min(state->passes, fault.nth - 1);
    live_rules_.erase(rule);
    execute({{"do", "remove_rule"}, {"rule", rule}});
    add_rule(index, fault).IgnoreError();  // The fault then counts as unreached.
  }
}

}  // namespace wt::harness::search
