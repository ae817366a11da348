#include "harness/check/oracle/progress.h"

#include <algorithm>

#include "harness/check/oracle/account.h"
#include "harness/check/oracle/inputs.h"

namespace wt::harness::oracle {
namespace {

constexpr DurationNs kStuckAfter_ns = 3 * kSecond_ns;

template <class Predicate>
bool replacement_sent(const History& history, const Predicate& predicate) {
  return std::ranges::any_of(history.requests, [&](const ClientRequest& request) {
    return is_of_replacement(history, request) && predicate(request);
  });
}

AwaitedEffect awaited_effect(const Baseline& baseline, const FaultFacts& faults, const History& history,
                             const Progress& progress) {
  using Change = ProcessChange::Kind;
  const auto hit = std::ranges::find_if(history.requests, &ClientRequest::hit);
  if (hit == history.requests.end() && !faults.struck_ns) return AwaitedEffect::none;
  if (faults.kills_later && !history.has_change(Change::killed)) return AwaitedEffect::kill;
  const bool is_source = baseline.inputs.empty();
  const bool has_work = is_source ? progress.output_is_missing : !progress.unfinished.empty();
  const bool took_over = replacement_sent(
      history, [is_source](const ClientRequest& request) { return is_source || request.reads(); });
  if (history.has_change(Change::killed) || history.has_change(Change::started))
    return has_work && !took_over ? AwaitedEffect::takeover : AwaitedEffect::none;
  const bool voids_commit =
      faults.evicts || (faults.loses_request && hit != history.requests.end() && hit->api == "ACK");
  const bool is_due = faults.rebalances || (voids_commit && !is_source && has_work);
  return is_due && !progress.redelivery_ns ? AwaitedEffect::redelivery : AwaitedEffect::none;
}

// Returns the time of the last fault, kill, return of an instance, or Pulsar message that is counted.
TimeNs last_step_ns(const Baseline& baseline, const History& history) {
  TimeNs last_ns = 0;
  std::set<int> clients;
  for (const ClientRequest& request : history.requests) {
    const bool comes_back = clients.insert(request.pid).second && is_of_replacement(history, request);
    const bool sends =
        request.api == "SEND" && !request.topics.empty() && !baseline.is_written_idly(request.topics.front());
    if (request.hit || sends || comes_back) last_ns = std::max(last_ns, request.time_ns);
  }
  for (const ProcessChange& change : history.changes) {
    if (change.kind == ProcessChange::Kind::killed) last_ns = std::max(last_ns, change.time_ns);
  }
  return last_ns;
}

}  // namespace

DurationNs stuck_after(const Baseline& baseline) {
  return std::max(kStuckAfter_ns, 2 * baseline.longest_step_ns);
}

Progress progress_of_inputs(const Baseline& baseline, const Writes& writes, bool has_settled, Credit credit) {
  const History& history = *writes.history;
  Progress progress;
  // Before that, another consumer of the service may still read what one has skipped.
  std::map<std::string, InputProgress> inputs =
      read_inputs(history, baseline.roles, has_settled ? &baseline.first() : nullptr, credit);
  TimeNs last_ns = last_step_ns(baseline, history);
  for (const auto& [topic, usual] : baseline.inputs) {
    const InputProgress& input = inputs[topic];
    const std::size_t given = writes.count_of_test(topic);
    // What it must read of the service's own records depends on the run. A changelog is read only to restore
    // state, and is never committed.
    const bool lacks_own = usual.is_drained && !writes.of_service(topic).empty() && !input.is_drained &&
                           (input.open == 0 || input.received == 0);
    const bool has_all_entries = input.is_pulsar && input.is_drained && given >= usual.given;
    const bool lacks_given = !usual.is_internal && input.received < usual.received && !has_all_entries;
    const bool is_committed = usual.is_committed || usual.is_drained;
    if (!baseline.is_written_idly(topic)) {
      if (lacks_own || lacks_given) progress.unread.insert(topic);
      for (Skip skip : input.skips) {
        // A service may well resume its own topic at the end, because it knows what it has written there.
        if (usual.is_internal && usual.received == 0) break;
        skip.has_unreceived = skip.has_unreceived && !usual.is_internal;
        if (!progress.skip || (skip.has_unreceived && !progress.skip->has_unreceived)) progress.skip = skip;
      }
      if (is_committed && input.open > usual.left_open && input.is_open_since_restart) {
        progress.uncommitted.insert(topic);
        progress.withholds_commit = progress.withholds_commit || !input.has_failed_commit;
      }
      if (progress.unread.contains(topic) || (input.open > 0 && (is_committed || !usual.is_internal)))
        progress.unfinished.insert(topic);
      last_ns = std::max(last_ns, input.last_new_ns);
    }
    if (input.has_uncertain_reader) progress.uncertain_input = topic;
    progress.input_grew = progress.input_grew || given > usual.given;
    progress.redeliveries.insert(input.redeliveries.begin(), input.redeliveries.end());
    if (input.redelivery_ns)
      progress.redelivery_ns = std::min(*input.redelivery_ns, progress.redelivery_ns.value_or(kNever_ns));
  }
  progress.idle_ns = history.end_ns - last_ns;
  return progress;
}

void add_expectations(const Baseline& baseline, const FaultFacts& faults, const History& history,
                      Progress& progress) {
  progress.idle_ns = std::min(progress.idle_ns, history.end_ns - faults.struck_ns.value_or(0));
  progress.awaited = awaited_effect(baseline, faults, history, progress);
}

Progress progress_of(const Baseline& baseline, const FaultFacts& faults, const History& history) {
  return Account(baseline, history, faults).progress;
}

}  // namespace wt::harness::oracle
