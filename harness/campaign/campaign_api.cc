// Campaign: the front end that gives a function to the search, and turns its findings into failures.
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <cstdio>
#include <utility>

#include "harness/campaign/campaign_assertions.h"
#include "harness/campaign/campaign_candidates.h"
#include "harness/campaign/campaign_explain.h"
#include "harness/campaign/run_port.h"
#include "harness/core/diagnosis/client_defects.h"
#include "harness/host/system/kept_recordings.h"
#include "harness/host/system/worker_pool.h"
#include "harness/search/console.h"
#include "harness/search/outage_stage.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

using Program = FunctionPlayer::Program;

constexpr std::size_t kMostNotes = 50;
constexpr const char* kNoFault =
    "The campaign has no fault to try, because its function uses no client before run.heal(), and never "
    "calls run.fault().";

void require_of_campaign(bool holds, const std::string& message) {
  if (!holds) throw Error(ErrorCode::invalid_argument, message);
}

search::Settings settings_of(const Campaign& campaign) {
  constexpr std::chrono::hours kTwoCenturies(24 * 365 * 200);
  require_of_campaign(campaign.jobs >= 1 && campaign.jobs <= 256,
                      "Campaign::jobs must be between 1 and 256.");
  require_of_campaign(campaign.time >= Duration::zero(), "Campaign::time must not be negative.");
  require_of_campaign(campaign.date > TimePoint() && campaign.date < TimePoint(kTwoCenturies),
                      "Campaign::date must be between 1970 and 2169.");
  search::Settings settings;
  settings.front_end = search::FrontEnd::campaign;
  settings.seed = campaign.cluster.seed;
  if (campaign.promises.empty()) return settings;
  const wt::Status valid = settings.promises.add_text(campaign.promises, "Campaign::promises");
  require_of_campaign(valid.ok(), std::string(wt::message_of(valid)));
  return settings;
}

// The function's own failures have the name of their check, and those of the oracle that of their verdict.
std::string check_of(const search::Outcome& outcome) {
  const search::Verdict& verdict = outcome.verdict;
  return verdict.kind == search::VerdictKind::test_fails ? verdict.cause
                                                         : wt::harness::oracle::verdict_name(verdict.kind);
}

class CampaignCall {
 public:
  CampaignCall(const Campaign& campaign, const Program& program, const std::string& input_code = "")
      : campaign_(campaign),
        program_(program),
        shared_(SharedProcesses::borrow(campaign)),
        settings_(settings_of(campaign)),
        player_(campaign, program, *shared_, settings_, input_code) {}

  Result run() {
    require_of_campaign(campaign_.gdb.empty(),
                        "Campaign::gdb needs run_with(), as in the line that repeats a failure.");
    search::Played baseline_run = play_baseline_run();
    if (result_.failures.empty()) take_untried_work(baseline_run);
    if (!result_.failures.empty()) return finish();
    require_of_campaign(campaign_.promises.empty() || baseline_run.baseline != nullptr,
                        "Campaign::promises needs a function that comes from with_oracle().");
    const bool has_processes = baseline_run.has_processes();
    search::SearchState state = list_faults(baseline_run);
    settings_.only_number = campaign_.only;
    settings_.without = campaign_.without;
    add_outage_stage(baseline_run, state);
    for (const faults::Fault& fault : call_faults(baseline_run, passes()))
      state.catalogue.outages.push_back({.faults = {fault}, .is_in_outage_stage = true});
    settings_.random_lists = campaign_.pairs;
    settings_.repeats = has_processes ? 1 : 0;
    settings_.jobs = usable_jobs();
    settings_.time_ns = campaign_.time.count();
    if (campaign_.print_progress) {
      settings_.tell = [has_processes, console = search::Console(false)](const std::string& text,
                                                                         bool is_progress) mutable {
        if (is_progress || has_processes) console(text, is_progress);
      };
    }
    const wt::StatusOr<search::Plan> plan = search::Plan::make(state.catalogue, settings_);
    if (!plan.ok()) throw Error(ErrorCode::not_found, std::string(wt::message_of(plan.status())));
    if (plan->required() == 0 && !campaign_.only)
      result_.failures.push_back({.check = "inconclusive", .what = kNoFault});
    require_of_campaign(campaign_.only.value_or(0) <= plan->required(),
                        absl::StrCat("There is no run ", campaign_.only.value_or(0),
                                     ": the last one of this program is ", plan->required(), "."));
    search::run_search(*plan, runner_, settings_, state);
    // A fault may well keep a run from writing, so only the run without one counts.
    const bool has_records = std::ranges::count(result_.notes, kNoRecordNote) == 0;
    take_summary(state.summary, has_processes);
    if (has_records) std::erase(result_.notes, kNoRecordNote);
    Result result = finish();
    shared_->tally.add_search(result, campaign_.print_progress);
    return result;
  }

  std::vector<Fault> candidates() {
    search::Played baseline_run = play_baseline_run();
    if (!result_.failures.empty())
      throw Error(ErrorCode::invalid_argument, "The program fails without faults: " + finish().report());
    take_untried_work(baseline_run);
    if (!result_.failures.empty()) throw Error(ErrorCode::invalid_argument, result_.failures.front().what);
    const search::SearchState state = list_faults(baseline_run);
    const auto probe = [this](const Fault& fault) {
      search::Script script{{{typed(fault)}, settings_.seed}};
      script.lists_steps = script.is_repeat = true;
      search::Played played = player_.play(script);
      if (played.ends_search) take_run(script, played);
      return played;
    };
    std::vector<Fault> all = candidate_faults(baseline_run, state.catalogue, passes(), probe);
    require_of_campaign(finish().failures.size() + all.size() > 0, kNoFault);
    return all;
  }

  Result run_with(const std::vector<Fault>& chosen) {
    search::Script script{{{}, settings_.seed}};
    detail::check_faults(chosen, player_.options_of(script, false));
    const auto is_unknown = [this](const Fault& given) {
      const faults::Fault fault = typed(given);
      return needs_catalogue(fault) && !shared_->named_faults.contains(fault.stem);
    };
    if (std::ranges::any_of(chosen, is_unknown)) {
      search::Played baseline_run = play_baseline_run();
      if (!result_.failures.empty()) return finish();
      search::SearchState state = list_faults(baseline_run);
      if (std::ranges::any_of(chosen, is_unknown)) add_outage_stage(baseline_run, state);
      result_ = {};
      covered_ = {};
    }
    for (const Fault& given : chosen) {
      const faults::Fault fault = typed(given);
      const auto named =
          given.action.empty() ? shared_->named_faults.find(fault.stem) : shared_->named_faults.end();
      script.trial.faults.push_back(named == shared_->named_faults.end() ? fault
                                                                         : named->second.at(fault.nth));
    }
    if (!campaign_.gdb.empty()) return debug(script);
    search::Played played = player_.play(script);
    take_run(script, played);
    note_unreached(chosen, played);
    Result result = finish();
    shared_->tally.add_run(result, covered_, chosen.size(), campaign_.print_progress);
    if (!result.failures.empty()) delete_superseded_recording(program_, result.failures.front());
    return result;
  }

 private:
  std::uint64_t passes() const { return static_cast<std::uint64_t>(std::max(1, campaign_.passes)); }

  std::size_t usable_jobs() {
    if (campaign_.jobs == 1) return 1;
    if (!wt::harness::WorkerPool::is_available()) {
      warn("Campaign::jobs has no effect on Windows, which cannot fork.");
    } else if (wt::harness::is_in_test_run()) {
      note("Campaign::jobs has no effect below 'wavetank test', where one thread runs at a time.");
    } else {
      return static_cast<std::size_t>(campaign_.jobs);
    }
    return 1;
  }

  void note_unreached(const std::vector<Fault>& chosen, const search::Played& played) {
    std::vector<Fault> struck;
    std::ranges::transform(played.struck, std::back_inserter(struck), published);
    for (const Fault& fault : chosen) {
      if (const auto found = std::ranges::find(struck, fault); found != struck.end()) {
        struck.erase(found);
        continue;
      }
      result_.unreached.push_back(fault);
      const faults::Fault known = typed(fault);
      if (known.kind == faults::Kind::own && !CampaignPlayer::names_ever_passed().contains(known.stem) &&
          !shared_->named_faults.contains(known.stem) && result_.failures.empty())
        result_.failures.push_back(
            {.check = "inconclusive",
             .what = "The fault '" + known.stem +
                     "' cannot fire, because no run has passed a point with this name."});
    }
    if (result_.failures.empty() && result_.unreached.size() == chosen.size() &&
        !std::ranges::all_of(chosen, &Fault::is_drawn))
      result_.failures.push_back(
          {.check = "inconclusive",
           .what = "None of the faults has fired, so the run has tested none of them."});
  }

  Failure failure_of(std::string check, std::string what, const search::Trial& trial,
                     std::uint64_t number) const {
    Failure failure{std::move(check), std::move(what), faults_text(trial), number, 1};
    std::ranges::transform(trial.faults, std::back_inserter(failure.injected), published);
    failure.repeat = repeat_code(trial, player_.input_code());
    return failure;
  }

  search::Played play_baseline_run() {
    search::Script script{{{}, settings_.seed}};
    script.counts_passes = script.lists_steps = script.wants_history = true;
    search::Played baseline_run = player_.play(script);
    take_run(script, baseline_run);
    return baseline_run;
  }

  void take_untried_work(const search::Played& baseline_run) {
    const UntriedWork work = untried_work(baseline_run);
    if (work.is_all) return result_.failures.push_back({.check = "inconclusive", .what = work.sentence});
    if (work.sentence.empty()) return;
    note(work.sentence);
    shared_->tally.print_once(work.sentence);
  }

  search::SearchState list_faults(search::Played& baseline_run) {
    search::SearchState state = search::list_function_faults(player_, settings_, baseline_run, passes());
    if (shared_->named_faults.size() > 100 * kMostNotes) shared_->named_faults.clear();
    remember_names(state.catalogue);
    return state;
  }

  void add_outage_stage(const search::Played& baseline_run, search::SearchState& state) {
    if (baseline_run.baseline == nullptr) return;
    search::plan_outage_stage(player_, settings_, *baseline_run.baseline, state);
    remember_names(state.catalogue);
  }

  void remember_names(const search::Catalogue& catalogue) {
    for (const search::Step& step : catalogue.steps) {
      if (step.fault.target.is_service || step.fault.is_deploy())
        shared_->named_faults.insert_or_assign(step.fault.stem, step.fault);
    }
  }

  // What the user does in gdb may change the run, so it is played only once.
  Result debug(const search::Script& script) {
    shared_->set_debugged(campaign_.gdb);
    std::vector<ProgramEvent> events;
    search::Played played = player_.play_and_watch(script, shared_->has_oracle, events);
    if (!shared_->has_debugged(events) && played.failure != "process.start")
      throw Error(ErrorCode::not_found, "The run has no instance '" + campaign_.gdb + "' for Campaign::gdb.");
    take_run(script, played);
    trials_.clear();
    return finish();
  }

  void warn(const std::string& message) {
    if (!campaign_.cluster.strict) {
      std::fprintf(stderr, "wavetank: warning: %s\n", wt::harness::printable(message).c_str());
    } else if (result_.failures.empty()) {
      throw Error(ErrorCode::invalid_argument, message);
    }
  }

  void note(const std::string& text) {
    if (result_.notes.size() < kMostNotes && std::ranges::count(result_.notes, text) == 0)
      result_.notes.push_back(text);
  }

  void add_finding(const search::Finding& finding, const search::Summary& summary, std::uint64_t number) {
    Failure& failure = result_.failures.emplace_back(
        failure_of(check_of(finding.example), finding.example.verdict.sentence, finding.trial, number));
    failure.times = std::max<std::size_t>(1, finding.faults.size());
    if (!finding.example.timeline.empty() || !finding.example.output.empty())
      failure.evidence = search::finding_evidence(finding, summary);
    trials_[result_.failures.size() - 1] = finding.trial;
  }

  void take_details(const search::Outcome& outcome, std::uint64_t number) {
    const json::value details = outcome.details;
    const auto add = [&](const std::string& check, const std::string& what) {
      const auto known = std::ranges::find(result_.failures, check, &Failure::check);
      if (known != result_.failures.end()) return static_cast<void>(++known->times);
      const search::Trial trial{faults::faults_from_json(search::member(details, "faults")), outcome.seed};
      result_.failures.push_back(failure_of(check, what, trial, number));
    };
    shared_->tally.count_omissions(outcome.details);
    covered_.count(outcome.details);
    if (outcome.details.contains("repeatable")) add("repeatable", search::text_at(details, "repeatable"));
    for (const std::string& text : search::texts_at(details, "notes")) {
      note(text);
      if (text.starts_with(kLeftThreadsNote)) shared_->tally.print_once(text);
    }
    for (const std::string& text : search::texts_at(details, "warnings")) {
      note(text);
      if (campaign_.cluster.strict) return add("strict", text);
      std::set<std::string>& printed = shared_->printed_process_warnings;
      if (printed.size() < kMostNotes && printed.insert(text).second) warn(text);
    }
    if (outcome.verdict.known_defect.empty()) return;
    has_known_defect_ = true;
    const std::string& defect = outcome.verdict.known_defect;
    const std::string text = absl::StrCat("A run met a known defect: ", defect, ". ",
                                          wt::harness::diagnosis::client_defect::remedy_of(defect));
    note(text);
    shared_->tally.print_once(text);
  }

  void fail_unless_passed(const search::Summary& summary) {
    if (search::conclusion_of(summary) == search::Conclusion::passed) return;
    const std::string what = summary.doubts.empty() ? search::last_line(summary) +
                                                          search::remarks_text({.outcomes = summary.outcomes})
                                                    : absl::StrJoin(summary.doubts, "\n  ");
    result_.failures.push_back({.check = "inconclusive", .what = what});
  }

  // This is for a run outside the search.
  void take_run(const search::Script& script, search::Played& played) {
    search::Outcome outcome =
        campaign_.gdb.empty() ? runner_.assess_patiently(script, played) : runner_.assess(script, played);
    outcome.seed = script.trial.seed;
    ++result_.runs;
    const bool fails = wt::harness::oracle::is_failure(outcome.verdict.kind);
    if (fails) add_finding({.example = outcome, .confirmed = true, .trial = script.trial}, {}, 0);
    search::name_after(script.trial, outcome);
    if (wt::harness::oracle::is_doubt(outcome.verdict.kind)) fail_unless_passed({.outcomes = {outcome}});
    take_details(outcome, 0);
    if (outcome.verdict.kind == search::VerdictKind::not_judged && outcome.verdict.known_defect.empty())
      note("A run was not judged. " + outcome.verdict.sentence);
    if (played.baseline == nullptr || script.counts_passes) return;
    const search::Summary& summary = played.baseline->state.summary;
    for (const std::string& text : summary.limits) note(text);
    for (const std::string& text : summary.doubts) note(text);
  }

  void take_summary(search::Summary& summary, bool has_processes) {
    result_.runs += summary.outcomes.size();
    for (const search::Finding& finding : summary.findings) add_finding(finding, summary, finding.number + 1);
    for (const search::Outcome& outcome : summary.outcomes) take_details(outcome, outcome.number + 1);
    if (summary.findings.empty()) fail_unless_passed(summary);
    const std::int64_t left = summary.planned - std::ssize(summary.outcomes);
    if (left > 0 && !summary.outcomes.empty() && summary.outcomes.back().ends_search)
      note(absl::StrCat("The campaign has left out ", left,
                        " of its runs, because Catch2 would print a failed assertion in each."));
    for (const std::string& limit : std::exchange(summary.limits, {})) note(limit);
    for (const std::string& untried : has_processes ? std::vector<std::string>() : summary.unseen)
      note(untried);
    if (!has_processes || campaign_.only) return;
    // A failed assertion fails its campaign even if it does not recur.
    for (search::Finding& finding : summary.findings) finding.confirmed = true;
    result_.summary = search::introduction_text(summary) +
                      (summary.findings.empty() ? search::remarks_text(summary) : "") +
                      search::classes_text(summary) + search::last_line(summary);
  }

  // The run is played again for its recording, and in a job's copy of this process for its assertion too.
  void explain(Failure& failure, const search::Trial& trial) {
    const auto assertion = player_.assertions().find(failure.check);
    if (assertion != player_.assertions().end() && assertion->second.is_printed) {
      failure.timeline = player_.printed().timeline;
      failure.recording = player_.printed().recording;
      return;
    }
    const search::Script script{trial};
    if (settings_.jobs > 1) {
      std::vector<ProgramEvent> events;
      if (player_.play_and_watch(script, true, events).ends_search) return explain(failure, trial);
    }
    if (!campaign_.explain) return;
    (void)player_.play_once(script, true, [&](RunImpl& run, search::Played& played) {
      if (check_of(runner_.assess(script, played)) == failure.check)
        return explain_run(run, campaign_.recording_folder, player_.usual_recording(), failure);
      failure.timeline =
          "There is no timeline, because the run did not fail in the same way when it was played again. The "
          "program keeps state between runs, or uses a clock or random numbers of its own.\n";
    });
  }

  Result finish() {
    for (const auto& [index, trial] : std::exchange(trials_, {})) explain(result_.failures[index], trial);
    for (const Failure& failure : result_.failures) {
      const auto found = player_.assertions().find(failure.check);
      if (found != player_.assertions().end()) {
        leave_to_framework(found->second, failure);
      } else if (detail::framework_hooks().prints_assertions) {
        // Catch2 wraps the report's lines, so its listener prints the commands again.
        leave_to_framework({}, failure);
        mark_asserted(failure, &detail::AssertedFailure::is_checked);
      }
    }
    job_assertions_.count();
    result_.coverage = covered_.coverage();
    if (result_.failures.empty() && has_known_defect_) restore_uncounted_assertion(uncounted_);
    return std::move(result_);
  }

  const Campaign& campaign_;
  const Program& program_;
  const std::shared_ptr<SharedProcesses> shared_;
  search::Settings settings_;
  CampaignPlayer player_;
  search::VirtualRunner runner_{player_, settings_, nullptr};
  const std::optional<detail::Assertion> uncounted_ = save_uncounted_assertion();
  JobAssertions job_assertions_;
  bool has_known_defect_ = false;
  std::map<std::size_t, search::Trial> trials_;  // These are by the failure that still lacks its timeline.
  calls::CoverageCounter covered_;
  Result result_;
};

void set_effects(const std::optional<std::string>& effects) {
  detail::RunPort::current()->run_impl().set_check(effects ? std::optional(search::CheckOutput{0, *effects})
                                                           : std::nullopt);
}

}  // namespace

Result Campaign::run(const Program& program) const {
  return CampaignCall(*this, program).run();
}

std::vector<Fault> Campaign::faults(const Program& program) const {
  return CampaignCall(*this, program).candidates();
}

Result Campaign::run_described(const Program& program, const std::vector<Fault>& chosen,
                               const std::string& input_code) const {
  return CampaignCall(*this, program, input_code).run_with(chosen);
}

std::function<void(Run&)> with_oracle(const Campaign& campaign,
                                      const std::function<std::string(Run&)>& program) {
  const std::shared_ptr<SharedProcesses> shared = SharedProcesses::borrow(campaign);
  shared->has_oracle = true;
  const search::Settings settings = settings_of(campaign);
  const auto observed = [&program](Run& run) {
    const std::string effects = program(run);
    set_effects(effects.empty() ? std::nullopt : std::optional(effects));
  };
  FunctionPlayer player(campaign, observed, *shared, settings);
  auto measured = search::measure_baseline(player, settings);
  if (const auto* const error = std::get_if<search::SearchError>(&measured))
    throw Error(ErrorCode::invalid_argument, error->message);
  return [program, baseline = std::get<0>(std::move(measured))](Run& run) {
    detail::RunPort::current()->run_impl().use_baseline(baseline);
    const std::string effects = program(run);
    set_effects(baseline->check ? std::optional(effects) : std::nullopt);
  };
}

std::string to_string(const Failure& failure) {
  mark_asserted(failure, &detail::AssertedFailure::is_shown);
  return failure_text(failure);
}

std::string failure_text(const Failure& failure) {
  std::string text = wt::harness::printable(failure.check);
  if (failure.times > 0)
    absl::StrAppend(&text, " in ", failure.times, " of them, first in run ", failure.run, " (",
                    wt::harness::printable(failure.faults), ")");
  text += "\n";
  if (!failure.what.empty()) absl::StrAppend(&text, "  ", wt::harness::printable_lines(failure.what), "\n");
  text += failure.evidence.empty() ? failure.timeline : failure.evidence;
  if (!failure.repeat.empty()) absl::StrAppend(&text, "To repeat it: ", failure.repeat, "\n");
  if (!failure.recording.empty()) text += wt::harness::recording_commands(failure.recording);
  return text;
}

std::string Result::report() const {
  std::string text = absl::StrCat(wt::harness::counted(static_cast<std::int64_t>(runs), "run"), ", ",
                                  wt::harness::counted(std::ssize(failures), "kind"), " of failure\n");
  for (const Failure& failure : failures) text += to_string(failure);
  for (const Fault& fault : unreached)
    text += "The run did not reach this fault: " + wt::harness::printable(fault.name()) + "\n";
  for (const std::string& note : notes) text += "Note: " + wt::harness::printable(note) + "\n";
  return text + summary + (failures.empty() ? calls::coverage_text(coverage) : "");
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
