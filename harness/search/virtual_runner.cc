// Brings the runs with faults in virtual time before the oracle, with the further runs that it asks for.
#include "harness/search/virtual_runner.h"

#include <absl/strings/str_cat.h>

#include <algorithm>

#include "harness/check/oracle/decision.h"
#include "harness/check/oracle/known_defects.h"
#include "harness/search/assessment.h"
#include "harness/search/call_facts.h"
#include "harness/search/command_output.h"
#include "harness/search/input_faults.h"
#include "harness/search/survey.h"
#include "sim/kernel/hash.h"

namespace wt::harness::search {
namespace {

// The names of checks are identifiers, which docs/reference/processes.md lists.
oracle::Abort::Kind abort_kind_of(const std::string& check) {
  using enum oracle::Abort::Kind;
  if (check == "process.crashed" || check == "process.sanitizer" || check == "process.limit") return crash;
  if (check == "process.stuck") return spin;
  if (check.starts_with("liveness.")) return never_idle;
  return check.starts_with("process.") ? no_start : assertion;
}

oracle::Observation observe(const Played& played, const Settings& settings) {
  oracle::Observation run{.history = played.history.value_or(History()),
                          .check = played.check,
                          .has_history = played.history.has_value(),
                          .unhandled = played.unhandled};
  if (played.remarks.cut != process::Cut::none) {
    run.abort = {.kind = oracle::Abort::Kind::time_limit, .text = played.failure_text};
  } else if (!played.failure.empty()) {
    run.abort = {.kind = abort_kind_of(played.failure),
                 .text = played.failure_text,
                 .check = played.failure,
                 .fails_campaign = settings.front_end == FrontEnd::campaign};
  }
  return run;
}

bool aims_only_at(const Trial& trial, int pid, const std::string& name) {
  return std::ranges::all_of(trial.faults, [&](const Fault& fault) {
    return fault.target.main_pid == pid || fault.moment.service == name;
  });
}

std::optional<TimeNs> struck_time(const Trial& trial, const Played& played) {
  // The time at which a rule has struck inside the cluster is not known.
  const bool has_inner = std::ranges::any_of(played.struck, &Fault::has_rule) &&
                         facts_of(trial).at_requests <
                             static_cast<std::size_t>(std::ranges::count_if(trial.faults, &Fault::has_rule));
  return has_inner ? std::optional<TimeNs>(0) : played.struck_ns;
}

oracle::FaultFacts fault_facts_of(const VirtualBaseline* baseline, const Trial& trial, const Played& played) {
  oracle::FaultFacts facts = facts_of(trial, struck_time(trial, played));
  facts.longest_delay_ns = std::max(facts.longest_delay_ns, played.outage_ns);
  facts.has_unstruck = played.struck.size() < trial.faults.size();
  if (baseline == nullptr || trial.faults.empty()) return facts;
  for (InputChange& change : input_changes(*baseline, trial)) {
    if (change.fault.kind == Kind::unreadable_record)
      facts.unreadable_inputs.push_back(std::move(change.record));
  }
  for (const auto& [pid, name] : baseline->unobserved) {
    if (aims_only_at(trial, pid, name)) facts.unobserved_target = name;
  }
  return facts;
}

}  // namespace

void VirtualBaseline::apply_to(Script& script) const {
  script.baseline = this;
  script.pace = pace;
  script.late_topics = late_topics;
  script.calls = calls;
  script.test_ns = test_ns();
}

Script script_of(Trial trial, const Settings& settings, DurationNs usual_ns) {
  constexpr DurationNs kFirstRunTimeout_ns = 300 * kSecond_ns;
  Script script{std::move(trial)};
  DurationNs limit_ns = usual_ns == 0 ? kFirstRunTimeout_ns : 120 * kSecond_ns + 5 * usual_ns;
  if (settings.timeout_ns > 0) limit_ns = settings.timeout_ns;
  if (settings.front_end == FrontEnd::command)
    script.real_time.deadline = real_now() + std::chrono::nanoseconds(limit_ns);
  if (settings.time_ns > 0 && !settings.lists_only) {
    const auto end = settings.began + std::chrono::nanoseconds(settings.time_ns + settings.time_ns / 10);
    script.real_time.deadline = std::min(script.real_time.deadline, end);
  }
  script.real_time.is_interrupted = settings.is_interrupted;
  return script;
}

// A campaign's function may look at the files of a process at any time, so it needs the real one.
VirtualRunner::VirtualRunner(Player& player, const Settings& settings,
                             std::shared_ptr<const VirtualBaseline> baseline)
    : player_(player), settings_(settings), baseline_(std::move(baseline)) {
  if (baseline_ && settings_.front_end == FrontEnd::command) plan_checkpoints();
}

const std::optional<oracle::SerialIds>& VirtualRunner::serial_ids(std::size_t run) {
  if (std::exchange(has_shifted_sequences_, true) || !player_.has_postgres() || baseline_->has_lasting_state)
    return serial_ids_;
  Script script = survey_script({}, settings_, *baseline_, run);
  script.shifts_sequences = true;
  if (const std::optional<Survey> shifted = play_survey(player_, script, settings_))
    serial_ids_.emplace(*baseline_, shifted->run);
  return serial_ids_;
}

Outcome VirtualRunner::assess(const Script& script, Played& played) {
  const VirtualBaseline* const baseline = played.baseline ? played.baseline.get() : baseline_.get();

  const bool is_compared = baseline != nullptr && played.history;
  const oracle::FaultFacts facts = fault_facts_of(baseline, script.trial, played);
  if (is_compared) oracle::generalize_topics(*baseline, *played.history);
  oracle::Observation run = observe(played, settings_);
  if (is_compared && facts.moves_offsets) drop_aborted_deliveries(run.history);
  if (is_compared && facts.repeats_input) take_copies_for_redeliveries(*baseline, run.history);
  oracle::Controls controls{
      [&](const std::vector<WrittenRecord>& records) { return run_without(*baseline, script, records); }};
  if (is_compared && played.test && baseline->test) {
    const auto fail_calls = [&](const process::CallScript& calls, bool is_thorough) {
      return with_failed_calls(*baseline, calls, is_thorough);
    };
    observe_calls(*baseline, played, facts, fail_calls, run.test, controls);
  }
  oracle::Judgement judgement = oracle::decide(baseline, run, facts, controls);
  if (is_compared && oracle::SerialIds::may_explain(judgement) && serial_ids(script.run))
    judgement =
        serial_ids_->survival(*baseline, run, facts, controls, settings_.overrides).value_or(judgement);
  if (!played.known_stall.empty()) {
    judgement.verdict.kind = VerdictKind::not_judged;
    judgement.verdict.known_defect = played.known_stall;
  }
  if (const std::string loss = oracle::describe_committed_loss(run.history);
      !loss.empty() && oracle::is_failure(judgement.verdict.kind))
    judgement.verdict.sentence += (judgement.verdict.sentence.empty() ? "" : " ") + loss;
  const VerdictKind kind = judgement.verdict.kind;
  Outcome outcome = is_compared ? outcome_of(judgement, *baseline, run, script.trial, facts, settings_)
                                : Outcome{.verdict = judgement.verdict};
  if (is_compared && player_.has_postgres() && oracle::SerialIds::may_explain(judgement) && !serial_ids_)
    outcome.differences.emplace_back(
        "No run could tell which numbers come from the database's sequences, so their gaps count as "
        "differences.");
  // The end of the search's time also cuts the runs that could have explained a difference.
  if (played.remarks.cut != process::Cut::none || kind == VerdictKind::unexplained) {
    if (settings_.is_interrupted() || settings_.is_grace_over()) outcome.test = TestEnd::given_up;
    if (played.remarks.cut != process::Cut::none) return outcome;
  }
  // The failures of one check are one finding, whatever has led to them.
  if (run.abort && judgement.verdict.cause == run.abort->check) {
    outcome.circumstance = Circumstance::unknown;
    if (played.history && played.has_processes()) add_timeline(*played.history, baseline, outcome);
  }
  if ((oracle::is_failure(kind) || kind == VerdictKind::not_restarted) && outcome.timeline.empty())
    outcome.output = unusual_lines(played.output, baseline == nullptr ? "" : baseline->usual_output);
  if (judgement.verdict.symptom == oracle::Symptom::ended_for_good)
    outcome.differences.emplace_back(
        "An instance that exits with 0 is not started again. A pipeline has the exit code of its last "
        "command.");
  outcome.course = absl::StrCat(absl::Hex(mix64(played.effects_hash) >> 40, absl::kZeroPad6));
  outcome.details = std::move(played.details);
  outcome.ends_search = played.ends_search;
  return outcome;
}

const VirtualBaseline* VirtualRunner::with_failed_calls(const VirtualBaseline& whole,
                                                        const process::CallScript& calls, bool is_thorough) {
  constexpr std::size_t kMostKept = 64;
  std::string key = absl::StrCat(calls.most_calls);
  for (const auto& [call, arrives] : calls.failures)
    absl::StrAppend(&key, "\n", call.text(), " ", call.status, " ", static_cast<int>(call.end),
                    arrives ? "+" : "-");
  const auto quick = with_failed_calls_.find(key);
  const auto earlier = quick == with_failed_calls_.end() ? nullptr : quick->second;
  if (is_thorough) key += " thorough";
  if (const auto known = with_failed_calls_.find(key); known != with_failed_calls_.end())
    return known->second.get();
  if (with_failed_calls_.size() == kMostKept) with_failed_calls_.clear();
  return (with_failed_calls_[key] =
              measure_with_failed_calls(player_, settings_, whole, calls, is_thorough, earlier.get()))
      .get();
}

// Such a run shows what else changes when these records are unreadable or go to the dead letters.
const oracle::Observation* VirtualRunner::run_without(const VirtualBaseline& baseline, const Script& script,
                                                      const std::vector<WrittenRecord>& records) {
  constexpr std::size_t kMostKept = 20;
  if (records.empty() || !player_.has_input_file()) return nullptr;
  Script control = script_of({.seed = settings_.seed}, settings_, baseline.real_ns);
  for (const WrittenRecord& record : records) control.without.push_back(record.at);
  if (const auto known = runs_without_.find(control.without); known != runs_without_.end())
    return &known->second;
  baseline.apply_to(control);
  control.wants_history = true;
  control.run = script.run + 1;
  Played played = player_.play(control);
  if (!played.failure.empty() || !played.history) return nullptr;
  oracle::generalize_topics(baseline, *played.history);
  if (runs_without_.size() == kMostKept) runs_without_.clear();
  return &(runs_without_[control.without] = {*std::move(played.history), {}, played.check});
}

}  // namespace wt::harness::search
