// What the processes of a run have done, as a history for the oracle.
#include <algorithm>

#include "harness/campaign/process_api/supervised_processes.h"
#include "harness/check/traffic/taps.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

namespace process = wt::harness::process;

void SupervisedProcesses::add_to(search::Played& played) const {
  for (search::Step& step : played.steps) {
    for (search::Occurrence& one : step.occurrences) {
      if (one.exchange != 0)
        one.purpose = std::max(one.purpose, supervisor_->exchanges().purpose_of(one.exchange));
    }
  }
  played.last_input_ns = supervisor_->length().last_input_ns() - run_.epoch_ns();
  if (run_.script().lists_steps) played.memory_bytes = supervisor_->memory_bytes();
  played.outage_ns = supervisor_->length().outage_ns();
  played.is_restless = supervisor_->length().is_restless();
  for (const auto& instance : supervisor_->instances()) {
    if (instance.number == 1) played.output += instance.service->output;
  }
}

int SupervisedProcesses::pid_of(const process::Instance& instance) const {
  std::set<std::string> services;
  for (const auto& other : supervisor_->instances()) {
    services.insert(other.service_name);
    if (other.service_name == instance.service_name) break;
  }
  return static_cast<int>(services.size()) * search::kPidsPerService + instance.number;
}

void SupervisedProcesses::add_to(search::History& history) {
  using Change = search::ProcessChange;
  history.is_restless = supervisor_->length().is_restless();
  std::map<const process::Endpoint*, int> pids;
  for (const auto& instance : supervisor_->instances()) {
    const int pid = pids[&instance] = pid_of(instance);
    history.has_peer = history.has_peer || instance.service->spec.role == process::Role::peer;
    if (instance.service->is_test || instance.service->spec.role != process::Role::service) {
      history.processes[pid] = {.arguments = {instance.service_name}, .is_host = true};
      continue;
    }
    history.processes[pid] = {
        .arguments = {instance.service_name},
        .declared_main = pid,
        .listens = supervisor_->network().has_listener(instance.service_name),
        .replacement = instance.number > 1,
        .is_supervised = instance.service->spec.restarts && instance.restarts.value_or(true),
        .may_keep_state = !instance.service->file_effects.empty() || !instance.peer_writes.empty()};
    search::ClientProcess& process = history.processes[pid];
    // Frameworks raise the signal again once they have shut down.
    process.has_stopped_cleanly =
        instance.sigterm_ns != wt::kNever_ns && !instance.was_killed &&
        (!instance.has_died_of_sigterm || instance.ended_ns - instance.sigterm_ns > wt::kMillisecond_ns);
    for (const auto& [start, end_ns] : instance.waits)
      process.waits.push_back(
          {start.first - run_.epoch_ns(), end_ns == wt::kNever_ns ? end_ns : end_ns - run_.epoch_ns()});
    if (instance.number > 1)
      history.changes.push_back({instance.started_ns - run_.epoch_ns(), Change::Kind::started, pid});
    if (instance.ended_ns != wt::kNever_ns)
      history.changes.push_back({instance.ended_ns - run_.epoch_ns(),
                                 instance.was_killed ? Change::Kind::killed : Change::Kind::exited, pid});
  }
  history.events = std::make_shared<std::vector<wt::harness::RunEvent>>(supervisor_->events(run_.epoch_ns()));
  std::ranges::stable_sort(history.changes, {}, &Change::time_ns);
  for (search::ClientRequest& request : history.requests) {
    const auto owner = owners_.find(request.connection);
    if (owner != owners_.end()) request.pid = pids[owner->second];
  }
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
