#include "harness/check/oracle/untested.h"

#include <algorithm>
#include <set>

#include "harness/check/oracle/inputs.h"

namespace wt::harness::oracle {
namespace {

using Change = ProcessChange::Kind;

// A start long after the fault and shortly before the end follows the test's own stop of its service.
bool was_replaced(const History& history, const Strike& strike, const TestResult& test) {
  constexpr DurationNs kTeardown_ns = 5 * kSecond_ns;
  return std::ranges::any_of(history.changes, [&](const ProcessChange& change) {
    const bool teardown = change.time_ns > strike.first_ns + kTeardown_ns &&
                          change.time_ns > std::min(test.end_ns, history.end_ns) - kTeardown_ns;
    return change.kind == Change::killed || (change.kind == Change::started && !teardown);
  });
}

bool has_replacement_exited(const History& history) {
  std::set<int> started;
  return std::ranges::any_of(history.changes, [&started](const ProcessChange& change) {
    if (change.kind == Change::started) started.insert(change.pid);
    return change.kind == Change::exited && started.contains(change.pid);
  });
}

// A new Kafka record can have the timestamp of the refused one only if it follows at once.
bool library_has_retried(const History& history, const ClientRequest& refused, DurationNs delay_ns) {
  const TimeNs from_ns = refused.time_ns + delay_ns + (refused.pulsar ? 0 : 5 * kMillisecond_ns);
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

// Returns the group in which the client that was hit had a member id, and asks for another after the fault.
std::optional<std::string> group_joined_anew(const History& history, const Strike& strike) {
  const ClientRequest& hit = *strike.first_hit;
  std::set<std::string> groups;
  for (const ClientRequest& join : history.requests) {
    if (join.api != "JoinGroup" || join.pid != hit.pid || join.client_id != hit.client_id) continue;
    if (&join < &hit && join.handled) groups.insert(join.group);
    if (&join > &hit && join.lacks_member_id && groups.contains(join.group)) return join.group;
  }
  return std::nullopt;
}

}  // namespace

std::optional<Verdict> obstacle_to_verdict(const Account& account, const Strike& strike,
                                           const TestResult& test, Ending ending) {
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
  if (history.has_change(Change::spared))
    return verdict(VerdictKind::not_judged, "The client's process could not be signalled.");
  if (!strike.has_struck && ending == Ending::with_test)
    return verdict(VerdictKind::missed, "The request that the fault was aimed at never came.");
  if (progress.awaited == AwaitedEffect::kill && account.faults.count == 1)
    return verdict(VerdictKind::missed, "The run ended before the kill.");
  if (account.faults.count == 1 && account.faults.of_replication && strike.has_struck &&
      std::ranges::none_of(history.cluster_events, &traffic::ClusterEvent::struck))
    return verdict(VerdictKind::missed,
                   "The topic took no write, or the test ended, before the leader could fail.");
  // In real time, a port or a lock that is still taken may be to blame.
  const bool has_work = test.failed || progress.awaited == AwaitedEffect::takeover;
  if (history.has_change(Change::unstartable) ||
      (ending != Ending::settled && has_work && !progress.replacement_worked &&
       has_replacement_exited(history)))
    return verdict(
        VerdictKind::not_restarted,
        std::string("The service could not be started again.") +
            (history.service_starts > 0 ? "" : " If its command or folder is wrong, see --service."));
  if (ending != Ending::settled && test.failed && was_replaced(history, strike, test) &&
      !progress.replacement_worked && silent_successor(account.baseline, history, ending).empty())
    return verdict(
        VerdictKind::not_judged,
        "The run ended before the service was at work again. The test's deadline must allow for a restart.");
  return std::nullopt;
}

std::string silent_successor(const Baseline& baseline, const History& history, Ending ending) {
  if (ending == Ending::with_test || !baseline.roles.is_declared || baseline.inputs.empty()) return "";
  const auto name_of = [&history](int pid) {
    return history.processes.contains(pid) ? process_name(history.processes.at(pid).arguments) : "";
  };
  std::set<int> clients;
  for (const ClientRequest& request : history.requests) {
    if (is_of_replacement(history, request)) clients.insert(request.pid);
  }
  for (const ProcessChange& change : history.changes) {
    if (change.kind != Change::started) continue;
    // In real time there is one service, of which only processes with a connection are known.
    if (ending == Ending::waited)
      return clients.empty() && history.end_ns - change.time_ns > 2 * baseline.start_ns + 10 * kSecond_ns
                 ? "the service"
                 : "";
    std::string name = name_of(change.pid);
    const auto reads = [&](const Activity& one) {
      return one.service && !one.writes &&
             process_name(baseline.first().processes.at(one.main_pid).arguments) == name;
    };
    const auto is_its_own = [&](int pid) { return name_of(history.processes.at(pid).declared_main) == name; };
    const auto is_known = [&](const Activity& one) {
      return baseline.first().processes.contains(one.main_pid) && reads(one);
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

bool waited_for_rebalance(const History& history, const Strike& strike) {
  constexpr DurationNs kLongRebalance_ns = 10 * kSecond_ns;
  constexpr DurationNs kUnanswered_ns = 3 * kSecond_ns;
  const ClientRequest* const hit = strike.first_hit;
  if (hit == nullptr) return false;
  const bool is_of_membership = hit->api == "JoinGroup" || hit->api == "SyncGroup" || hit->api == "Heartbeat";
  const std::optional<std::string> group = is_of_membership ? hit->group : group_joined_anew(history, strike);
  for (auto join = strike.later.begin(); join != strike.later.end(); ++join) {
    if (join->api != "JoinGroup" || join->group != group) continue;
    const auto next =
        std::ranges::find(join + 1, strike.later.end(), join->connection, &ClientRequest::connection);
    if (next == strike.later.end() ? !join->handled && history.end_ns - join->time_ns >= kUnanswered_ns
                                   : next->time_ns - join->time_ns >= kLongRebalance_ns)
      return true;
  }
  return false;
}

// A client fetches ahead, so only its next commit shows that the service has processed a redelivered record.
bool test_saw_effect(const Account& account, const Strike& strike, const TestResult& test) {
  // A test that ends sooner than this after a fault cannot be told from one that has not waited at all.
  constexpr DurationNs kShortestWait_ns = kSecond_ns;
  const std::optional<TimeNs>& redelivery_ns = account.progress.redelivery_ns;
  const TimeNs effect_ns = std::max(strike.last_ns, redelivery_ns.value_or(0));
  if (!redelivery_ns) return effect_ns <= test.end_ns;
  // A live client gets its input again within milliseconds, which may pass after the test's last assertion.
  if (!account.history.has_change(Change::killed) && test.end_ns - strike.last_ns < kShortestWait_ns)
    return false;
  if (std::ranges::none_of(account.baseline.inputs, [](const auto& one) { return one.second.is_committed; }))
    return effect_ns <= test.end_ns;
  Sides sides(account.baseline.roles, account.history);
  return std::ranges::any_of(strike.later, [&](const ClientRequest& request) {
    return request.commits() && request.error.empty() && request.time_ns > effect_ns &&
           request.time_ns <= test.end_ns && !request.topics.empty() &&
           sides.is_service(request, request.topics.front());
  });
}

std::string absent_effect(const History& history, const FaultFacts& faults) {
  const auto hit = std::ranges::find_if(history.requests, &ClientRequest::hit);
  if (faults.count != 1 || faults.at_requests != 1 || hit == history.requests.end()) return "";
  if (faults.refuses && library_has_retried(history, *hit, faults.refusal_delay_ns))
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
