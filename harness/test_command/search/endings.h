// The words for the way in which a test has ended.
#pragma once

#include <functional>

#include "harness/search/outcome.h"
#include "harness/test_command/search/suite.h"

namespace wt::harness::launch {

// "test_orders fails at test_shop.py:12: assert 2 == 1"
std::string ending_sentence(const SuiteTest& test, const TestEnding& ending);
// Failures of one test with the same place count as one. It is the line of the assertion, if that is known.
std::string place_of(const TestEnding& ending);
// Returns what the failures of one finding share. It has the text of a line instead of its number, so that it
// survives an edit elsewhere in the file.
std::string ending_cause(const SuiteTest& test, const TestEnding& ending);
// Returns the start of a sanitizer's report. Without one it returns the end of the output, unless the
// framework has said where the test failed.
std::vector<std::string> telling_output(const AloneRun& run);
// Appends the diagnosis of the outcome's recording to its timeline, and gives that recording a lasting place.
// `passing_run` returns the path of a recording in which the test passes, or nothing. What holds there too is
// left out.
void add_diagnosis(search::Outcome& outcome, const std::function<std::string()>& passing_run);
// Says how a run without faults has failed, or returns nothing.
std::string failure_alone(const SuiteTest& test, const AloneRun& run);

}  // namespace wt::harness::launch
