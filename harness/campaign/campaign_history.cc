// What the processes of a run have done, as a history for the oracle.
#include <algorithm>

#include "harness/campaign/campaign_run.h"
#include "harness/campaign/run_port.h"
#include "harness/traffic/taps.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

int RunImpl::pid_of(const wt::harness::process::Instance& instance) const {
  std::set<std::string> services;
  for (const auto& other : port_->processes()->instances()) {
    services.insert(other.service_name);
    if (other.service_name == instance.service_name) break;
  }
  return static_cast<int>(services.size()) * search::kPidsPerService + instance.number;
}

void RunImpl::add_processes_to(search::History& history) {
  using Change = search::ProcessChange;
  history.work_end_ns = work_end_ns() - epoch_ns_;
  history.is_restless = port_->processes()->length().is_restless();
  history.cluster_events.insert(history.cluster_events.begin(), fault_events_.begin(), fault_events_.end());
  std::map<const wt::harness::process::Endpoint*, int> pids;
  for (const auto& instance : port_->processes()->instances()) {
    const int pid = pids[&instance] = pid_of(instance);
    history.has_peer = history.has_peer || instance.service->spec.role == wt::harness::process::Role::peer;
    if (instance.service->is_test || instance.service->spec.role != wt::harness::process::Role::service) {
      history.processes[pid] = {.arguments = {instance.service_name}, .is_host = true};
      continue;
    }
    history.processes[pid] = {
        .arguments = {instance.service_name},
        .declared_main = pid,
        .listens = port_->processes()->network().has_listener(instance.service_name),
        .replacement = instance.number > 1,
        .is_supervised = instance.service->spec.restarts && instance.restarts.value_or(true),
        .may_keep_state = !instance.service->file_effects.empty() || !instance.peer_writes.empty()};
    ++history.service_starts;
    if (instance.number > 1)
      history.changes.push_back({instance.started_ns - epoch_ns_, Change::Kind::started, pid});
    if (instance.ended_ns != wt::kNever_ns)
      history.changes.push_back({instance.ended_ns - epoch_ns_,
                                 instance.was_killed ? Change::Kind::killed : Change::Kind::exited, pid});
  }
  history.events =
      std::make_shared<std::vector<wt::harness::RunEvent>>(port_->processes()->events(epoch_ns_));
  std::ranges::stable_sort(history.changes, {}, &Change::time_ns);
  for (search::ClientRequest& request : history.requests) {
    const auto owner = port_->owners().find(request.connection);
    if (owner != port_->owners().end()) request.pid = pids[owner->second];
  }
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
