// The lines of a test's or a service's output that a report quotes.
#include "harness/search/command_output.h"

#include "harness/search/summary.h"
#include "tests/catch.h"

namespace wt::harness::search::command_output_test {
namespace {

using Texts = std::vector<std::string>;

TEST_CASE("A report quotes the failed assertion and not the noise around it") {
  CHECK(failure_excerpt(
            "    def test():\n>       assert sent == 10\nE       assert 9 == 10\n\nt.py:3: AssertionError\n"
            "--- Captured stderr call ---\nYou are running as root!\n1 failed in 40s\n") ==
        Texts{">       assert sent == 10", "E       assert 9 == 10"});
  const std::string python =
      "log\nTraceback (most recent call last):\n  File \"t.py\", line 7, in <module>\n"
      "    assert service.poll() is None\n           ^^^^^^\nAssertionError: 4711\nlog\n";
  CHECK(failure_excerpt(python) == Texts{"    assert service.poll() is None", "AssertionError: 4711"});
  const std::string node = "warning\nAssertionError [ERR_ASSERTION]: 5 == 6\n    at run (node:assert:1)\n";
  CHECK(failure_excerpt(node) == Texts{"AssertionError [ERR_ASSERTION]: 5 == 6"});
  CHECK(failure_excerpt("one\ntwo\n") == Texts{"one", "two"});
  CHECK(failure_excerpt("code: 'ERR_ASSERTION'\nexpected:\n1\n2\n3\n4\n5\n6\n7\nactual:\n  1\noperator: x\n")
            .back() == "actual: 1");
}

TEST_CASE("A report quotes once what the service does not print without faults") {
  CHECK(unusual_lines("12:07 stored 5\nthe store is broken\n12:08 stored 6\nthe store is broken\n",
                      "09:00 stored 1\n") == Texts{"the store is broken"});
  CHECK(unusual_lines("\x1b[0;31mred\x1b[m, \x1b[2J \x1b[", "") == Texts{"red, \x1b[2J \x1b["});
}

TEST_CASE("A report has one limit, and no advice to accept a double effect") {
  Summary summary;
  summary.limits = {"First.", "Second."};
  CHECK(introduction_text(summary) == "limit     First. --list shows 1 more limit.\n");
  summary.findings.emplace_back().example.verdict = {VerdictKind::test_fails, "", "", "", "redelivered"};
  CHECK_THAT(results_text(summary), !Catch::Contains("--allow"));
}

}  // namespace
}  // namespace wt::harness::search::command_output_test
