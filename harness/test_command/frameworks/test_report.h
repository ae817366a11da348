// What a framework says about a test program: which tests it has, and how each has ended.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace wt::harness::launch {

class Framework;
using Words = std::vector<std::string>;

// How many tests of a passing run have really run.
struct TestCounts {
  std::int64_t passed = 0;
  std::int64_t skipped = 0;
};

// A later value prevails among the reports of one test, and all behind `passed` are failures.
enum class How : std::uint8_t { absent, unfinished, skipped, passed, assertion, exception, crash, hang };

struct TestEnding {
  How how = How::absent;
  std::string file{};
  std::int64_t line = 0;
  std::string text{};
  // The innermost subtests, or 1 and the skips in pytest and Catch2. Both are 0 if a filter matches none.
  std::optional<TestCounts> subtests{};
  // The size that search::kMomentsFile had when the failure arose. It is empty if nobody has seen that.
  std::optional<std::size_t> moment{};

  bool has_failed() const { return how > How::passed; }
  // A test passes even if its subtests skip, so those count in its place.
  TestCounts counts() const {
    return subtests.value_or(TestCounts{how == How::passed ? 1 : 0, how == How::skipped ? 1 : 0});
  }
};

struct ReportedTest {
  std::string id;           // It is unique in its program, and the same when the test runs alone.
  std::string name{};       // Other tests may have it too.
  std::string qualifier{};  // It tells those apart, as the class that has inherited the test does.
  Words selector{};         // What its framework needs to run it alone.
  TestEnding ending{};
  std::int64_t cases = 1;     // Its share of TestProgram::count. The set-up of a class has 0.
  std::int64_t selected = 1;  // The tests that its selector runs.
  std::int64_t began_ns = 0;  // The Unix time at which its own code began, or 0.
  bool may_have_requests = true;
};

struct TestProgram {
  const Framework* framework = nullptr;
  std::string key{};  // It is the same in each run of one command.
  std::string title{};
  std::string folder{};
  Words command{};  // as it was started; only a survey keeps it
  // The framework fills in the rest.
  Words options{};  // The arguments of Java or Node before a selector.
  std::vector<ReportedTest> tests{};
  std::optional<std::int64_t> count{};  // The framework's own count of its tests.
  std::optional<int> exit_code{};
  TestEnding outside{};  // A failure before the first test or after the last.
  std::string output{};  // What it has printed, if that went to a file.
  bool has_overlapped_tests = false;
  bool is_complete = false;  // The framework has come to its end.
};

}  // namespace wt::harness::launch
