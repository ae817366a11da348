#include "harness/test_command/delays/delay_sweep.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "harness/core/timeline/text.h"
#include "harness/host/system/worker_pool.h"
#include "harness/process/supervisor/problem.h"
#include "harness/search/summary.h"
#include "harness/test_command/delays/explanation.h"
#include "harness/test_command/delays/pause_draw.h"
#include "harness/test_command/repeat_line.h"
#include "harness/test_command/seed_sweep.h"
#include "harness/test_command/test_session.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {
namespace {

constexpr std::int64_t kUnexplained = INT64_MAX;

// The failures of one test at one place.
struct Race {
  Failure mildest;
  std::int64_t longest_ms = INT64_MAX;  // of the test's own pauses in that failure
  std::int64_t failures = 0;
  std::optional<search::Outcome> explanation{};

  std::int64_t delay_ms() const {
    return explanation ? json_access::number_at(explanation->details, "delay_ms", kUnexplained)
                       : kUnexplained;
  }
};

struct FlakyTest {
  std::map<std::string, Race> races;  // by place
  std::int64_t failures = 0;

  std::int64_t delay_ms() const {
    std::int64_t smallest_ms = kUnexplained;
    for (const auto& [place, race] : races) smallest_ms = std::min(smallest_ms, race.delay_ms());
    return smallest_ms;
  }
};

// Each test has its most frequent race explained before any has a second one.
std::vector<Race*> races_to_explain(std::map<std::string, FlakyTest>& tests) {
  constexpr std::size_t kMaxExplained = 20;
  constexpr std::size_t kMaxOfOneTest = 4;
  std::array<std::vector<Race*>, kMaxOfOneTest> by_rank;
  for (auto& [name, flaky] : tests) {
    std::vector<Race*> own;
    own.reserve(flaky.races.size());
    for (auto& [place, race] : flaky.races) own.push_back(&race);
    std::ranges::stable_sort(own, std::greater(), &Race::failures);
    for (std::size_t rank = 0; rank < std::min(own.size(), kMaxOfOneTest); ++rank)
      by_rank.at(rank).push_back(own[rank]);
  }
  std::vector<Race*> races;
  for (std::vector<Race*>& equals : by_rank) {
    std::ranges::stable_sort(equals, std::greater(), &Race::failures);
    races.insert(races.end(), equals.begin(), equals.end());
  }
  races.resize(std::min(races.size(), kMaxExplained));
  return races;
}

// Its seed is the same for all sweeps, so that a seed has the same pauses alone and among others.
WholeRun run_calmly(const TestRun& run) {
  TestRun calm = run.sibling(1, "calm");
  calm.debugger.clear();
  RunPlan plan = plan_with_pauses({}, kNever_ns);
  plan.learns = true;
  plan.save(calm.folder);
  return {calm, run_apart(calm)};
}

class DelaySweep {
 public:
  explicit DelaySweep(const TestRun& run);

  int run_one();
  int run_many(std::uint64_t count, std::size_t jobs);
  // Explains the failures, and ends with their table.
  void report(std::size_t jobs);
  const TestRun& first_failed() const { return first_failed_; }

 private:
  void prepare(const TestRun& seed) const;
  bool take(const TestRun& seed, int code);
  void count_endings(const WholeRun& whole);
  void warn_of_gaps(const WholeRun& whole);
  // Returns the exit code.
  int conclude();
  void explain_all(const std::vector<Race*>& races, std::size_t jobs) const;
  void print_table() const;
  bool has_never_passed(const std::string& test) const;

  const TestRun run_;
  const WholeRun calm_ = run_calmly(run_);
  PauseDraw draw_;
  DurationNs limit_ns_ = 0;
  SweepTally tally_;
  TestRun first_failed_ = run_;
  int code_ = 0;
  bool has_table_ = false;
  bool has_named_gap_ = false;
  std::int64_t seeds_ = 0;
  std::int64_t failed_seeds_ = 0;
  std::int64_t pauses_ = 0;
  std::map<std::string, std::int64_t> ended_;  // The seeds in which each test has passed or failed.
  std::map<std::string, FlakyTest> flaky_;
};

// A client may wait for its longest timeout after a pause.
DelaySweep::DelaySweep(const TestRun& run) : run_(run) {
  std::int64_t requests = 0;
  for (const Simulation& simulation : calm_.suite().simulations()) {
    draw_.add(simulation.pauses);
    limit_ns_ = std::max(limit_ns_, saturating_add(simulation.end.duration_ns, simulation.end.duration_ns));
    requests += simulation.end.requests;
  }
  limit_ns_ = saturating_add(limit_ns_, run.wait_limit_s * kSecond_ns);
  if (requests > 0 && !draw_.has_requests())
    tally_.warn_once(
        "The clusters are of an earlier release or linked statically, so requests get no pauses.");
}

void DelaySweep::prepare(const TestRun& seed) const {
  RunPlan plan = plan_with_pauses(draw_.pauses(seed.seed, seed.max_delay_ms), limit_ns_);
  plan.keeps_files = true;
  plan.save(seed.folder);
}

// The failure with the shortest pauses is likely to have the smallest explanation.
void DelaySweep::count_endings(const WholeRun& whole) {
  const std::vector<faults::Fault> fired = whole.fired();
  ++seeds_;
  pauses_ += std::ssize(fired);
  for (const auto& [name, ending] : whole.endings()) {
    if (ending.how >= How::passed) ++ended_[name];
    if (!ending.has_failed()) continue;
    const SuiteTest test = whole.test(name);
    std::int64_t longest_ms = 0;
    for (const faults::Fault& pause : fired) {
      if (is_section_of(pause.site.group, test)) longest_ms = std::max(longest_ms, pause.delay_ms);
    }
    FlakyTest& flaky = flaky_[name];
    if (++flaky.failures == 1 && !name.empty() && failed_seeds_ > 0)
      tell_user(absl::StrCat(name, " fails under seed ", whole.run().seed, "."));
    Race& race = flaky.races[place_of(ending)];
    ++race.failures;
    if (longest_ms >= race.longest_ms) continue;
    race.mildest = {name, place_of(ending), whole.run().seed, fired};
    race.longest_ms = longest_ms;
  }
}

void DelaySweep::warn_of_gaps(const WholeRun& whole) {
  for (const Simulation& simulation : whole.suite().simulations()) {
    for (const process::PauseLog::Section& section : simulation.pauses.sections) {
      if (!section.is_named || draw_.knows(section.name) || std::exchange(has_named_gap_, true)) continue;
      tally_.warn_once(
          "Tests such as " + printable(section.name) +
          " get no pauses, because the run without pauses had no test of that name. Give them names that "
          "no seed changes.");
    }
  }
}

// A failure of the run without pauses counts too, if no seed has shown it.
int DelaySweep::conclude() {
  if (ending_signal() != 0) return code_;
  if (pauses_ == 0) tally_.warn_once("No pause has happened, so the seeds had only their short delays.");
  const auto is_news = [this](const auto& one) {
    return one.second.has_failed() && !flaky_.contains(one.first);
  };
  if (std::ranges::none_of(calm_.endings(), is_news)) return code_;
  count_endings(calm_);
  ++failed_seeds_;
  if (code_ != 0) return code_;
  write_whole(STDOUT_FILENO, search::read_file(calm_.run().output_file()));
  tell_user("The command fails in its first run, which has seed 1 and no pauses.");
  return calm_.exit_code();
}

// Without the names of tests, another failure could not be told from the first.
bool DelaySweep::take(const TestRun& seed, int code) {
  if (ending_signal() != 0) {
    if (code_ == 0) report_failed_seed(first_failed_ = seed, seed.seed - run_.seed, tally_);
    return false;
  }
  const WholeRun whole(seed, code);
  count_endings(whole);
  warn_of_gaps(whole);
  const bool names_tests = whole.endings().size() > 1 || calm_.endings().size() > 1;
  if (code == 0) {
    TestCounts tests;
    for (const auto& [name, ending] : whole.endings()) {
      tests.passed += name.empty() ? 0 : ending.counts().passed;
      tests.skipped += ending.counts().skipped;
    }
    tests.failed = std::ranges::count_if(whole.suite().tests(), [](const SuiteTest& test) {
      return test.reported != nullptr && test.reported->ending.has_failed();
    });
    tally_.add_pass(RunFacts::sum_in(seed.folder), seed.output_file(),
                    names_tests || tests.failed > 0 ? std::optional(tests) : std::nullopt);
  } else if (++failed_seeds_ == 1) {
    code_ = code;
    report_failed_seed(first_failed_ = seed, seed.seed - run_.seed, tally_);
    repeat_failure(seed, code);
  } else {
    for (const std::string& warning : whole.suite().warnings()) tally_.warn_once(warning);
  }
  std::error_code ignored;
  std::filesystem::remove_all(seed.folder, ignored);
  return code == 0 || names_tests;
}

int DelaySweep::run_many(std::uint64_t count, std::size_t jobs) {
  has_table_ = true;
  try_seeds(run_, count, jobs,
            {std::bind_front(&DelaySweep::prepare, this), std::bind_front(&DelaySweep::take, this)});
  if (const int code = conclude(); code != 0 || ending_signal() != 0) return code;
  tally_.print_summary(
      absl::StrCat("They had ", counted(pauses_, "pause"), " of up to ", run_.max_delay_ms, " ms."));
  return 0;
}

int DelaySweep::run_one() {
  prepare(run_);
  code_ = run_once(run_);
  if (ending_signal() != 0) return code_;
  const WholeRun whole(run_, code_);
  count_endings(whole);
  warn_of_gaps(whole);
  return conclude();
}

void DelaySweep::explain_all(const std::vector<Race*>& races, std::size_t jobs) const {
  const auto work = [&](const WorkerPool::Value& index) -> WorkerPool::Value {
    try {
      const search::Outcome outcome =
          explain(races.at(index.to_number<std::size_t>())->mildest, calm_, limit_ns_);
      cluster::json::object result = search::outcome_to_json(outcome);
      result["details"] = outcome.details;
      return result;
    } catch (const process::Problem& problem) {
      tell_user("warning: A run for an explanation " + problem.what);
      return nullptr;
    }
  };
  WorkerPool pool(work, WorkerPool::Lifetime::one_request);
  for (std::size_t next = 0; ending_signal() == 0 && (next < races.size() || pool.busy() > 0);) {
    if (next < races.size() && pool.busy() < jobs) {
      const Failure& failure = races[next]->mildest;
      tell_user(absl::StrCat("Looking for the reason why ",
                             failure.test.empty() ? "the command" : failure.test, " fails",
                             failure.place.empty() ? "" : " at ", printable(failure.place), "."));
      if (!pool.start(next, next)) process::throw_system_problem("starting a process", errno);
      ++next;
    } else if (const std::optional<WorkerPool::Done> done = pool.wait(); done && done->result.is_object()) {
      races[done->id]->explanation.emplace(search::outcome_from_json(done->result)).details =
          done->result.at("details").as_object();
    }
  }
}

void DelaySweep::print_table() const {
  std::vector<const FlakyTest*> tests;
  tests.reserve(flaky_.size());
  for (const auto& [name, flaky] : flaky_) tests.push_back(&flaky);
  std::ranges::stable_sort(tests, std::greater(), &FlakyTest::failures);
  std::ranges::stable_sort(tests, {}, &FlakyTest::delay_ms);
  std::string text = absl::StrCat("\n", failed_seeds_, " of ", counted(seeds_, "seed"), " failed.\n\n");
  absl::StrAppendFormat(&text, "%14s  %16s  %s\n", "Smallest delay", "Failed in", "Test");
  for (const FlakyTest* flaky : tests) {
    const std::string& name = flaky->races.begin()->second.mildest.test;
    const std::int64_t delay_ms = flaky->delay_ms();
    absl::StrAppendFormat(
        &text, "%14s  %16s  %s\n",
        delay_ms == kUnexplained ? "unknown" : (delay_ms == 0 ? "none" : absl::StrCat(delay_ms, " ms")),
        absl::StrCat(flaky->failures, " of ", name.empty() ? seeds_ : ended_.at(name)),
        name.empty() ? "The command" : name);
  }
  write_whole(STDOUT_FILENO, text);
}

bool DelaySweep::has_never_passed(const std::string& test) const {
  return calm_.ending_of(test).has_failed() && flaky_.at(test).failures == ended_.at(test);
}

void DelaySweep::report(std::size_t jobs) {
  if (flaky_.empty() || !run_.debugger.empty()) return;
  std::vector<Race*> races = races_to_explain(flaky_);
  explain_all(races, jobs);
  std::ranges::stable_sort(races, {}, &Race::delay_ms);
  for (const Race* race : races) {
    if (!race->explanation) continue;
    const RepeatLine repeat(run_.sibling(race->mildest.seed, "repeat"));
    search::Summary summary;
    summary.virtual_time = true;
    summary.repeat_head = repeat.head;
    summary.repeat_tail = repeat.tail;
    search::Finding finding{.example = *race->explanation, .confirmed = true};
    if (has_never_passed(race->mildest.test))
      finding.example.verdict.sentence += " It has passed in no run, so it may be broken and not flaky.";
    write_whole(STDOUT_FILENO, "\n" + search::finding_text(finding, summary));
  }
  if (has_table_) print_table();
}

}  // namespace

int sweep_with_delays(TestRun& run, std::uint64_t count, std::size_t jobs) {
  if (count > 0) tell_user("Learning where the tests can have pauses.");
  DelaySweep sweep(run);
  if (ending_signal() != 0) return 128 + ending_signal();
  const int code = count == 0 ? sweep.run_one() : sweep.run_many(count, jobs);
  sweep.report(jobs);
  run = sweep.first_failed();
  return ending_signal() != 0 ? 128 + ending_signal() : code;
}

}  // namespace wt::harness::launch
