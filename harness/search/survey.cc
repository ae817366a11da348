#include "harness/search/survey.h"

#include <algorithm>
#include <set>

#include "harness/check/oracle/oracle.h"
#include "harness/search/input_topics.h"
#include "harness/search/paths.h"
#include "harness/search/sites.h"
#include "harness/search/virtual_runner.h"

namespace wt::harness::search {
namespace {

// After the last commit, a successor finds no work. It can still go wrong on its way to its first read.
void count_starts_as_work(History& history) {
  std::set<int> readers;
  for (const ClientRequest& request : history.requests) {
    if (request.reads() && readers.insert(request.pid).second)
      history.work_end_ns = std::max(history.work_end_ns, request.time_ns);
  }
}

}  // namespace

Script survey_script(Trial trial, const Settings& settings, const VirtualBaseline& baseline,
                     std::size_t run) {
  trial.seed = settings.seed;
  Script script = script_of(std::move(trial), settings, baseline.real_ns);
  baseline.apply_to(script);
  script.wants_history = script.is_repeat = true;
  script.lists_steps = script.trial.faults.empty();
  script.tests_recovery = false;
  script.run = run;
  return script;
}

std::optional<Survey> play_survey(Player& player, const Script& script, const Settings& settings) {
  const Baseline& baseline = *script.baseline;
  Played played = player.play(script);
  if (!played.history || !played.failure.empty()) return std::nullopt;
  oracle::generalize_topics(baseline, *played.history);
  if (script.trial.has(faults::kKills)) count_starts_as_work(*played.history);
  Catalogue catalogue = requests_of_run(*played.history, baseline, settings);
  const oracle::TestResult test{.failed = played.test && played.test->failed()};
  Survey survey{{*std::move(played.history), test, played.check}, std::move(catalogue)};
  if (!script.lists_steps) return survey;
  survey.has_usual_result = oracle::judge(baseline, survey.run, {}).verdict.kind == VerdictKind::passed;
  std::ranges::move(played.steps, back_inserter(survey.catalogue.steps));
  follow_paths(timeline_of_run(survey.run.history, baseline.roles), count_inputs(baseline), survey.catalogue);
  return survey;
}

}  // namespace wt::harness::search
