#include "harness/test_command/runner_summary.h"

#include <absl/strings/match.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <utility>

#include "harness/test_command/frameworks/test_counts.h"

namespace wt::harness::launch {
namespace {

struct SummaryLine {
  RE2 line;
  // These find the counts in that line. The first may include the second.
  RE2 tests;
  RE2 skipped;
  bool includes_skipped = false;
};

const auto& summary_lines() {
  constexpr const char* kNone = "^()$";
  static const std::array<SummaryLine, 7> kLines = {{
      // pytest, Jest, Vitest and Cargo
      {R"(^(=+ )?(no tests ran|(\d+ [a-z ]+, )*\d+ (passed|skipped|deselected|xfailed)(, \d+ [a-z ]+)*) in [\d.]+s|^ *Tests:? +\d+ (passed|skipped)|^test result: )",
       R"((\d+) passed)", R"((\d+) (?:skipped|ignored))"},
      // Surefire, and Gradle with our script
      {R"(Tests run: \d+, Failures: 0, Errors: 0, Skipped: \d+(, Flakes: \d+)?$)", R"(run: (\d+))",
       R"(Skipped: (\d+))", true},
      // Node
      {R"(^[#ℹ] (pass|skipped) \d+$)", R"(pass (\d+))", R"(skipped (\d+))"},
      // GoogleTest
      {R"(^\[  (PASSED |SKIPPED) \] \d+ tests?[.,])", R"(PASSED  \] (\d+))", R"(SKIPPED \] (\d+))"},
      // Catch2
      {R"(^All tests passed \(|^No tests ran$)", R"((\d+) test case)", kNone},
      {R"(^test cases: +\d+ \|)", R"((\d+) passed)", R"((\d+) skipped)"},
      // CTest
      {R"(^100% tests passed.* out of \d+$|^No tests were found!!!$)", R"(out of (\d+))", kNone},
  }};
  return kLines;
}

bool reports_failure(const std::string& line) {
  static const RE2 kFailure(
      // pytest, Jest, Vitest and Cargo
      R"(^(=+ )?(\d+ [a-z ]+, )*\d+ (failed|errors?)(, \d+ [a-z ]+)* in [\d.]+s)"
      R"(|^ *Tests:? +\d+ failed|^test result: FAILED)"
      // Surefire, Gradle, Node and unittest
      R"(|Tests run: \d+, Failures: (0, Errors: )?[1-9].*(Skipped|Flakes): \d+$)"
      R"(|^[#ℹ] fail [1-9]|^FAILED \((failures|errors)=)"
      // GoogleTest, Catch2, CTest and Go
      R"(|^\[  FAILED  \] \d+ tests?,|^test cases: .* [1-9]\d* failed( +\||$))"
      R"(|^\d+% tests passed, [1-9]\d* tests failed|^--- FAIL: |^FAIL\t)");
  return RE2::PartialMatch(line, kFailure);
}

}  // namespace

void RunnerSummary::add(std::int64_t more_passed, std::int64_t more_skipped) {
  passed = std::max<std::int64_t>(0, passed.value_or(0) + more_passed);
  skipped += more_skipped;
}

// A test passes even if all its subtests skip, so those count in its place.
void RunnerSummary::read_go_line(const std::string& line) {
  static const RE2 kResult(R"(^ *--- (PASS|SKIP): (\S+))");
  if (std::string result, name; RE2::PartialMatch(line, kResult, &result, &name)) {
    const int more = (result == "PASS" ? 1 : 0) - (name.starts_with(passed_go_test_ + "/") ? 1 : 0);
    add(more, result == "PASS" ? 0 : 1);
    passed_in_go_program_ += more;
    passed_go_test_ = result == "PASS" ? name : "";
  }
  if (line.starts_with("ok  \t"))
    go_packages = go_packages.value_or(0) + (absl::StrContains(line, "[no tests to run]") ? 0 : 1);
  if (line == kGoHasNoTests) add(-passed_in_go_program_, 0);
  if (line == kGoHasNoTests || line == "PASS" || line == "FAIL") passed_in_go_program_ = 0;
}

// The tests that "ran" include the skipped ones, but no class or module whose set-up has skipped.
void RunnerSummary::read_unittest_line(const std::string& line) {
  static const RE2 kMarks("[.sx]*s[.sx]*");
  static const RE2 kSkippedClass(R"(^(setUp(Class|Module) .* )?skipped ['"])");
  static const RE2 kRan(R"(Ran (\d+) tests? in [\d.]+s)");
  static const RE2 kSkips(R"(^OK \(skipped=(\d+))");
  if (RE2::FullMatch(line, kMarks)) unittest_marks_ = std::ssize(line);
  if (RE2::PartialMatch(line, kSkippedClass)) ++skipped_classes_;
  if (int count = 0; RE2::FullMatch(line, kRan, &count)) {
    add(count, 0);
    skipped_classes_ += std::max<std::int64_t>(0, std::exchange(unittest_marks_, 0) - count);
  } else if (RE2::PartialMatch(line, kSkips, &count)) {
    add(std::min<std::int64_t>(0, std::exchange(skipped_classes_, 0) - count), count);
  }
}

void RunnerSummary::read_line(std::string line) {
  constexpr std::size_t kMaxSummary_bytes = 400;
  static const RE2 kColour(R"(\x1b\[[\d;]*m|\r)");
  if (line.size() > kMaxSummary_bytes) return;
  RE2::GlobalReplace(&line, kColour, "");
  has_failure = has_failure || reports_failure(line);
  read_go_line(line);
  read_unittest_line(line);
  if (line.starts_with('\t') && line.ends_with(" (Skipped)")) add(-1, 1);  // CTest has counted it as passed.
  for (const SummaryLine& known : summary_lines()) {
    if (!RE2::PartialMatch(line, known.line)) continue;
    int tests = 0;
    int skips = 0;
    RE2::PartialMatch(line, known.tests, &tests);
    RE2::PartialMatch(line, known.skipped, &skips);
    add(known.includes_skipped ? tests - skips : tests, skips);
  }
}

}  // namespace wt::harness::launch
