#include "harness/test_command/delays/explanation.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <unistd.h>

#include <deque>

#include "harness/core/text/text.h"
#include "harness/search/plan.h"
#include "harness/search/timeline_views.h"
#include "harness/test_command/delays/pause_draw.h"
#include "harness/test_command/delays/test_events.h"
#include "harness/test_command/search/endings.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {
namespace {

namespace fs = std::filesystem;
using faults::Fault;
using search::Trial;

constexpr std::int64_t kMaxRuns = 40;

// Delays that differ by no more tell the reader the same.
std::int64_t tolerance_ms(const Fault& pause) {
  return std::max<std::int64_t>(10, pause.delay_ms / 8);
}

bool have_same_subject(const Fault& one, const Fault& other) {
  return one.place.site == other.place.site && one.place.subject == other.place.subject;
}

class Explainer {
 public:
  Explainer(const Failure& failure, const WholeRun& calm, DurationNs limit_ns)
      : failure_(failure),
        calm_(calm),
        limit_ns_(limit_ns),
        test_(calm.test(failure.test)),
        run_(calm.run().sibling(failure.seed, absl::StrCat("explanation-", ::getpid()))) {}
  Explainer(const Explainer&) = delete;
  Explainer& operator=(const Explainer&) = delete;
  ~Explainer() {
    std::error_code ignored;
    fs::remove_all(run_.folder, ignored);
    calm_.suite().remove_files();
  }

  Explanation explain(const std::vector<Fault>& known);

 private:
  struct Tried {
    Trial trial;
    AloneRun run;
  };

  AloneRun perform(const Trial& trial) const;
  // Keeps the latest run that has failed, and the latest that has passed.
  bool fails(Trial trial);
  void reproduce();
  bool needs_pause_like(const Fault& known);
  void shrink();
  void prefer_own_pause();
  search::Outcome describe();
  std::string sentence() const;
  std::string pause_clause(const Fault& pause) const;

  const Failure& failure_;
  const WholeRun& calm_;
  const DurationNs limit_ns_;
  const SuiteTest test_;
  const TestRun run_;
  bool is_alone_ = false;
  bool is_cut_short_ = false;
  std::int64_t runs_ = 0;
  std::optional<Tried> failing_;
  std::optional<Tried> passing_;
};

AloneRun Explainer::perform(const Trial& trial) const {
  const RunPlan plan = calm_.plan_with(trial.faults, limit_ns_);
  if (is_alone_) return calm_.suite().run_alone(test_, trial.seed, plan);
  const TestRun run = run_.sibling(trial.seed, absl::StrCat("whole-", ::getpid()));
  fs::remove_all(run.folder);
  plan.save(run.folder);
  return WholeRun(run, run_apart(run)).leftovers(failure_.test);
}

bool Explainer::fails(Trial trial) {
  ++runs_;
  AloneRun run = perform(trial);
  // A failure at another place has another reason, so it is neither this failure nor a pass.
  const bool has_failed = run.ending.has_failed() && place_of(run.ending) == failure_.place;
  if (ending_signal() != 0 || (!has_failed && run.ending.how != How::passed)) return false;
  const fs::path kept = run_.folder / (has_failed ? "failing" : "passing");
  fs::create_directories(run_.folder);
  fs::remove_all(kept);
  if (!run.files.empty()) fs::rename(std::exchange(run.files, kept), kept);
  // A pause that has not fired has changed nothing. The whole command may have had it in another simulation.
  std::erase_if(trial.faults, [&](const Fault& pause) {
    return has_failed && test_.program != nullptr &&
           std::ranges::count(run.pauses.fired, pause.name(), &Fault::name) == 0;
  });
  (has_failed ? failing_ : passing_) = Tried{std::move(trial), std::move(run)};
  return has_failed;
}

// A run of the test alone is much shorter, but it can stand for the suite only if it passes without pauses.
void Explainer::reproduce() {
  const Trial none{.seed = failure_.seed};
  Trial all{.faults = failure_.pauses, .seed = failure_.seed};
  Trial own = all;
  std::erase_if(own.faults,
                [this](const Fault& pause) { return !is_section_of(pause.place.section, test_); });
  is_alone_ = test_.program != nullptr && !own.faults.empty();
  if (is_alone_ && !fails(none) && passing_ && fails(own)) return;
  is_alone_ = false;
  failing_ = passing_ = std::nullopt;
  if (fails(none) || all.faults.empty()) return;
  if (own.faults.empty() || own.faults.size() == all.faults.size() || !fails(own)) fails(all);
}

// A few runs show whether the test begins to fail where another does.
bool Explainer::needs_pause_like(const Fault& known) {
  const std::vector<Fault>& pauses = failing_->trial.faults;
  const auto own = std::ranges::find_if(pauses, [&](const Fault& one) {
    return have_same_subject(one, known) && is_section_of(one.place.section, test_);
  });
  if (own == pauses.end()) return false;
  Trial trial{.faults = {*own}, .seed = calm_.run().seed};
  const auto fails_at = [&](std::int64_t delay_ms) {
    trial.faults.front().delay_ms = delay_ms;
    return fails(delay_ms > 0 ? trial : Trial{.seed = trial.seed});
  };
  const std::int64_t tolerance = tolerance_ms(known);
  if (!fails_at(known.delay_ms) && !fails_at(known.delay_ms + tolerance)) return false;
  passing_.reset();
  return !fails_at(known.delay_ms - tolerance) && passing_;
}

// A lag of the brokers outlasts its test, and must then be long enough to reach this one. Of several pauses,
// one may only delay the report of the test's start, so that another counts for the test before. The same
// pause in this test shows how little it needs.
void Explainer::prefer_own_pause() {
  if (test_.reported == nullptr) return;
  const Trial found = failing_->trial;
  const std::vector<process::PauseLog::Site>& sites = test_.simulation->pauses.sites;
  for (const Fault& foreign : found.faults) {
    if (is_section_of(foreign.place.section, test_) ||
        (found.faults.size() == 1 && !outlasts_its_test(foreign)))
      continue;
    const auto site = std::ranges::find_if(sites, [&](const process::PauseLog::Site& one) {
      return have_same_subject(one.last_pass, foreign) && is_own_section(one.last_pass.place.section, test_);
    });
    if (site == sites.end()) continue;
    Trial own{.faults = {site->last_pass.at(1)}, .seed = found.seed};
    own.faults.front().delay_ms = foreign.delay_ms;
    // A pass must not replace the one at which the bisection has ended.
    if (perform(own).ending.has_failed() && fails(own)) return shrink();
  }
}

void Explainer::shrink() {
  // The short delays of a busy seed change with each pause, and would blur the bisection.
  runs_ = 0;
  Trial idle = failing_->trial;
  idle.seed = calm_.run().seed;
  if (idle.seed != failure_.seed && fails(idle) && failing_->trial.faults.empty()) return;
  if (passing_ && passing_->trial.seed != failing_->trial.seed) passing_.reset();
  std::deque<Trial> simpler;
  for (bool has_shrunk = true; ending_signal() == 0; simpler.pop_front()) {
    if (has_shrunk) {
      const std::vector<Trial> trials = search::simpler_trials(failing_->trial);
      simpler.assign(trials.begin(), trials.end());
    }
    is_cut_short_ = runs_ >= kMaxRuns && !simpler.empty();
    if (simpler.empty() || is_cut_short_) return;
    has_shrunk = fails(simpler.front());
  }
}

std::string Explainer::pause_clause(const Fault& pause) const {
  const std::string& section = pause.place.section;
  const bool is_plain = is_own_section(section, test_) ||
                        (test_.reported == nullptr && failing_->run.pauses.sections.size() < 2);
  return faults::pause_in_words(pause) + (is_plain ? "" : " (in " + section + ")");
}

std::string Explainer::sentence() const {
  constexpr std::size_t kMaxNamed = 4;
  const std::vector<Fault>& pauses = failing_->trial.faults;
  if (pauses.empty()) {
    return test_.subject() + " fails without any pause" +
           (failing_->trial.seed == calm_.run().seed
                ? ", on an idle machine."
                : absl::StrCat(". The order of threads, the short delays or the random choices of seed ",
                               failing_->trial.seed, " are enough."));
  }
  std::vector<std::string> clauses;
  for (std::size_t index = 0; index < std::min(pauses.size(), kMaxNamed); ++index)
    clauses.push_back(pause_clause(pauses[index]));
  if (pauses.size() > kMaxNamed)
    clauses.push_back(absl::StrCat(pauses.size() - kMaxNamed, " more pauses happen"));
  std::string text = test_.subject() + " fails if " + absl::StrJoin(clauses, " and ");
  if (passing_ && passing_->trial.faults.size() == pauses.size()) {
    std::vector<std::int64_t> delays_ms;
    for (const Fault& pause : passing_->trial.faults) delays_ms.push_back(pause.delay_ms);
    if (std::ranges::equal(passing_->trial.faults, pauses, {}, &Fault::name, &Fault::name))
      absl::StrAppend(&text, ", and passes at ", absl::StrJoin(delays_ms, " and "), " ms");
  }
  return text + (is_cut_short_ ? absl::StrCat(". Shrinking has stopped after ", kMaxRuns, " runs.") : ".");
}

Explanation Explainer::explain(const std::vector<Fault>& known) {
  const TestEnding when_calm = calm_.ending_of(failure_.test);
  if (when_calm.has_failed() && place_of(when_calm) == failure_.place) {
    failing_ = Tried{{.seed = calm_.run().seed}, calm_.leftovers(failure_.test)};
  } else {
    reproduce();
    const auto has_pauses = [this] { return failing_ && !failing_->trial.faults.empty(); };
    const bool is_known =
        std::ranges::any_of(known, [&](const Fault& one) { return has_pauses() && needs_pause_like(one); });
    if (!is_known && has_pauses()) {
      shrink();
      prefer_own_pause();
    }
    // The events of a test alone cannot be compared with those that it has in its suite.
    if (failing_ && is_alone_ && !passing_ && runs_ < kMaxRuns) fails({.seed = failing_->trial.seed});
  }
  Explanation explanation{describe()};
  if (!failing_) return explanation;
  const std::vector<Fault>& pauses = failing_->trial.faults;
  explanation.delay_ms = 0;
  for (const Fault& pause : pauses) *explanation.delay_ms += pause.delay_ms;
  if (pauses.size() == 1 && is_section_of(pauses.front().place.section, test_))
    explanation.own_pause = pauses;
  return explanation;
}

search::Outcome Explainer::describe() {
  search::Outcome outcome{.seed = failure_.seed,
                          .verdict = {.kind = oracle::VerdictKind::test_fails, .test = failure_.test}};
  if (!failing_) {
    outcome.verdict.sentence =
        absl::StrCat(test_.subject(), " has failed under seed ", failure_.seed,
                     ", but not again, so it depends on something outside the simulation.");
    return outcome;
  }
  const AloneRun& failed = failing_->run;
  if (failed.ending.how == How::hang) outcome.verdict.kind = oracle::VerdictKind::stuck;
  outcome.verdict.sentence = printable(sentence());
  outcome.timeline =
      search::wrapped_lines(ending_sentence(test_, failed.ending), search::kReportColumns - 4, SIZE_MAX);
  const TestEvents events = TestEvents::of(test_, failed);
  if (!passing_ && calm_.ending_of(failure_.test).how == How::passed)
    passing_ = Tried{{}, calm_.leftovers(failure_.test)};
  const TestEvents usual = passing_ ? TestEvents::of(test_, passing_->run) : TestEvents();
  if (passing_) std::ranges::copy(first_differences(events, usual), back_inserter(outcome.timeline));
  outcome.recording = events.recording;
  add_diagnosis(outcome, [&usual] { return usual.recording; });
  // The notes of a whole suite may be those of other tests.
  if (is_alone_ || test_.program == nullptr) outcome.differences = failed.notes;
  outcome.output = telling_output(failed);
  return outcome;
}

}  // namespace

bool are_alike(const Fault& one, const Fault& other) {
  return have_same_subject(one, other) && std::abs(one.delay_ms - other.delay_ms) <= tolerance_ms(one);
}

cluster::json::value Explanation::to_json() const {
  cluster::json::object result = search::outcome_to_json(outcome);
  if (delay_ms) result["delay_ms"] = *delay_ms;
  result["own_pause"] = faults::to_json(own_pause);
  return result;
}

Explanation Explanation::from_json(const cluster::json::value& value) {
  using json_access::member;
  return {search::outcome_from_json(value), json_access::optional_number(member(value, "delay_ms")),
          faults::faults_from_json(member(value, "own_pause"))};
}

Explanation explain(const Failure& failure, const WholeRun& calm, DurationNs limit_ns,
                    const std::vector<Fault>& known) {
  return Explainer(failure, calm, limit_ns).explain(known);
}

}  // namespace wt::harness::launch
