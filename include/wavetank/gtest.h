// Connects GoogleTest to Wavetank: a failed test prints its timeline and keeps its recording, assertions fail
// the run of a campaign, and scenario files become tests. Include this header in any source of the test
// program. It is optional: only a program that includes it needs GoogleTest.
#pragma once

// layers-ok: This header is optional, and no other one includes it.
#include <gtest/gtest-spi.h>
// layers-ok: This header is optional, and no other one includes it.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <cctype>
#include <cstdio>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "wavetank/cluster.h"
#include "wavetank/frameworks.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

// While it exists, the failures of this thread go to the current run. The test fails once, at its end.
class GoogleTestRunReporter : public ::testing::ScopedFakeTestPartResultReporter {
 public:
  explicit GoogleTestRunReporter(::testing::TestPartResultArray* skips)
      : ScopedFakeTestPartResultReporter(INTERCEPT_ONLY_CURRENT_THREAD, skips) {}

  void ReportTestPartResult(const ::testing::TestPartResult& result) override {
    if (result.skipped()) ScopedFakeTestPartResultReporter::ReportTestPartResult(result);
    if (!result.failed()) return;
    fail_current_run({result.file_name() == nullptr ? "unknown file" : result.file_name(),
                      result.line_number(), result.summary()});
  }
};

inline void intercept_google_test(const std::function<void()>& run) {
  // Outside a test, nobody would report an ignored result.
  if (::testing::UnitTest::GetInstance()->current_test_info() == nullptr) return run();
  ::testing::TestPartResultArray skips;
  {
    GoogleTestRunReporter reporter(&skips);
    run();
  }
  if (skips.size() == 0 || ::testing::Test::IsSkipped()) return;
  GTEST_SKIP() << skips.GetTestPartResult(0).message();
}
inline const bool kGoogleTestIntercepts = (framework_hooks().intercept = &intercept_google_test, true);

class GoogleTestScenario : public ::testing::Test {
 public:
  explicit GoogleTestScenario(std::string path) : path_(std::move(path)) {}
  void TestBody() override {
    const std::optional<Assertion> failure = scenario_failure(path_);
    if (failure) ADD_FAILURE_AT(failure->file.c_str(), failure->line) << failure->text;
  }

 private:
  std::string path_;
};

inline bool register_google_test_scenarios(const std::string& folder) {
  static std::set<std::string> names;
  for (const std::string& path : scenario_files(folder)) {
    std::string stem = path.substr(path.rfind('/') + 1);
    stem = stem.substr(0, stem.rfind('.'));
    for (char& letter : stem) {
      if (std::isalnum(static_cast<unsigned char>(letter)) == 0) letter = '_';
    }
    std::string name = stem;
    for (int count = 2; name.empty() || !names.insert(name).second; ++count)
      name = stem + "_" + std::to_string(count);
    ::testing::RegisterTest("WavetankScenario", name.c_str(), nullptr, nullptr, path.c_str(), 1,
                            [path] { return new GoogleTestScenario(path); });
  }
  return true;
}

}  // namespace detail

class GoogleTestTimeline : public ::testing::EmptyTestEventListener {
 public:
  void OnTestStart(const ::testing::TestInfo& test) override {
    start_afresh(std::string(test.test_suite_name()) + "." + test.name());
    detail::begin_test_case(test_);
  }
  void OnTestEnd(const ::testing::TestInfo& test) override {
    const std::optional<detail::Assertion> uncounted = detail::take_uncounted_assertion();
    const std::vector<detail::AssertedFailure> failures = detail::take_asserted_failures();
    const bool are_checked = std::all_of(failures.begin(), failures.end(),
                                         [](const detail::AssertedFailure& one) { return one.is_checked; });
    if (uncounted && are_checked && !test.result()->Failed()) {
      ADD_FAILURE_AT(uncounted->file.c_str(), uncounted->line)
          << uncounted->text
          << "\nThis assertion has failed in a campaign. For a failure that the test expects, use "
             "run.expect().";
    }
    for (const detail::AssertedFailure& failure : failures) {
      const std::string report = failure.is_shown ? "" : failure.report;
      if (!failure.is_checked) {
        ADD_FAILURE_AT(failure.assertion.file.c_str(), failure.assertion.line)
            << "This assertion has failed in a campaign, and the test did not call ok() of its result.\n"
            << report;
      } else if (test.result()->Failed()) {
        print(report);
      }
    }
    // A test that has failed or skipped may not have reached its rules.
    if (const std::string problem = detail::end_test_case(); !problem.empty() && test.result()->Passed())
      ADD_FAILURE_AT(test.file(), test.line()) << problem;
    if (test.result()->Failed() && !kept_) print(detail::failure_recordings(test_));
    // The set-up and the tear-down of a suite can fail between two tests.
    start_afresh("suite");
  }
  void OnTestPartResult(const ::testing::TestPartResult& result) override {
    if (!result.failed()) return;
    if (!printed_) printed_ = print(failure_timelines());
    if (!kept_) kept_ = print(detail::failure_recordings(test_));
  }

 private:
  static bool print(const std::string& text) {
    std::fputs(text.c_str(), stdout);
    std::fflush(stdout);
    return !text.empty();
  }
  void start_afresh(std::string test) {
    test_ = std::move(test);
    printed_ = false;
    kept_ = false;
    forget_destroyed_clusters();
  }

  std::string test_ = "suite";
  std::atomic<bool> printed_{false};
  std::atomic<bool> kept_{false};
};

// GoogleTest owns the listener. An inline variable adds it once, however many sources include this header.
inline const bool kGoogleTestTimelineIsAdded =
    (::testing::UnitTest::GetInstance()->listeners().Append(new GoogleTestTimeline), true);

}  // namespace v1
}  // namespace wavetank

// At file scope, it adds the test WavetankScenario.NAME for each NAME.textproto below a folder.
#undef WAVETANK_SCENARIOS
#define WAVETANK_SCENARIOS(folder) \
  WAVETANK_DETAIL_AT_START(::wavetank::detail::register_google_test_scenarios(folder))
