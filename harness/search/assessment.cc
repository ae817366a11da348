#include "harness/search/assessment.h"

#include <absl/strings/str_join.h>

#include <algorithm>

#include "harness/check/oracle/progress.h"
#include "harness/core/text/text.h"

namespace wt::harness::search {
namespace {

using Reason = SearchError::Reason;

TimeNs time_of_fault(const History& history, std::optional<TimeNs> struck_ns) {
  const auto hit = std::ranges::find_if(history.requests, &ClientRequest::hit);
  return std::min(struck_ns.value_or(kNever_ns), hit == history.requests.end() ? kNever_ns : hit->time_ns);
}

Circumstance circumstance_of(const Verdict& verdict, const Baseline& baseline, const History& history,
                             const oracle::FaultFacts& facts) {
  // A redelivery is a consequence of that commit, and comes only if the new owner starts from it.
  if (verdict.kind == VerdictKind::foreign_commit) return Circumstance::undisturbed;
  if (facts.hands_over && history.has_only_clean_changes()) return Circumstance::handover;
  const bool has_restart =
      history.has_change(ProcessChange::Kind::killed) || history.has_change(ProcessChange::Kind::exited);
  const TimeNs fault_ns = time_of_fault(history, facts.struck_ns);
  const auto is_earlier_work = [&](const ClientRequest& request, TimeNs time_ns) {
    return time_ns - kSecond_ns / 100 <= fault_ns && !request.topics.empty() &&
           baseline.roles.resembles_service(history, request, request.topics[0]);
  };
  const bool had_begun =
      std::ranges::any_of(
          history.deliveries,
          [&](const Delivery& one) { return is_earlier_work(history.requests[one.request], one.time_ns); }) ||
      std::ranges::any_of(history.requests, [&](const ClientRequest& one) {
        return one.writes() && is_earlier_work(one, one.time_ns);
      });
  // Only a crash can do harm that early. Any other fault merely delays the start, or lasts into the work.
  if (!had_begun && history.has_change(ProcessChange::Kind::killed) && facts.count == 1 && !facts.kills_later)
    return Circumstance::at_start;
  const bool lacks = verdict.kind == VerdictKind::lost || verdict.kind == VerdictKind::stuck ||
                     verdict.symptom == oracle::Symptom::check_lacks_lines ||
                     verdict.symptom == oracle::Symptom::skipped_input;
  if (!lacks && oracle::progress_of(baseline, facts, history).redelivery_ns) return Circumstance::redelivery;
  return has_restart ? Circumstance::restart : Circumstance::undisturbed;
}

std::string proposal_text(const oracle::Proposal& proposal, const Settings& settings) {
  const std::string promise = proposal.promise.text();
  if (settings.front_end == FrontEnd::command)
    return proposal.condition + ", add --promise " + shell_quoted(promise);
  return proposal.condition + ", add to " + settings.option("promises") + ": " + promise;
}

std::string doubt_text(const oracle::Doubt& doubt, const Settings& settings) {
  std::string text = doubt.sentence;
  for (const std::string& line : doubt.lines) text += "\n  " + line;
  return doubt.proposal ? text + "\n  " + proposal_text(*doubt.proposal, settings) : text;
}

}  // namespace

oracle::FaultFacts facts_of(const Trial& trial, std::optional<TimeNs> struck_ns) {
  using enum faults::Kind;
  oracle::FaultFacts facts;
  facts.count = trial.faults.size();
  facts.struck_ns = struck_ns;
  for (const Fault& fault : trial.faults) {
    // The history does not know to which command a response of Pulsar belongs.
    if (fault.has_rule() && fault.kind != point && fault.point != "pulsar.command.answered")
      ++facts.at_requests;
    facts.longest_delay_ns = std::max(
        {facts.longest_delay_ns, faults::row_of(fault.kind).delay_ms * kMillisecond_ns, fault.outage_ns()});
    if (faults::row_of(fault.kind).has(faults::gives_retriable_error))
      facts.error_delay_ns = std::max(facts.error_delay_ns, fault.delay_ms * kMillisecond_ns);
    facts.breaks |= !faults::kHandovers.has(fault.kind) &&
                    !faults::KindSet{slow_thread, slow, late, peer_slow}.has(fault.kind);
    if (fault.kind == unclean_election) facts.unclean_elections.push_back(fault.site.topic);
    facts.is_restartable |= fault.target.restartable || fault.subject() == faults::Subject::process;
  }
  facts.kills = trial.has(faults::kKills);
  facts.hands_over = trial.has(faults::kHandovers);
  const auto has = [&trial](faults::Trait trait) { return trial.has(faults::kinds_with(trait)); };
  facts.kills_later = has(faults::kills_later);
  facts.makes_zombie = trial.has({zombie});
  facts.rebalances = trial.has({rebalance});
  facts.evicts = has(faults::evicts);
  facts.refuses = trial.has({refused});
  const auto is_retriable_at_point = [](const Fault& fault) {
    const std::optional<ErrorCode> error = error_from_name(fault.error);
    return fault.kind == point && fault.action.starts_with("answer") &&
           (fault.error.empty() || (error && is_retriable(*error)));
  };
  facts.gives_retriable_error =
      has(faults::gives_retriable_error) || std::ranges::any_of(trial.faults, is_retriable_at_point);
  facts.loses_request = has(faults::loses_request);
  facts.loses_response = has(faults::loses_response);
  facts.delays_response = has(faults::delays_response);
  facts.lasts = has(faults::lasts);
  // To a client, a fault inside the cluster looks like the failure of a broker.
  facts.fails_broker = trial.has(faults::kBrokerFailures) || trial.has({point});
  facts.fails_peer = has(faults::fails_peer);
  facts.crashes_peer = trial.has({peer_crash, peer_outage});
  facts.repeats_input = trial.has({repeated_record});
  facts.adds_partition = trial.has({added_partition});
  facts.moves_offsets = trial.has({transactional_input});
  facts.of_replication = trial.has(faults::Subject::replicas);
  return facts;
}

Outcome outcome_of(const oracle::Judgement& judgement, const Baseline& baseline,
                   const oracle::Observation& run, const Trial& trial, const oracle::FaultFacts& facts,
                   const Settings& settings) {
  Outcome outcome{.verdict = judgement.verdict,
                  .has_handover_copies = judgement.has_handover_copies,
                  .excuses = judgement.excuses};
  for (const Fault& fault : trial.faults) {
    if (!std::ranges::all_of(trial.faults, &Fault::has_rule)) break;
    outcome.rules.emplace_back(faults::rule_of(fault));
    outcome.steps += faults::steps_after_rule(fault);
  }
  if (!oracle::is_failure(outcome.verdict.kind) && outcome.verdict.kind != VerdictKind::unexplained)
    return outcome;
  outcome.circumstance = circumstance_of(outcome.verdict, baseline, run.history, facts);
  add_evidence(judgement, baseline, run, outcome);
  for (const oracle::Proposal& proposal : judgement.proposals)
    outcome.proposals.push_back(proposal_text(proposal, settings));
  return outcome;
}

std::optional<SearchError> introduce(const Baseline& baseline, const Settings& settings, Summary& summary) {
  using DoubtKind = oracle::Doubt::Kind;
  std::optional<SearchError> error;
  const auto add = [](const std::vector<std::string>& lines, std::vector<std::string>& all) {
    all.insert(all.end(), lines.begin(), lines.end());
  };
  add(oracle::describe_roles(baseline.roles), summary.roles);
  add(baseline.mask_lines, summary.masks);
  add(baseline.promise_lines, summary.promises);
  add(baseline.uncompared_lines, summary.uncompared);
  add(baseline.warnings, summary.warnings);
  add(baseline.limits, summary.limits);
  for (const oracle::Doubt& doubt : baseline.doubts) {
    const std::string text = doubt_text(doubt, settings);
    summary.doubts.push_back(text);
    if (doubt.kind == DoubtKind::check_fails || doubt.kind == DoubtKind::check_varies)
      error = SearchError{Reason::fails_without_faults, text};
    if (doubt.kind == DoubtKind::nothing_compared && !error)
      error = SearchError{Reason::inconclusive,
                          absl::StrJoin(summary.doubts, "\n") +
                              (settings.front_end == FrontEnd::command ? " See --check." : "")};
  }
  if (error && error->reason == Reason::fails_without_faults) return error;
  // A choice that names nothing would silently have no effect.
  const auto usage = [&summary](std::string_view sentence) {
    return SearchError{Reason::unknown_name, introduction_text(summary, true) + std::string(sentence)};
  };
  for (const auto* given : {&settings.overrides.spare, &settings.overrides.target}) {
    for (const std::string& pattern : *given) {
      if (!baseline.roles.matched_overrides.contains(pattern))
        return usage("'" + pattern + "' matches none of the clients above.");
    }
  }
  const StatusOr<std::vector<std::string>> unmatched = oracle::unmatched_promises(baseline);
  if (!unmatched.ok()) return usage(message_of(unmatched.status()));
  add(*unmatched, summary.warnings);
  if (error) error->message = introduction_text(summary, true) + error->message;
  return error;
}

bool is_blind(const Baseline& baseline, const std::optional<CheckOutput>& without_work) {
  return baseline.check && without_work && oracle::differing_lines(*baseline.check, *without_work).empty();
}

std::string blind_check_doubt(const Baseline& baseline, const Settings& settings) {
  if (baseline.check->text.empty())
    return "The check prints nothing after the service has done its work, so it cannot show a loss. Make "
           "sure that the service stores what the check reads, or see " +
           settings.option("allow") + " blind-check.";
  return "The check prints the expected lines before the service has done anything, so it cannot show a "
         "loss. Start each run from an empty database, such as one in WAVETANK_RUN_DIR, or see " +
         settings.option("allow") + " blind-check.";
}

}  // namespace wt::harness::search
