// The files in reports/ are what the real runners have written. README.md says how each was made.
#include <algorithm>
#include <sstream>

#include "harness/check/traffic/json_access.h"
#include "harness/test_command/frameworks/ctest.h"
#include "harness/test_command/frameworks/framework.h"
#include "tests/catch.h"

namespace wt::harness::launch {
namespace {

using Endings = std::vector<std::pair<std::string, How>>;

std::string stored_report(const std::string& name) {
  return traffic::read_file(WT_SOURCE_DIR "/tests/unit/test_command/reports/" + name);
}

TestProgram program_after(const Framework& framework, const ProgramEnd& end) {
  TestProgram program{.framework = &framework};
  framework.read_report(end, program);
  return program;
}

TestProgram program_after(const Framework& framework, const std::string& report, int status = -1) {
  return program_after(framework, {TestTask::run_all, stored_report(report), status});
}

Endings endings_of(const TestProgram& program) {
  Endings all;
  for (const ReportedTest& test : program.tests) all.emplace_back(test.name, test.ending.how);
  return all;
}

RunnerSummary stored_summary(const std::string& name) {
  std::istringstream output(stored_report(name));
  return RunnerSummary::of(output);
}

Words started_go_program(TestTask task, const std::string& filter, const std::string& test = "") {
  process::Program program;
  program.arguments = {"shop.test", "-test.run", filter};
  process::Variables variables;
  ProgramStart start{.program = program, .variables = variables, .task = task, .selector = {test}};
  go_framework().start(start);
  return program.arguments;
}

bool recognises_command(const Framework& framework, const Words& command) {
  process::Program program;
  program.path = command.front();
  program.arguments = command;
  if (command.front() == "python") program.traits.runtime = runtime_python;
  return framework.recognises(program);
}

TEST_CASE("GoogleTest's report tells an assertion from an exception") {
  const TestProgram program = program_after(google_test_framework(), "google_test.json", 1);
  CHECK(endings_of(program) == Endings{{"Shop.passes", How::passed},
                                       {"Shop.fails", How::assertion},
                                       {"Shop.throws", How::exception},
                                       {"Shop.skips", How::skipped}});
  CHECK(program.tests.at(1).ending.line == 4);
  CHECK(program.count == 4);
  CHECK(program.is_complete);
  CHECK_FALSE(program.outside.has_failed());
}

TEST_CASE("An exception in the set-up of a GoogleTest suite is an exception") {
  const TestProgram program =
      program_after(google_test_framework(), {TestTask::run_alone, stored_report("google_test_set_up.json"),
                                              1, stored_report("google_test_set_up.txt")});
  CHECK(program.outside.how == How::exception);
  CHECK(program.is_complete);
}

TEST_CASE("A GoogleTest program without a report has not come to its end, whatever its exit code") {
  for (const int status : {0, 1, 134})
    CHECK_FALSE(program_after(google_test_framework(), {TestTask::run_alone, "", status}).is_complete);
}

TEST_CASE("Tests of Catch2 whose names differ only in case have their own ids, but run together") {
  const TestProgram program = program_after(catch2_v2_framework(), "catch2.xml", 2);
  CHECK(endings_of(program) == Endings{{"passes", How::passed},
                                       {"Passes", How::passed},
                                       {"fails", How::assertion},
                                       {"throws", How::exception}});
  CHECK(program.tests.at(0).id != program.tests.at(1).id);
  CHECK(program.tests.at(1).selected == 2);
  CHECK(program.tests.at(2).selected == 1);
}

TEST_CASE("A skipped section of Catch2 counts beside one that passes") {
  const TestProgram program = program_after(catch2_v3_framework(), "catch2_v3.xml", 0);
  REQUIRE(endings_of(program) ==
          Endings{{"skips", How::skipped}, {"partly skips", How::passed}, {"passes", How::passed}});
  CHECK(program.tests.at(1).ending.counts().skipped == 1);
  CHECK(program.tests.at(2).ending.counts().skipped == 0);
}

TEST_CASE("A panic of Go names its line and the error before it") {
  const TestProgram program = program_after(go_framework(), "go.txt", 2);
  REQUIRE(endings_of(program) == Endings{{"TestPasses", How::passed},
                                         {"TestFails", How::assertion},
                                         {"TestSkips", How::skipped},
                                         {"TestPanics", How::crash}});
  CHECK(program.tests.front().ending.counts().skipped == 1);
  TestEnding crash = program.tests.back().ending;
  go_framework().explain_crash(stored_report("go_panic.txt"), crash);
  CHECK(crash.text == "shop_test.go:8: panic: closed. Before that, shop_test.go:7: no till");
}

TEST_CASE("A failure of Go without a line keeps what the program has printed") {
  const TestProgram program = program_after(go_framework(), "go_ginkgo.txt", 1);
  REQUIRE(endings_of(program) == Endings{{"TestShop", How::assertion}});
  CHECK(program.output.find("[FAIL] shop [It] fails") != std::string::npos);
  CHECK(program.output.find("--- FAIL") == std::string::npos);
  CHECK(program_after(go_framework(), "go.txt", 2).output.empty());
}

TEST_CASE("An exit code that no test of Go explains is a failure outside the tests") {
  const std::string report = stored_report("go.txt");
  const std::string passes = report.substr(0, report.find("\x16=== RUN   TestFails"));
  for (const auto& [status, how] : {std::pair(0, How::absent), {1, How::assertion}, {2, How::crash}})
    CHECK(program_after(go_framework(), {TestTask::run_alone, passes, status}).outside.how == how);
}

TEST_CASE("Go's filter is split at its bars before its slashes") {
  const std::string filter = R"(Tea/green|(Jam|a/b)[/|]?|T\|x/y|Tea/black/hot)";
  const auto has = [](const Words& words, const std::string& word) {
    return std::ranges::count(words, word) == 1;
  };
  CHECK(has(started_go_program(TestTask::list, filter),
            R"(-test.list=(?:Tea)|(?:(Jam|a/b)[/|]?)|(?:T\|x)|(?:Tea))"));
  CHECK(has(started_go_program(TestTask::run_alone, filter, "TestTea"),
            "-test.run=^TestTea$/green|^TestTea$/black/hot"));
  CHECK(has(started_go_program(TestTask::run_alone, filter, "TestJam"), "-test.run=^TestJam$"));
}

TEST_CASE("The first failure of a test of pytest counts, even if its rerun passes") {
  const TestProgram program = program_after(pytest_framework(), "pytest.jsonl");
  CHECK(endings_of(program) == Endings{{"test_shop.py::test_passes", How::passed},
                                       {"test_shop.py::test_fails", How::assertion},
                                       {"test_shop.py::test_throws", How::exception},
                                       {"test_shop.py::test_skips", How::skipped},
                                       {"test_shop.py::test_wobbly", How::assertion}});
  CHECK(program.count == 5);
  CHECK(program.exit_code == 1);
}

TEST_CASE("Node's tests of one name stay apart, and a failed hook of their file is no test") {
  const TestProgram program = program_after(node_framework(), "node.jsonl");
  REQUIRE(program.tests.size() == 5);
  CHECK(program.count == 5);
  CHECK(program.tests.at(0).name == program.tests.at(1).name);
  CHECK(program.tests.at(1).qualifier == "jam");
  CHECK(program.tests.at(1).selected == 2);
  CHECK(program.outside.how == How::exception);
}

TEST_CASE("Each class that inherits a test of JUnit has its own, and a rerun is none") {
  const TestProgram program = program_after(junit_framework(), "junit.jsonl");
  CHECK(endings_of(program) == Endings{{"Contract$Inner.passes", How::passed},
                                       {"Contract$Inner.passes", How::passed},
                                       {"ShopTest.wobbly", How::assertion},
                                       {"ShopTest.skips", How::skipped}});
  CHECK(program.tests.at(0).selector != program.tests.at(1).selector);
  CHECK(program.count == 4);
}

TEST_CASE("The options of a script are not those of its interpreter") {
  for (const Words& command : {Words{"python", "-m", "pytest", "-E", "kafka"},
                               {"python", "-Bm", "pytest", "-I"},
                               {"python", "-mpytest", "-E"},
                               {"python", "-Werror::ImportWarning", "-X", "dev", "/bin/pytest", "-E"}})
    CHECK(recognises_command(pytest_framework(), command));
  for (const Words& command :
       {Words{"python", "-E", "-m", "pytest"}, {"python", "-X", "dev", "-sI", "run.py"}})
    CHECK_FALSE(recognises_command(pytest_framework(), command));
  CHECK(recognises_command(node_framework(), {"node", "--import", "tsx", "--test"}));
  CHECK_FALSE(recognises_command(node_framework(), {"node", "--no-warnings", "main.js", "--test"}));
}

TEST_CASE("A run below CTest keeps its own entry and those without a known program") {
  const std::vector<TestProgram> programs = {{.key = "tea", .command = {"./g", "--gtest_filter=Shop.passes"}},
                                             {.key = "jam", .command = {"./g", "--gtest_filter=Shop.skips"}}};
  CHECK(CtestEntries(stored_report("ctest.json"), programs).options_for(programs.front()) ==
        Words{"-R", R"(^tea \(green\)$|^prepare$)"});
  CHECK(CtestEntries("", programs).options_for(programs.front()).empty());
}

TEST_CASE("The summary of each runner gives its counts and names the tests that a rerun has rescued") {
  struct Row {
    const char* file;
    std::int64_t passed;
    std::int64_t skipped;
    std::set<std::string> failed{};
  };
  for (const Row& row : {Row{"pytest.txt", 1, 1, {"test_shop.py::test_wobbly"}},
                         {"surefire.txt", 3, 1, {"ShopTest.wobbly"}},
                         {"ctest.txt", 1, 0, {"wobbly"}},
                         {"jest.txt", 1, 0, {"wobbly"}},
                         {"google_test.txt", 1, 1, {"Shop.fails", "Shop.throws"}},
                         {"go_json.txt", 1, 2},
                         {"catch2.txt", 2, 0},
                         {"node.txt", 2, 3},
                         {"unittest.txt", 1, 1}}) {
    INFO(row.file);
    const RunnerSummary summary = stored_summary(row.file);
    CHECK(summary.passed == row.passed);
    CHECK(summary.skipped == row.skipped);
    CHECK(summary.failed_tests == row.failed);
    CHECK(summary.has_failure == !row.failed.empty());
  }
}

}  // namespace
}  // namespace wt::harness::launch
