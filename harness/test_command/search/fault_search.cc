#include "harness/test_command/search/fault_search.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>

#include <cerrno>
#include <span>

#include "harness/core/text/glob.h"
#include "harness/core/text/text.h"
#include "harness/host/system/worker_pool.h"
#include "harness/process/supervisor/problem.h"
#include "harness/search/test_names.h"
#include "harness/test_command/run_verdict.h"
#include "harness/test_command/search/endings.h"
#include "harness/test_command/search/test_runner.h"

namespace wt::harness::launch {
namespace {

using oracle::VerdictKind;
using search::SearchError;

std::string some_names(const std::set<std::string>& names) {
  constexpr std::ptrdiff_t kMaxNamed = 3;
  const std::ptrdiff_t more = std::max<std::ptrdiff_t>(0, std::ssize(names) - kMaxNamed);
  return absl::StrJoin(names.begin(), std::prev(names.end(), more), ", ") +
         (more == 0 ? "" : absl::StrCat(" and ", more, " more"));
}

bool names_test(const std::string& option, const SuiteTest& test) {
  return !test.name.empty() && (option == test.name || option.starts_with(test.name + ": "));
}

void complete_finding(search::Finding& finding, const TestRunner& runner) {
  search::Outcome& example = finding.example;
  example.timeline = {"Fault:    " + search::name_within_test(example.fault, example.verdict.test)};
  add_diagnosis(example, [&] { return runner.record_without_faults(finding.trial); });
  std::erase(finding.others, example.fault);
  for (std::string& other : finding.others) other = search::name_within_test(other, example.verdict.test);
}

class FaultSearch {
 public:
  FaultSearch(const TestRun& run, search::Settings settings, search::SearchState& state)
      : run_(run), settings_(std::move(settings)), state_(state), summary_(state.summary) {}
  std::optional<SearchError> run();

 private:
  void respell_options();
  std::vector<const SuiteTest*> choose_tests();
  void learn_faults(const std::vector<const SuiteTest*>& tests);
  void take_test(const SuiteTest& test, TestFaults faults);
  void warn(const std::string& warning);
  void expand_names();
  void debug(const search::Plan& plan);
  void describe_coverage();
  void doubt_unjudged_tests();
  void doubt_swallowed_errors();

  const TestRun& run_;
  search::Settings settings_;
  search::SearchState& state_;
  search::Summary& summary_;
  const Suite suite_{run_};
  TestRunner runner_{suite_, run_, settings_};
  std::vector<const SuiteTest*> searched_;
  std::int64_t marked_ = 0;
  std::map<std::string, std::set<std::string>> unsearched_;  // by the reason
  bool fails_without_faults_ = false;
};

// The user may write the name of a test as its runner does.
void FaultSearch::respell_options() {
  for (const SuiteTest& test : suite_.tests()) {
    if (test.spelling == test.name) continue;
    for (std::vector<std::string>* options : {&settings_.only, &settings_.without}) {
      for (std::string& option : *options) absl::StrReplaceAll({{test.spelling, test.name}}, &option);
    }
  }
}

// --only and --without may name whole tests, which then need no run.
std::vector<const SuiteTest*> FaultSearch::choose_tests() {
  const std::vector<std::string>& only = settings_.only;
  const bool names_tests = !only.empty() && std::ranges::all_of(only, [this](const std::string& name) {
    return std::ranges::any_of(suite_.tests(),
                               [&name](const SuiteTest& test) { return names_test(name, test); });
  });
  const std::vector<std::string> without = settings_.without;
  std::vector<const SuiteTest*> chosen;
  for (const SuiteTest& test : suite_.tests()) {
    const auto leaves_out = [&test](const std::string& pattern) {
      return !test.name.empty() &&
             matches_glob(absl::StrReplaceAll(pattern, {{"[", "[[]"}, {"\\", "?"}}), test.name);
    };
    std::erase_if(settings_.without, leaves_out);
    if (names_tests &&
        std::ranges::none_of(only, [&test](const std::string& name) { return names_test(name, test); }))
      continue;
    const How in_suite = test.reported == nullptr ? How::absent : test.reported->ending.how;
    if (std::ranges::any_of(without, leaves_out)) {
      unsearched_["left out by --without"].insert(test.name);
    } else if (in_suite == How::skipped) {
      unsearched_["skipped"].insert(test.name);
    } else if (in_suite == How::passed && !test.reported->may_have_requests) {
      unsearched_["sent no request that can have a fault"].insert(test.name);
    } else {
      chosen.push_back(&test);
    }
  }
  return chosen;
}

void FaultSearch::learn_faults(const std::vector<const SuiteTest*>& tests) {
  const auto learn = [&](const WorkerPool::Value& index) {
    const SuiteTest& test = *tests.at(index.to_number<std::size_t>());
    const RunPlan plan{.choice = {}, .clusters = "{}", .limit_ns = run_.wait_limit_s * kSecond_ns};
    WorkerPool::Value faults = TestFaults::of(test, suite_.run_alone(test, run_.seed, plan)).to_json();
    suite_.remove_files();
    return faults;
  };
  WorkerPool pool(learn, WorkerPool::Lifetime::one_request);
  // Half of a limited time is left for faults.
  const auto has_time = [this] {
    return settings_.time_ns == 0 || settings_.elapsed_ns() < settings_.time_ns / (searched_.empty() ? 1 : 2);
  };
  std::map<std::size_t, TestFaults> learned;
  std::size_t taken = 0;
  for (std::size_t next = 0; !settings_.is_interrupted();) {
    for (; learned.contains(taken); ++taken)
      take_test(*tests[taken], std::move(learned.extract(taken).mapped()));
    for (; next < tests.size() && pool.busy() < settings_.jobs && has_time(); ++next) {
      if (!pool.start(next, next)) process::throw_system_problem("starting a process", errno);
    }
    if (pool.busy() == 0) break;
    if (const std::optional<WorkerPool::Done> done = pool.wait())
      learned[done->id] = TestFaults::from_json(done->result);
    settings_.tell(absl::StrCat(taken, " of ", counted(std::ssize(tests), "test"), " run alone"), true);
  }
  settings_.tell("", true);
  if (taken < tests.size() && !run_.allowed.contains(kAllowUntried))
    summary_.doubts.push_back(absl::StrCat(tests.size() - taken, " of ", counted(std::ssize(tests), "test"),
                                           " had no run. Raise --time or --jobs, or see --allow untried."));
}

void FaultSearch::take_test(const SuiteTest& test, TestFaults faults) {
  for (const std::string& warning : faults.warnings) warn(warning);
  for (const std::string& why : faults.obstacles)
    unsearched_["not searched in full, because " + why].insert(test.subject());
  const bool fails_in_suite =
      test.reported != nullptr && test.reported->ending.has_failed() && settings_.only.empty();
  fails_without_faults_ = fails_without_faults_ || fails_in_suite || !faults.failure.empty();
  if (!faults.failure.empty()) {
    unsearched_["failed without faults"].insert(test.subject());
    return summary_.doubts.push_back(faults.failure);
  }
  if (fails_in_suite)
    summary_.doubts.push_back("In its suite and without faults, " +
                              ending_sentence(test, test.reported->ending));
  if (faults.parts.empty()) {
    if (faults.obstacles.empty())
      unsearched_[faults.is_skipped ? "skipped" : "sent no request that can have a fault"].insert(
          test.subject());
    return;
  }
  searched_.push_back(&test);
  if (faults.parts.front().is_marked) ++marked_;
  runner_.add(test, std::move(faults), state_.catalogue);
}

void FaultSearch::warn(const std::string& warning) {
  constexpr std::size_t kMaxWarnings = 1000;
  if (std::ranges::count(summary_.warnings, warning) > 0) return;
  if (summary_.warnings.size() < kMaxWarnings) summary_.warnings.push_back(warning);
  settings_.tell("warning   " + warning + "\n", false);
}

// A test's name stands for all its faults, and a fault's name for that fault in each test.
void FaultSearch::expand_names() {
  for (const std::string& name : std::exchange(settings_.only, {})) {
    const std::size_t before = settings_.only.size();
    for (const SuiteTest* test : searched_) {
      const std::string prefix = test->name + ": ";
      const std::string whole = prefix + absl::StrReplaceAll(name, {{" + ", " + " + prefix}});
      if (!search::find_trials(state_.catalogue, whole).first.empty()) settings_.only.push_back(whole);
      if (name != test->name) continue;
      for (const faults::Fault& fault : state_.catalogue.listed) {
        if (fault.stem.starts_with(prefix)) settings_.only.push_back(fault.name());
      }
    }
    if (settings_.only.size() == before) settings_.only.push_back(name);
  }
}

void FaultSearch::debug(const search::Plan& plan) {
  if (plan.required() == 1) return runner_.debug(plan.at(0));
  if (!summary_.findings.empty()) return runner_.debug(summary_.findings.front().trial);
  warn("--debugger had no effect, because no run has failed. Name one fault after --only.");
}

void FaultSearch::describe_coverage() {
  std::int64_t fired = 0;
  for (const search::Outcome& outcome : summary_.outcomes)
    fired += search::number_at(outcome.details, "fired");
  const std::int64_t lists = std::ranges::count(summary_.outcomes, false, &search::Outcome::is_required);
  std::vector<std::string>& lines = summary_.classes;
  lines.push_back(absl::StrCat(searched_.size(), " of ", counted(std::ssize(suite_.tests()), "test"),
                               " searched, ", marked_, " with any_faults(). ", counted(fired, "fault"),
                               " fired in ", counted(std::ssize(summary_.outcomes), "run"), ", of which ",
                               lists, " had a drawn list."));
  for (const auto& [reason, names] : unsearched_)
    lines.push_back(absl::StrCat(counted(std::ssize(names), "test"), " ", reason, ": ", some_names(names)));
  if (std::ranges::count(searched_, nullptr, &SuiteTest::program) > 0)
    lines.emplace_back(
        "A command without a known framework counts as one test, and any failure as an assertion.");
  if (run_.has_peers())
    lines.emplace_back("The database and other peers had no faults. 'wavetank explore' tries those.");
  lines.emplace_back("Nothing killed the test's own process. 'wavetank explore' tries that on a service.");
}

void FaultSearch::doubt_unjudged_tests() {
  std::set<std::string> tried;
  std::set<std::string> judged;
  for (const search::Outcome& outcome : summary_.outcomes) {
    const std::string name = outcome.verdict.test.empty() ? "the command" : outcome.verdict.test;
    tried.insert(name);
    if (outcome.verdict.kind == VerdictKind::passed || oracle::is_failure(outcome.verdict.kind))
      judged.insert(name);
  }
  std::erase_if(tried, [&judged](const std::string& name) { return judged.contains(name); });
  // A shard may have only those faults of a test that end in notes.
  if (!tried.empty() && (settings_.shards == 1 || judged.empty()))
    summary_.doubts.push_back("Nothing was judged for " + some_names(tried) +
                              ": in each run no fault fired, or there was a note.");
}

void FaultSearch::doubt_swallowed_errors() {
  std::set<std::string> tests;
  for (const search::Outcome& outcome : summary_.outcomes) {
    if (outcome.reads_after_refusal && outcome.verdict.known_defect.empty())
      tests.insert(outcome.verdict.test.empty() ? "The command" : outcome.verdict.test);
  }
  if (tests.empty()) return;
  summary_.doubts.push_back(
      some_names(tests) +
      " went on to read after a refused write, and then failed. Either the code has "
      "swallowed the error, or the test does not check the delivery of its own input. To "
      "leave such faults out, give --without refuse.");
}

std::optional<SearchError> FaultSearch::run() {
  using enum SearchError::Reason;
  if (settings_.is_interrupted()) return SearchError{interrupted, "Interrupted."};
  for (const std::string& warning : suite_.warnings()) warn(warning);
  if (suite_.tests().empty() && !suite_.failure().empty())
    return SearchError{fails_without_faults, suite_.failure()};
  fails_without_faults_ = !suite_.failure().empty() && settings_.only.empty();
  if (fails_without_faults_) summary_.doubts.push_back(suite_.failure());
  if (suite_.needs_build_tool() && std::exchange(settings_.jobs, 1) > 1)
    warn("Each run starts the build tool, so there is only one job.");
  std::ranges::copy(suite_.disagreements(), back_inserter(summary_.doubts));
  const bool has_skips = std::ranges::any_of(suite_.tests(), [](const SuiteTest& test) {
    return test.reported != nullptr && test.reported->ending.counts().skipped > 0;
  });
  if (settings_.only.empty())
    std::ranges::copy(doubts_beside_tests(run_, RunFacts::sum_in(run_.folder), has_skips),
                      back_inserter(summary_.doubts));
  respell_options();
  learn_faults(choose_tests());
  if (settings_.is_interrupted()) return SearchError{interrupted, "Interrupted."};
  if (searched_.empty() && settings_.is_time_over()) return SearchError{never_ends, search::kNoTimeForFaults};
  if (searched_.empty()) {
    (run_.allowed.contains(kAllowNoTest) ? summary_.classes : summary_.doubts)
        .emplace_back(
            "No fault fired, because no test has passed with a request to a cluster that can have faults.");
  } else {
    expand_names();
    search::Settings without_further_runs = settings_;  // The runner draws its own.
    without_further_runs.time_ns = 0;
    const StatusOr<search::Plan> plan = search::Plan::make(state_.catalogue, without_further_runs);
    if (!plan.ok()) return SearchError{unknown_name, std::string(message_of(plan.status()))};
    search::run_search(*plan, runner_, settings_, state_);
    if (!settings_.debugger.empty() && !settings_.is_interrupted()) debug(*plan);
  }
  for (search::Finding& finding : summary_.findings) complete_finding(finding, runner_);
  suite_.remove_files();
  describe_coverage();
  doubt_unjudged_tests();
  doubt_swallowed_errors();
  if (settings_.is_interrupted()) return SearchError{interrupted, ""};
  if (fails_without_faults_ && std::ranges::none_of(summary_.findings, search::counts))
    return SearchError{fails_without_faults, ""};
  return std::nullopt;
}

}  // namespace

std::optional<SearchError> search_faults(const TestRun& run, search::Settings settings,
                                         search::Summary& summary) {
  search::SearchState state;
  state.summary = std::move(summary);
  settings.tell("Learning the tests and their requests, without faults.\n", false);
  std::optional<SearchError> error = FaultSearch(run, std::move(settings), state).run();
  summary = std::move(state.summary);
  return error;
}

}  // namespace wt::harness::launch
