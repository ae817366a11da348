// Reads from a framework's own report which tests a program has, and how each has ended.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/test_command/frameworks/test_counts.h"

namespace wt::harness::launch {

enum class Framework : std::uint8_t { none, catch2_v2, catch2_v3, google_test, go, pytest, node, junit };

// A program of these starts quickly and can list its tests, so a survey does not run them.
constexpr bool is_compiled(Framework framework) {
  return framework != Framework::none && framework < Framework::pytest;
}
// As search/rule_text.h names it.
const char* language_of(Framework framework);

enum class How : std::uint8_t { absent, unfinished, skipped, passed, assertion, exception, crash, hang };

struct TestEnding {
  How how = How::absent;
  std::string file{};
  std::int64_t line = 0;
  std::string text{};
  // The innermost subtests of Go or Node. Both counts are 0 if a filter has matched none of them.
  std::optional<TestCounts> subtests{};

  bool has_failed() const { return how > How::passed; }
  // A test passes even if its subtests skip, so those count in its place.
  TestCounts counts() const {
    return subtests.value_or(TestCounts{how == How::passed ? 1 : 0, how == How::skipped ? 1 : 0});
  }
};

struct ReportedTest {
  std::string name;
  std::vector<std::string> selector{};  // What its probe needs to run it alone.
  TestEnding ending{};
  bool may_have_requests = true;
};

struct TestProgram {
  Framework framework = Framework::none;
  std::string key{};  // It is the same in each run of one command.
  std::string title{};
  std::string folder{};
  // read_report() fills in the rest.
  std::vector<std::string> options{};  // The arguments of Java or Node before a selector.
  std::vector<ReportedTest> tests{};
  bool is_complete = false;  // The framework has come to its end.
};

// `status` is the exit code of a compiled program, or -1 if that has not ended.
void read_report(const std::string& report, int status, TestProgram& program);
void read_test_list(const std::string& list, int status, TestProgram& program);

// Takes a text of Catch2's report, which is XML.
std::string without_entities(const std::string& text);
// Returns the lines of a source file without their indentation, or none.
std::vector<std::string> source_lines(const std::string& folder, const std::string& file);

}  // namespace wt::harness::launch
