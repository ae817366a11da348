#include "harness/check/oracle/untested.h"

#include <algorithm>
#include <set>

#include "harness/check/oracle/inputs.h"

namespace wt::harness::oracle {
namespace {

using Change = ProcessChange::Kind;

// A new Kafka record can have the timestamp of the refused one only if it follows at once.
bool library_has_retried(const History& history, const ClientRequest& refused) {
  const TimeNs from_ns = refused.time_ns + (refused.pulsar ? 0 : 5 * kMillisecond_ns);
  const auto write = refused.write_id();
  return write && std::ranges::any_of(history.requests, [&](const ClientRequest& request) {
           return request.time_ns > from_ns && request.write_id() == write;
         });
}

bool successor_had_work(const History& history) {
  return std::ranges::any_of(history.deliveries,
                             [&](const Delivery& one) {
                               return is_of_replacement(history, history.requests[one.request]);
                             }) ||
         std::ranges::any_of(history.requests, [&](const ClientRequest& one) {
           return one.writes() && is_of_replacement(history, one);
         });
}

}  // namespace

std::optional<Verdict> obstacle_to_verdict(const Account& account, const Strike& strike) {
  const History& history = account.history;
  const Progress& progress = account.progress;
  const auto verdict = [](VerdictKind kind, const std::string& sentence) {
    return Verdict{kind, "", sentence};
  };
  if (!history.violation.empty())
    return verdict(VerdictKind::internal_error,
                   "Wavetank violated its own invariant " + history.violation + ".");
  if (!history.problem.empty())
    return verdict(VerdictKind::unexplained, "The history is incomplete: " + history.problem + ".");
  if (progress.awaited == AwaitedEffect::kill && account.faults.count == 1)
    return verdict(VerdictKind::missed, "The run ended before the kill.");
  if (account.faults.count == 1 && account.faults.of_replication && strike.has_struck &&
      std::ranges::none_of(history.cluster_events, &traffic::ClusterEvent::struck))
    return verdict(VerdictKind::missed,
                   "The topic took no write, or the test ended, before the leader could fail.");
  return std::nullopt;
}

std::string silent_successor(const Baseline& baseline, const History& history) {
  if (!baseline.roles.is_declared || baseline.inputs.empty()) return "";
  const auto name_of = [&history](int pid) {
    return history.processes.contains(pid) ? process_name(history.processes.at(pid).arguments) : "";
  };
  std::set<int> clients;
  for (const ClientRequest& request : history.requests) {
    if (is_of_replacement(history, request)) clients.insert(request.pid);
  }
  for (const ProcessChange& change : history.changes) {
    if (change.kind != Change::started) continue;
    std::string name = name_of(change.pid);
    const auto reads = [&](const Activity& one) {
      return one.service && !one.writes &&
             process_name(baseline.first().processes.at(one.pid).arguments) == name;
    };
    const auto is_its_own = [&](int pid) { return name_of(history.processes.at(pid).declared_main) == name; };
    const auto is_known = [&](const Activity& one) {
      return baseline.first().processes.contains(one.pid) && reads(one);
    };
    if (std::ranges::any_of(baseline.roles.activities, is_known) && std::ranges::none_of(clients, is_its_own))
      return name;
  }
  return "";
}

std::string ended_service(const Baseline& baseline, const History& history) {
  const auto ended_in = [](const History& run) {
    std::set<std::string> ended;
    std::set<int> gone;
    for (const ProcessChange& change : run.changes) {
      if (change.kind == Change::exited || change.kind == Change::killed) gone.insert(change.pid);
      const auto process = run.processes.find(change.pid);
      if (change.kind == Change::exited && process != run.processes.end() && process->second.is_supervised)
        ended.insert(service_of(run, change.pid));
    }
    for (const auto& [pid, process] : run.processes) {
      if (!gone.contains(pid) || !process.is_supervised) ended.erase(service_of(run, pid));
    }
    return ended;
  };
  std::set<std::string> ended = ended_in(history);
  for (const Observation* run : baseline.runs->all()) {
    for (const std::string& job : ended_in(run->history)) ended.erase(job);
  }
  return ended.empty() ? "" : *ended.begin();
}

std::string absent_effect(const History& history, const FaultFacts& faults) {
  const auto hit = std::ranges::find_if(history.requests, &ClientRequest::hit);
  if (faults.count != 1 || faults.at_requests != 1 || hit == history.requests.end()) return "";
  if (faults.refuses && library_has_retried(history, *hit))
    return "The client library sent the refused record again by itself, so the service's handling of a "
           "failed send was not tested.";
  if (faults.makes_zombie && !successor_had_work(history))
    return "The second instance got no work, so a zombie beside its successor was not tested.";
  // A request that is dropped, and a write without a response, are work in flight by themselves.
  if (faults.kills && hit->handled && !hit->writes() && !successor_had_work(history))
    return "The kill left no work for the next instance, so it did not test a crash in the middle of the "
           "work.";
  return "";
}

}  // namespace wt::harness::oracle
