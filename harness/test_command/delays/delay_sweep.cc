#include "harness/test_command/delays/delay_sweep.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "harness/core/text/text.h"
#include "harness/host/system/worker_pool.h"
#include "harness/process/supervisor/problem.h"
#include "harness/search/summary.h"
#include "harness/test_command/delays/explanation.h"
#include "harness/test_command/delays/pause_draw.h"
#include "harness/test_command/repeat_line.h"
#include "harness/test_command/search/endings.h"
#include "harness/test_command/seed_sweep.h"
#include "harness/test_command/test_session.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {
namespace {

constexpr std::int64_t kUnexplained = INT64_MAX;
constexpr const char* kNoPause =
    "No pause has happened, so --max-delay has tried nothing. To accept that, give --allow untried.";

// Whether a lag of an earlier test may have reached into this one, and the longest of its own pauses.
using Harshness = std::pair<bool, std::int64_t>;

Harshness harshness_of(const SuiteTest& test, const std::vector<faults::Fault>& fired) {
  std::map<std::string, DurationNs> gaps_ns;  // from the end of each earlier section to the test
  if (test.reported != nullptr) {
    const std::vector<process::PauseLog::Section>& sections = test.simulation->pauses.sections;
    const auto own =
        std::ranges::find_if(sections, [&test](const auto& one) { return is_section_of(one.name, test); });
    for (auto earlier = sections.begin(); own != sections.end() && earlier != own; ++earlier)
      gaps_ns[earlier->name] = own->began_ns - earlier[1].began_ns;
  }
  Harshness harshness;
  for (const faults::Fault& pause : fired) {
    if (is_section_of(pause.place.section, test)) {
      harshness.second = std::max(harshness.second, pause.delay_ms);
    } else if (const auto gap = gaps_ns.find(pause.place.section);
               gap != gaps_ns.end() && outlasts_its_test(pause)) {
      harshness.first = harshness.first || gap->second < from_ms(pause.delay_ms);
    }
  }
  return harshness;
}

// The failures of one test at one place.
struct Race {
  Failure mildest;
  Harshness harshness{true, INT64_MAX};  // of that failure
  std::int64_t failures = 0;
  std::optional<Explanation> explanation{};

  std::int64_t delay_ms() const {
    return explanation ? explanation->delay_ms.value_or(kUnexplained) : kUnexplained;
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

// Races that need the same pause are one finding, which the first of them stands for.
std::vector<std::vector<const Race*>> by_needed_pause(const std::vector<Race*>& races) {
  std::vector<std::vector<const Race*>> findings;
  for (const Race* race : races) {
    if (!race->explanation) continue;
    const std::vector<faults::Fault>& own = race->explanation->own_pause;
    const auto same = std::ranges::find_if(findings, [&own](const std::vector<const Race*>& finding) {
      const std::vector<faults::Fault>& first = finding.front()->explanation->own_pause;
      return !own.empty() && !first.empty() && are_alike(first.front(), own.front());
    });
    (same == findings.end() ? findings.emplace_back() : *same).push_back(race);
  }
  std::ranges::stable_sort(findings, {},
                           [](const std::vector<const Race*>& one) { return one.front()->delay_ms(); });
  return findings;
}

std::vector<faults::Fault> distinct_pauses(const std::vector<Race*>& races) {
  std::vector<faults::Fault> pauses;
  for (const std::vector<const Race*>& finding : by_needed_pause(races))
    std::ranges::copy(finding.front()->explanation->own_pause, back_inserter(pauses));
  return pauses;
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
  bool lacks_pauses() const { return pauses_ == 0 && !run_.allowed.contains(kAllowUntried); }

  const TestRun run_;
  const std::unique_ptr<const WholeRun> kept_calm_ = run_calmly(run_);
  const WholeRun& calm_ = *kept_calm_;
  PauseDraw draw_;
  DurationNs limit_ns_ = 0;
  SweepTally tally_;
  TestRun first_failed_ = run_;
  std::uint64_t last_seed_ = 0;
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
  if (!calm_.suite().survey_choice().serial_programs.empty() && calm_.exit_code() == 0)
    tell_user(
        "A test program of Go has ended early when given -parallel 4, as Ginkgo does, so it runs without "
        "that.");
  if (requests > 0 && !draw_.has_requests())
    tally_.warn_once("The clusters are linked statically, so requests get no pauses.");
}

void DelaySweep::prepare(const TestRun& seed) const {
  RunPlan plan = calm_.plan_with(draw_.pauses(seed.seed, seed.max_delay_ms), limit_ns_);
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
    const Harshness harshness = harshness_of(whole.test(name), fired);
    FlakyTest& flaky = flaky_[name];
    if (++flaky.failures == 1 && !name.empty() && failed_seeds_ > 0)
      tell_user(absl::StrCat(name, " fails under seed ", whole.run().seed, "."));
    Race& race = flaky.races[place_of(ending)];
    ++race.failures;
    if (harshness >= race.harshness) continue;
    race.mildest = {name, place_of(ending), whole.run().seed, fired};
    race.harshness = harshness;
  }
}

void DelaySweep::warn_of_gaps(const WholeRun& whole) {
  for (const std::string& disagreement : whole.suite().disagreements()) tally_.warn_once(disagreement);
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
  const auto is_news = [this](const auto& one) {
    return one.second.has_failed() && !flaky_.contains(one.first);
  };
  if (std::ranges::none_of(calm_.endings(), is_news)) return code_;
  count_endings(calm_);
  const bool is_hidden = calm_.exit_code() == 0;
  if (is_hidden && run_.allowed.contains(kAllowHiddenFailure)) return code_;
  ++failed_seeds_;
  if (code_ != 0) return code_;
  write_whole(STDOUT_FILENO, search::read_file(calm_.run().output_file()));
  tell_user("The command fails in its first run, which has seed 1 and no pauses.");
  return is_hidden ? kExitMissed : calm_.exit_code();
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
  RunVerdict verdict;
  if (code == 0) {
    ReportedPass reported;
    for (const auto& [name, ending] : whole.endings()) {
      reported.passed += name.empty() ? 0 : ending.counts().passed;
      reported.skipped += ending.counts().skipped;
      if (ending.has_failed()) reported.failed_tests.insert(name);
    }
    verdict = tally_.add_pass(seed, names_tests ? std::optional(reported) : std::nullopt);
    if (!verdict.hidden_failure.empty()) code = kExitMissed;
  }
  if (code != 0 && ++failed_seeds_ == 1) {
    code_ = code;
    report_failed_seed(first_failed_ = seed, seed.seed - run_.seed, tally_);
    verdict.print();
    repeat_failure(seed, code, [](const TestRun& again) {
      const WholeRun repeated(again, 0);
      return std::ranges::any_of(repeated.endings(), [](const auto& one) { return one.second.has_failed(); });
    });
  } else {
    for (const std::string& warning : whole.suite().warnings()) tally_.warn_once(warning);
  }
  drop_passed_seed(seed, code_ == 0 && seed.seed == last_seed_);
  return code == 0 || names_tests;
}

int DelaySweep::run_many(std::uint64_t count, std::size_t jobs) {
  has_table_ = true;
  last_seed_ = run_.seed + count - 1;
  try_seeds(run_, count, jobs,
            {std::bind_front(&DelaySweep::prepare, this), std::bind_front(&DelaySweep::take, this)});
  if (const int code = conclude(); code != 0 || ending_signal() != 0) return code;
  if (lacks_pauses()) tally_.add_doubt(kNoPause);
  return tally_.conclude(
      absl::StrCat("They had ", counted(pauses_, "pause"), " of up to ", run_.max_delay_ms, " ms."));
}

int DelaySweep::run_one() {
  prepare(run_);
  code_ = run_once(run_);
  if (ending_signal() != 0) return code_;
  const WholeRun whole(run_, code_);
  count_endings(whole);
  warn_of_gaps(whole);
  const bool is_undecided = code_ == 0 || code_ == kExitInconclusive;
  if (is_undecided && !flaky_.empty() && !run_.allowed.contains(kAllowHiddenFailure)) {
    tell_user("A test has failed, but the command has exited with 0, as after a rerun or behind a pipe.");
    code_ = kExitMissed;
  }
  if (const int code = conclude(); code != 0 || !lacks_pauses()) return code;
  tell_user(absl::StrCat("inconclusive: ", kNoPause));
  return kExitInconclusive;
}

// The races of one wave know the pauses of all earlier waves, so the result does not depend on which job is
// faster.
void DelaySweep::explain_all(const std::vector<Race*>& races, std::size_t jobs) const {
  std::vector<faults::Fault> known;
  const auto work = [&](const WorkerPool::Value& index) -> WorkerPool::Value {
    try {
      return explain(races.at(index.to_number<std::size_t>())->mildest, calm_, limit_ns_, known).to_json();
    } catch (const process::Problem& problem) {
      tell_user("warning: A run for an explanation " + problem.what);
      return nullptr;
    }
  };
  WorkerPool pool(work, WorkerPool::Lifetime::one_request);
  for (std::size_t next = 0; ending_signal() == 0 && next < races.size();) {
    known = distinct_pauses(races);
    for (; next < races.size() && pool.busy() < jobs; ++next) {
      const Failure& failure = races[next]->mildest;
      tell_user(absl::StrCat("Looking for the reason why ",
                             failure.test.empty() ? "the command" : failure.test, " fails",
                             failure.place.empty() ? "" : " at ", printable(failure.place), "."));
      if (!pool.start(next, next)) process::throw_system_problem("starting a process", errno);
    }
    while (ending_signal() == 0 && pool.busy() > 0) {
      if (const std::optional<WorkerPool::Done> done = pool.wait(); done && done->result.is_object())
        races[done->id]->explanation = Explanation::from_json(done->result);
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
  for (const std::vector<const Race*>& alike : by_needed_pause(races)) {
    const Race* const race = alike.front();
    const RepeatLine repeat(run_.sibling(race->mildest.seed, "repeat"));
    search::Summary summary;
    summary.repeat_head = repeat.head;
    summary.repeat_tail = repeat.tail;
    search::Finding finding{.example = race->explanation->outcome, .confirmed = true};
    for (const Race* other : std::span(alike).subspan(1))
      finding.example.timeline.push_back(
          absl::StrCat("Also:     ", other->mildest.test, " fails by the same pause",
                       other->mildest.place.empty() ? "" : " at ", other->mildest.place, ", under seed ",
                       other->mildest.seed, "."));
    if (code_ != 0 && has_never_passed(race->mildest.test))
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
