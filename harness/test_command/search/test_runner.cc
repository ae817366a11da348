#include "harness/test_command/search/test_runner.h"

#include <absl/strings/str_cat.h>

#include "harness/process/supervisor/problem.h"
#include "harness/search/run_folder.h"
#include "harness/test_command/frameworks/shared_steps.h"
#include "harness/test_command/search/endings.h"
#include "harness/test_command/search/test_verdict.h"
#include "harness/test_command/test_terminal.h"
#include "sim/formats/text/utf8.h"
#include "sim/kernel/hash.h"
#include "sim/kernel/random.h"

namespace wt::harness::launch {

using namespace traffic;
using faults::Fault;
using oracle::VerdictKind;

namespace {

// The runner knows of failures that it charges to no test, so its exit code must be the usual one.
void heed_exit_codes(const ExitCodes& usual, AloneRun& run) {
  if (run.has_failed_companion || run.ending.how != How::passed || run.exit_codes == usual) return;
  const auto code = run.exit_codes.runner != usual.runner ? &ExitCodes::runner : &ExitCodes::command;
  run.ending = {.how = How::assertion,
                .text = absl::StrCat("The runner has no failed test, but the exit code is ",
                                     run.exit_codes.*code, " instead of ", usual.*code, ".")};
}

// A rule counts requests from the line at which it is added.
std::string paste_advice(const SuiteTest& test, const TestPart& part, bool counts_set_up) {
  if (counts_set_up && !part.is_marked)
    return "The rule counts requests that precede the test's own code, so only the Repeat line can hold this "
           "fault.";
  std::string advice = "Where the cluster has just started, before its first client connects.";
  if (part.window > 0)
    advice =
        "After the reset() that begins this part, or at the first line of the test if a fixture calls that.";
  if (test.reported != nullptr && test.reported->began_ns != 0 && part.window == 0)
    advice = "At the first line of the test, or where that has started its cluster.";
  if (part.is_marked) advice = "In place of any_faults(), or after a reset() that follows that.";
  if (test.program == nullptr || !has_word(test.simulation->start.command, "serve")) return advice;
  const std::string attach = test.program->framework->traits.attach;
  return advice + (attach.empty() ? " The cluster is that of 'wavetank serve', so POST the rule of --json to "
                                    "$WAVETANK_CONTROL/v1/rules."
                                  : " Get the cluster with: " + attach);
}

}  // namespace

void TestRunner::add(const SuiteTest& test, TestFaults faults, search::Catalogue& catalogue) {
  for (TestPart& part : faults.parts) {
    for (const Fault& fault : part.faults) {
      catalogue.listed.push_back(fault);
      catalogue.tests[fault.stem] = test.name;
      // A step lets --only name any pass.
      if (targets_by_stem_.emplace(fault.stem, targets_.size()).second && !settings_.only.empty())
        catalogue.steps.push_back({fault});
    }
    targets_.push_back({&test, std::move(part)});
  }
}

AloneRun TestRunner::run_with(const Target& target, const std::vector<Fault>& faults, std::uint64_t seed,
                              Trunk* trunk, const std::string& debugger, bool times_exceptions) const {
  RunPlan plan;
  plan.choice.times_exceptions = target.part.is_marked || times_exceptions;
  plan.clusters =
      json::serialize(json::object{{"cluster", target.part.cluster}, {"window", target.part.window}});
  plan.faults = json::serialize(faults::to_json(faults));
  // A client may wait for its longest timeout after each fault.
  plan.limit_ns =
      2 * target.part.duration_ns +
      from_ms(faults::kOutage_ms + faults::kWriteOutage_ms * std::max<std::int64_t>(1, std::ssize(faults)));
  AloneRun run = suite_.run_alone(*target.test, seed, plan, trunk, debugger);
  heed_exit_codes(target.part.exit_codes, run);
  // A runner lets a test pass beside its skipped subtests.
  if (run.ending.how == How::passed && run.ending.counts().skipped > target.part.skipped_subtests)
    run.ending = {.how = How::skipped, .text = "More of its subtests skip than without faults."};
  return run;
}

std::string TestRunner::record_without_faults(const search::Trial& trial) const {
  if (trial.faults.empty() || settings_.is_interrupted()) return "";
  const Target& target = targets_[targets_by_stem_.at(trial.faults.front().stem)];
  const AloneRun run = run_with(target, {}, run_.seed);
  return run.ending.how == How::passed ? ClusterRun(run.files, target.part.cluster).recording : "";
}

void TestRunner::debug(const search::Trial& trial) const {
  settings_.tell("Debugging '" + trial.name() + "'.\n", false);
  run_with(targets_[targets_by_stem_.at(trial.faults.front().stem)], trial.faults, run_.seed, nullptr,
           settings_.debugger);
}

// The jobs share what these runs have shown, so each test pays for them once.
std::optional<std::uint64_t> TestRunner::seed_that_fails_alike(const Target& target,
                                                               const std::string& cause) const {
  constexpr std::uint64_t kOtherSeeds = 4;
  if (target.part.is_marked) return std::nullopt;
  for (std::uint64_t further = 1; further <= kOtherSeeds && ending_signal() == 0; ++further) {
    const std::string file =
        run_.folder / absl::StrCat("ending-", target.test - suite_.tests().data(), "-", further);
    std::string ending = read_file(file);
    if (ending.empty()) {
      ending = ending_cause(*target.test, run_with(target, {}, run_.seed + further).ending);
      write_file(file, ending);
    }
    if (ending == cause) return run_.seed + further;
  }
  return std::nullopt;
}

search::Outcome TestRunner::outcome_of(const search::Job& job) {
  const std::vector<Fault>& faults = job.trial.faults;
  const std::size_t index = targets_by_stem_.at(faults.front().stem);
  const Target& target = targets_[index];
  const SuiteTest& test = *target.test;
  if (std::ranges::any_of(faults, [&](const Fault& one) { return targets_by_stem_.at(one.stem) != index; }))
    return {.verdict = {.kind = VerdictKind::unexplained,
                        .sentence = job.trial.name(),
                        .cause = "the faults belonged to different tests or parts"}};
  if (!job.is_thorough && std::exchange(target_of_trunk_, index) != index) trunk_.end();
  AloneRun run = run_with(target, faults, run_.seed, job.is_thorough ? nullptr : &trunk_);
  ClusterRun cluster(run.files, target.part.cluster);
  // The test may have read only in its teardown. Timing exceptions is slow, so only this run pays for it.
  if (run.ending.how == How::exception && !target.part.is_marked && cluster.has_read_result(run.ending)) {
    run = run_with(target, faults, run_.seed, nullptr, "", /*times_exceptions=*/true);
    cluster = ClusterRun(run.files, target.part.cluster);
  }
  search::Trial fired;
  for (const auto& fault : cluster.fired) fired.faults.push_back(faults.at(fault.first));
  search::Outcome outcome{.verdict = judge_test(test, target.part, fired, run, cluster),
                          .details = {{"fired", fired.faults.size()}},
                          .place = place_of(run.ending)};
  oracle::Verdict& verdict = outcome.verdict;
  if (!oracle::is_failure(verdict.kind)) {
    constexpr DurationNs kShortestWait_ns = 100 * kMillisecond_ns;
    outcome.reads_after_refusal =
        fired.has({faults::Kind::refused}) && run.ending.has_failed() &&
        cluster.reads_after_refusal(run.ending, run.duration_ns > target.part.duration_ns + kShortestWait_ns);
    return outcome;
  }

  outcome.output = telling_output(run);
  outcome.language = test.program == nullptr ? "http" : test.program->framework->traits.language;
  // The fault may have ended the run before the test's own code.
  const bool has_never_begun = run.began_ns == 0 && test.reported != nullptr && test.reported->began_ns != 0;
  outcome.paste = paste_advice(test, target.part, has_never_begun || cluster.first_count_ns < run.began_ns);
  for (const Fault& fault : faults) outcome.rules.emplace_back(faults::rule_of(fault));
  if (fired.has({faults::Kind::crash_broker}))
    outcome.steps = "The search restarts the broker after a second.";
  outcome.recording = run_.folder / absl::StrCat(job.run, ".wtj");
  if (::rename(cluster.recording.c_str(), outcome.recording.c_str()) != 0) outcome.recording.clear();
  if (const std::optional<std::uint64_t> seed = seed_that_fails_alike(target, verdict.cause)) {
    verdict.kind = VerdictKind::unexplained;
    verdict.cause = absl::StrCat("a flaky test failed as it does without faults under seed ", *seed);
  } else if (test.program == nullptr) {
    verdict.cause += " under " + (faults.size() == 1 ? faults.front().stem : "several faults");
  }
  return outcome;
}

search::Outcome TestRunner::perform(const search::Job& job) {
  // A job that died of its SIGTERM would leave its run to outlive the search.
  catch_ending_signals(!settings_.debugger.empty());
  search::Outcome outcome;
  try {
    outcome = outcome_of(job);
  } catch (const process::Problem& problem) {
    outcome.verdict = {VerdictKind::internal_error, "", "The run " + problem.what};
  }
  suite_.remove_files();
  if (ending_signal() != 0) return {.verdict = {VerdictKind::not_judged}, .test = search::TestEnd::given_up};
  return outcome;
}

// A list would mostly end at its first fatal fault, so it has only faults that the test has survived alone.
std::vector<search::Trial> TestRunner::draw_trials(const std::vector<search::Outcome>& so_far) {
  constexpr std::size_t kMaxLists = 200'000;
  std::vector<search::Trial> trials;
  if (!settings_.only.empty() || (++rounds_ > 1 && settings_.time_ns == 0) || drawn_.size() > kMaxLists)
    return trials;
  std::set<std::string> survived;
  for (const search::Outcome& outcome : so_far) {
    if (outcome.is_required && outcome.verdict.kind == VerdictKind::passed) survived.insert(outcome.fault);
  }
  for (const Target& target : targets_) {
    const bool is_marked = target.part.is_marked;
    std::vector<Fault> pool = target.part.faults;
    std::erase_if(pool, [&](const Fault& one) {
      return !survived.contains(one.name()) || !(is_marked || kMildFaults.has(one.kind));
    });
    RandomStream random(fold64(fold64(hash_text(target.part.faults.front().stem), run_.seed), rounds_));
    // Only a test with any_faults() must survive every fault, so it gets more lists than an unchanged one.
    for (std::int64_t lists = is_marked ? 20 : 6; lists > 0 && !pool.empty(); lists -= settings_.shards) {
      search::Trial trial{.seed = run_.seed, .test = target.test->name};
      for (std::uint64_t length = 2 + random.below(is_marked ? 3 : 1); length > 0; --length) {
        const Fault& fault = pool[random.below(pool.size())];
        // No setting protects a client from several brokers that fail together.
        if (!faults::kBrokerFailures.has(fault.kind) || !trial.has(faults::kBrokerFailures))
          trial.faults.push_back(fault);
      }
      if (trial.faults.size() > 1 && drawn_.insert(trial.name()).second) trials.push_back(std::move(trial));
    }
  }
  return trials;
}

}  // namespace wt::harness::launch
