#include "harness/check/oracle/decision.h"

#include <algorithm>

#include "harness/check/oracle/known_defects.h"
#include "harness/check/oracle/progress.h"
#include "sim/kernel/finding.h"

namespace wt::harness::oracle {
namespace {

// All other code of the oracle indexes the requests without a check.
void assert_consistent(const History& history) {
  const std::size_t requests = history.requests.size();
  for (const Delivery& one : history.deliveries) {
    WT_INVARIANT(one.request < one.next_request && one.next_request <= requests, "oracle.delivery",
                 "A delivery does not follow its request.");
  }
  for (const OffsetCommit& one : history.commits)
    WT_INVARIANT(one.request < requests, "oracle.commit", "A commit has no request.");
  for (const WrittenRecord& one : history.records)
    WT_INVARIANT(!one.write() || one.write() < requests, "oracle.write", "A record names no known request.");
  for (const WrittenRecord& one : history.hit_records)
    WT_INVARIANT(one.request && one.request < requests, "oracle.hit", "A refused record has no request.");
}

Judgement compare_with_control(const Baseline& baseline, const Observation& run, const FaultFacts& faults,
                               const Controls& controls) {
  Judgement first = judge(baseline, run, faults);
  if (first.wants_run_without.empty() || !controls.without_input) return first;
  const Observation* const control = controls.without_input(first.wants_run_without);
  return control == nullptr ? first : judge(baseline, run, faults, control);
}

// The differences stay, for the report.
Judgement as_unexplained(Judgement failed, const Baseline& baseline, const std::string& reason) {
  const bool is_allowed = std::ranges::all_of(failed.differences, [&baseline](const Verdict& one) {
    return baseline.promises.allows(VerdictKind::unexplained, one.topic);
  });
  failed.verdict = {.kind = is_allowed ? VerdictKind::allowed : VerdictKind::unexplained, .sentence = reason};
  failed.proposals.clear();
  return failed;
}

Judgement judge_call_cases(const Baseline& baseline, const Judgement& whole, const Observation& run,
                           const FaultFacts& faults, const Controls& controls, bool is_thorough) {
  const auto distance = [](const Judgement& one) {
    return one.differences.size() + one.more_differences + one.check_lines.size();
  };
  const CallFacts& calls = controls.calls;
  std::optional<Judgement> nearest;
  std::optional<Judgement> doubtful;
  bool lacks_case = false;
  for (std::size_t index = 0; index < calls.cases; ++index) {
    const Baseline* const control = controls.with_failed_calls(index, is_thorough);
    lacks_case = lacks_case || control == nullptr;
    if (control == nullptr) continue;
    Judgement judgement = judge(*control, run, faults);
    if (is_doubt(judgement.verdict.kind)) {
      doubtful = std::move(judgement);
    } else if (judgement.verdict.symptom == Symptom::not_recovered) {
      return judgement;  // The case explains everything else.
    } else if (!is_failure(judgement.verdict.kind)) {
      judgement.excuses.insert(Excuse::failed_call);
      return judgement;
    } else if (!nearest || distance(judgement) < distance(*nearest)) {
      nearest = std::move(judgement);
    }
  }
  if (doubtful) return *std::move(doubtful);
  if (lacks_case || !nearest)
    return as_unexplained(nearest.value_or(whole), baseline,
                          "No run without faults could repeat the calls that the test has made.");
  if (!calls.has_all_cases)
    return as_unexplained(*nearest, baseline,
                          "Too many calls have failed to try each with and without its effects.");
  for (const std::string& failure : calls.failures)
    nearest->verdict.sentence +=
        " " + failure + ", and neither all of its effects nor none explain the result.";
  nearest->differences.erase(nearest->differences.begin());  // That is the verdict itself.
  return *std::move(nearest);
}

bool is_independent_of_calls(const Baseline& baseline, const Verdict& failure) {
  using enum Symptom;
  return std::set{silent_after_restart, ended_for_good, not_recovered, endless_copies}.contains(
             failure.symptom) ||
         failure.kind == VerdictKind::test_fails || failure.kind == VerdictKind::internal_error ||
         (failure.kind == VerdictKind::duplicate && baseline.promises.about(failure.topic).exactly_once);
}

// A service may put the offset of its input into its output, as a key that tells copies apart.
bool may_show_offsets(const Verdict& failure) {
  return failure.kind == VerdictKind::wrong_value || failure.symptom == Symptom::check_has_other_lines;
}

Judgement judge_effects(const Baseline& baseline, const Observation& run, const FaultFacts& faults,
                        const Controls& controls) {
  if (controls.calls.fails_after_recovery && !baseline.promises.allows(VerdictKind::stuck))
    return {.verdict = {.kind = VerdictKind::stuck,
                        .sentence = "The service does not recover: long after the fault, " +
                                    controls.calls.failures.back() + "."}};
  Judgement whole = compare_with_control(baseline, run, faults, controls);
  if (faults.moves_offsets && std::ranges::any_of(whole.differences, may_show_offsets))
    return {
        .verdict = {
            .kind = VerdictKind::not_judged,
            .sentence = "The output has other values, which may come from the other offsets of the input."}};
  if (!is_failure(whole.verdict.kind) || controls.calls.kind == CallFacts::Kind::as_usual) return whole;
  for (const Verdict& failure : whole.differences) {
    if (is_independent_of_calls(baseline, failure)) return {.verdict = failure};
  }
  if (controls.calls.kind == CallFacts::Kind::not_http)
    return as_unexplained(
        whole, baseline,
        "A fault has reached the test, whose calls are not HTTP/1, so their results are unknown.");
  if (controls.calls.kind == CallFacts::Kind::lost_input)
    return as_unexplained(whole, baseline,
                          "The fault has also hit the test's own client, which has written fewer records. "
                          "Input from --load is safe from faults.");
  Observation effects = run;
  effects.test = {.has_known_calls = true};
  Judgement result = judge_call_cases(baseline, whole, effects, faults, controls, false);
  if (is_failure(result.verdict.kind) || is_doubt(result.verdict.kind))
    result = judge_call_cases(baseline, whole, effects, faults, controls, true);
  if (whole.verdict.kind == VerdictKind::duplicate && result.verdict.kind == VerdictKind::passed)
    result.verdict = {
        .kind = VerdictKind::redelivered,
        .topic = whole.verdict.topic,
        .sentence = whole.verdict.topic + " has duplicates, because the test has repeated a call."};
  return result;
}

VerdictKind verdict_kind_of(Abort::Kind kind) {
  switch (kind) {
    case Abort::Kind::crash:
      return VerdictKind::test_fails;
    case Abort::Kind::spin:
    case Abort::Kind::never_idle:
      return VerdictKind::stuck;
    case Abort::Kind::no_start:
      return VerdictKind::not_restarted;
    case Abort::Kind::time_limit:
      return VerdictKind::timed_out;
    case Abort::Kind::assertion:
      break;
  }
  return VerdictKind::internal_error;
}

// `effects` is the judgement of what the run had done by then.
Judgement judge_abort(const Baseline* baseline, const Observation& run, const FaultFacts& faults,
                      Judgement effects) {
  const Abort& abort = *run.abort;
  const Verdict& seen = effects.verdict;
  Verdict verdict{.kind = verdict_kind_of(abort.kind), .sentence = abort.text, .cause = abort.check};
  // Only a run that was stuck has had the time to show a loss.
  if (verdict.kind == VerdictKind::stuck && is_failure(seen.kind)) return effects;
  if (abort.fails_campaign) {
    verdict.kind = VerdictKind::test_fails;
  } else if (baseline != nullptr && baseline->promises.allows(verdict.kind)) {
    // Accepting the abort accepts the work that it left undone, and no wrong record.
    for (const Verdict& failure : effects.differences) {
      if (is_proved(failure) && failure.kind != VerdictKind::lost) return {.verdict = failure};
    }
    verdict.kind = VerdictKind::not_judged;
  }
  // A stall leaves work undone, which an assertion or the wait for quiet then notices.
  if ((abort.kind == Abort::Kind::never_idle || abort.kind == Abort::Kind::assertion) &&
      run.history.violation.empty() && describe_committed_loss(run.history).empty())
    verdict.known_defect = baseline != nullptr ? seen.known_defect : known_stall(run.history, faults).defect;
  if (!verdict.known_defect.empty()) verdict.kind = VerdictKind::not_judged;
  return {.verdict = std::move(verdict)};
}

}  // namespace

Judgement decide(const Baseline* baseline, const Observation& run, const FaultFacts& faults,
                 const Controls& controls) {
  assert_consistent(run.history);
  if (run.abort && run.abort->kind == Abort::Kind::time_limit) {
    const VerdictKind kind = verdict_kind_of(run.abort->kind);
    const bool is_allowed = baseline != nullptr && baseline->promises.allows(kind);
    return {.verdict = {.kind = is_allowed ? VerdictKind::not_judged : kind, .sentence = run.abort->text}};
  }
  Judgement result;
  if (baseline != nullptr && run.has_history && faults.count > 0)
    result = judge_effects(*baseline, run, faults, controls);
  if (const VerdictKind kind = result.verdict.kind;
      is_survival(kind) || kind == VerdictKind::stuck || kind == VerdictKind::test_fails) {
    const KnownStall start = known_failed_start(run.history, faults, !is_survival(kind));
    if (is_survival(kind)) {
      result.verdict.known_defect = start.defect;
    } else if (!start.defect.empty() && baseline != nullptr &&
               explains_undone_work(start, *baseline, run.history,
                                    progress_of(*baseline, faults, run.history))) {
      result.verdict.known_defect = start.defect;
      result.verdict.kind = VerdictKind::not_judged;
    }
  }
  if (run.abort) return judge_abort(baseline, run, faults, std::move(result));
  if (!is_survival(result.verdict.kind)) return result;
  if (!faults.unobserved_target.empty()) {
    result.verdict = {.kind = VerdictKind::not_judged,
                      .sentence = "Nothing shows the effects of " + faults.unobserved_target + "."};
  } else if (faults.has_unstruck) {
    result.verdict = {.kind = VerdictKind::missed, .sentence = "Not all of the faults were injected."};
  }
  return result;
}

}  // namespace wt::harness::oracle
