// The runs that one trial needs in virtual time. Most need one, with held input and short waits. Any other
// result is played again with more care.
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

#include "harness/search/finding_files.h"
#include "harness/search/survey.h"
#include "harness/search/virtual_runner.h"

namespace wt::harness::search {
namespace {

using oracle::Symptom;

bool may_show_harm(const Outcome& outcome) {
  return oracle::weight_of(outcome.verdict.kind) >= oracle::Weight::doubt;
}

// A service that has exited, spins or never stops restarting needs no patience.
bool may_be_waiting(const Played& played, const Outcome& outcome) {
  const Symptom symptom = outcome.verdict.symptom;
  return outcome.verdict.kind == VerdictKind::stuck && played.failure.empty() && symptom != Symptom::none &&
         symptom != Symptom::ended_for_good;
}

// A designed failure result is a write too, and so shows no recovery.
bool writes_for_copies(const VirtualBaseline& baseline) {
  const RecoveryTest& test = baseline.recovery;
  const auto has_failures = [](const oracle::Promise& one) { return !one.failures.empty(); };
  return std::ranges::none_of(baseline.promises.all, has_failures) && test.signs &&
         std::ranges::any_of(*test.signs, [](const Sign& one) {
           return one.kind == Sign::Kind::topic_write || one.kind == Sign::Kind::peer_write;
         });
}

bool has_loaded_pulsar_input(const History& history) {
  return !history.loaded.empty() && std::ranges::any_of(history.deliveries, [&history](const Delivery& one) {
    return history.requests[one.request].pulsar;
  });
}

}  // namespace

void VirtualRunner::plan_checkpoints() {
  const Catalogue& catalogue = baseline_->state.catalogue;
  const std::optional<HeldInput>& held = baseline_->held;
  for (const Trial& trial : class_trials(catalogue)) {
    const InputChoice choice = held ? held->choice_for(trial, catalogue) : InputChoice::whole;
    if (choice != InputChoice::held) fault_times_ns_[false].insert(first_fault_time(catalogue, trial));
    if (choice != InputChoice::whole) fault_times_ns_[true].insert(first_fault_time(held->catalogue, trial));
  }
  if (baseline_->test) fault_times_ns_[false].insert(baseline_->test->began_ns);
}

Script VirtualRunner::script_for(const Job& job, bool holds_input) const {
  // A finding counts only once it is confirmed, so its runs may go on a little beyond the time.
  constexpr std::chrono::seconds kOvertime(10);
  Script script =
      script_of(job.trial, settings_, baseline_ ? std::max<DurationNs>(1, baseline_->real_ns) : 1);
  script.is_repeat = job.purpose != Job::Purpose::trial;
  if (script.is_repeat && settings_.time_ns > 0) script.real_time.deadline += kOvertime;
  script.run = job.run;
  if (!baseline_) return script;
  baseline_->apply_to(script);
  if (holds_input) {
    script.held = baseline_->held->offsets;
    script.tests_recovery = baseline_->held->needs_copies;
  }
  if (fault_times_ns_.contains(holds_input) && !job.is_thorough && job.trial.seed == settings_.seed) {
    const std::set<TimeNs>& times_ns = fault_times_ns_.at(holds_input);
    const TimeNs first_ns =
        first_fault_time(holds_input ? baseline_->held->catalogue : baseline_->state.catalogue, job.trial);
    script.fault_times_ns.assign(times_ns.begin(), times_ns.lower_bound(first_ns));
    script.fault_times_ns.push_back(first_ns);
    if (job.trial.has_flowing_input) script.fault_times_ns = {process::kAfterAnyRun_ns};
  }
  // Most services are back at work long before the longest backoff is over. Only the others need that wait.
  if (script.pace)
    script.pace->awaits_backoff =
        settings_.front_end != FrontEnd::command || script.is_repeat || baseline_->has_lasting_state;
  // No such run can be played again, so the one that confirms a finding is patient at once.
  script.is_patient = job.is_thorough && baseline_->has_lasting_state;
  return script;
}

VirtualRunner::JudgedRun VirtualRunner::play(Script script) {
  Played played = player_.play(script);
  Outcome outcome = assess(script, played);
  if (script.is_patient && may_be_waiting(played, outcome))
    outcome.differences.insert(
        outcome.differences.begin(),
        absl::StrCat("The run has waited ", process::RunLength::kPatience_ns / kMinute_ns,
                     " minutes for the service.",
                     played.stacks.empty() || settings_.out.empty() ? "" : " The log ends with its stacks."));
  return {std::move(script), std::move(played), std::move(outcome)};
}

VirtualRunner::JudgedRun VirtualRunner::play_to_end(const Script& script) {
  JudgedRun run = play(script);
  const bool was_hasty = script.pace && !script.pace->awaits_backoff && run.played.outage_ns > 0 &&
                         run.played.remarks.cut == process::Cut::none;
  if (!was_hasty || !may_show_harm(run.outcome) || may_be_waiting(run.played, run.outcome)) return run;
  run.script.pace->awaits_backoff = true;
  return play(run.script);
}

void VirtualRunner::confirm_stall(JudgedRun& run) {
  const VirtualBaseline* const baseline = run.played.baseline ? run.played.baseline.get() : baseline_.get();
  if (run.script.is_patient || !may_be_waiting(run.played, run.outcome) || baseline->has_lasting_state)
    return;
  Script script = run.script;
  script.is_patient = script.is_repeat = true;
  JudgedRun patient = play(std::move(script));
  if (patient.played.remarks.cut != process::Cut::none) {
    run.outcome.differences.push_back(absl::StrCat("The run has lasted ",
                                                   run.played.history->end_ns / kSecond_ns,
                                                   " s, and a longer one was cut short."));
    return;
  }
  if (patient.outcome.verdict.kind == VerdictKind::passed)
    patient.outcome.verdict.sentence = "The service finishes its work only after a pause of minutes.";
  patient.outcome.details = std::move(run.outcome.details);
  run = std::move(patient);
}

Outcome VirtualRunner::assess_patiently(Script script, Played& played) {
  Outcome outcome = assess(script, played);
  JudgedRun run{std::move(script), std::move(played), std::move(outcome)};
  confirm_stall(run);
  played = std::move(run.played);
  return std::move(run.outcome);
}

// A window or an idle timeout may depend on when the input comes, which the fault has delayed.
bool VirtualRunner::pause_is_harmless(const JudgedRun& held) {
  if (!held.played.history || held.played.history->release_ns == kNever_ns) return true;
  Script script = survey_script({}, settings_, *baseline_, held.script.run);
  script.held = held.script.held;
  script.release_ns = held.played.history->release_ns;
  script.real_time = held.script.real_time;
  const std::optional<Survey> control = play_survey(player_, script, settings_);
  return !control || control->has_usual_result;
}

// A failure with the whole input is the simpler one to read, so it goes first.
VirtualRunner::JudgedRun VirtualRunner::weigh(JudgedRun held, JudgedRun whole) {
  const auto recovers = [&] {
    return !may_show_harm(held.outcome) || !held.played.history ||
           baseline_->held->has_recovered(WorkDone(*baseline_, *held.played.history));
  };
  const Verdict& verdict = whole.outcome.verdict;
  if (oracle::is_failure(verdict.kind) && verdict.symptom != Symptom::not_recovered) {
    whole.outcome.signature.recovers = whole.outcome.signature.recovers && recovers();
    return whole;
  }
  // A circuit breaker may turn the first input away, and close only when more arrives.
  if (held.outcome.verdict.symptom == Symptom::diverts_for_good && writes_for_copies(*baseline_))
    return whole;
  confirm_stall(held);
  if (!may_show_harm(held.outcome)) {
    if (verdict.symptom == Symptom::recovery_unseen && held.outcome.verdict.kind == VerdictKind::diverted)
      return held;
    const bool agree = oracle::have_same_cause(held.outcome.verdict, verdict) && !whole.script.is_patient;
    const bool says_more =
        held.outcome.has_handover_copies || held.outcome.verdict.kind == VerdictKind::allowed;
    return agree || (says_more && !may_show_harm(whole.outcome)) ? held : whole;
  }
  if (oracle::weight_of(held.outcome.verdict.kind) < oracle::weight_of(verdict.kind)) return whole;
  if (!pause_is_harmless(held)) {
    if (!std::exchange(whole.script.tests_recovery, true)) whole = play_to_end(whole.script);
    confirm_stall(whole);
    if (whole.outcome.verdict.kind == VerdictKind::passed)
      whole.outcome.verdict.sentence =
          "So long a pause in the input changes the result even without a fault, so no records were held "
          "back to test the recovery.";
    return whole;
  }
  held.outcome.signature.recovers = recovers();
  if (held.outcome.verdict.symptom == Symptom::work_left)
    held.outcome.verdict.symptom = Symptom::not_recovered;
  if (!may_show_harm(whole.outcome) || verdict.symptom == Symptom::not_recovered)
    held.outcome.differences.emplace_back("This shows only when the last records arrive after the fault.");
  return held;
}

VirtualRunner::JudgedRun VirtualRunner::play_trial(const Job& job) {
  const InputChoice choice = baseline_ && baseline_->held
                                 ? baseline_->held->choice_for(job.trial, baseline_->state.catalogue)
                                 : InputChoice::whole;
  std::optional<JudgedRun> held;
  if (choice != InputChoice::whole) held = play_to_end(script_for(job, true));
  Script script = script_for(job, false);
  if (held) {
    const Verdict& verdict = held->outcome.verdict;
    // A deploy is missed if the service has exited at the first fault, whatever the input.
    const bool was_missed =
        verdict.kind == VerdictKind::missed && (!job.trial.has_deploy() || held->played.struck.empty());
    const bool is_harmless = !may_show_harm(held->outcome) && !was_missed && held->played.history;
    // A fault's number names an occurrence in the whole input.
    const bool needs_whole =
        choice == InputChoice::both || !settings_.only.empty() || settings_.every_occurrence;
    if (held->played.remarks.cut != process::Cut::none) return *std::move(held);
    if (is_harmless && !needs_whole &&
        (!verdict.known_defect.empty() ||
         !baseline_->held->was_behind(WorkDone(*baseline_, *held->played.history))))
      return *std::move(held);
    script.tests_recovery = was_missed || verdict.symptom == Symptom::diverts_for_good;
    script.pace->awaits_backoff = held->script.pace->awaits_backoff;
  }
  JudgedRun whole = play_to_end(script);
  confirm_stall(whole);
  return held ? weigh(*std::move(held), std::move(whole)) : std::move(whole);
}

Outcome VirtualRunner::perform(const Job& job) {
  // A start without a snapshot would give the threads other turns, so the confirming run makes new snapshots.
  if (job.is_thorough) player_.release();
  const bool plays_once = baseline_ && baseline_->has_lasting_state;
  JudgedRun run =
      plays_once && !settings_.debugger.empty() ? JudgedRun{script_for(job, false), {}, {}} : play_trial(job);
  // Pulsar acknowledges a batch only as a whole, and the batches of loaded records are not the user's.
  if (run.outcome.has_handover_copies && !plays_once && player_.has_input_file() &&
      has_loaded_pulsar_input(*run.played.history)) {
    Script script = run.script;
    script.has_single_entries = true;
    script.fault_times_ns.clear();
    const bool has_other_harm =
        may_show_harm(run.outcome) && run.outcome.verdict.kind != VerdictKind::duplicate;
    if (!has_other_harm) run = play(std::move(script));
    confirm_stall(run);
  }
  if (!settings_.debugger.empty()) {
    run.script.is_debugged = true;
    run.script.fault_times_ns.clear();
    run.script.real_time = {};
    run = play(run.script);
  }
  if (scratch_ != nullptr)
    write_run_files(job, run.played, run.script.baseline, settings_, scratch_->folder_of(job.run),
                    run.outcome);
  return std::move(run.outcome);
}

}  // namespace wt::harness::search
