// Reads what the user's commands have printed: the failure of a test, and the output of --check.
#pragma once

#include <string>
#include <vector>

namespace wt::harness::explore {

std::vector<std::string> last_lines(const std::string& text, std::size_t count);

// Returns the failed assertion of a common test runner, or else the last lines.
std::vector<std::string> failure_excerpt(const std::string& output);
// The excerpt without the words that differ between runs, such as numbers and paths.
std::string failure_signature(const std::string& output);
// Whether the test may have failed because a process that it started has ended. A silent failure may be one.
bool may_concern_process(const std::string& output);
// Whether the test has printed the error that the fault `refuse` gives.
bool names_refusal(const std::string& output);

struct CheckOutput {
  int exit_code = 0;
  std::string text;
  std::string errors;    // They are shown, but not compared.
  bool stopped = false;  // Explore has ended the check, because it took too long or printed too much.
};
// Returns "- LINE" for each line that only `expected` has, and "+ LINE" for each that only `actual` has. The
// order of lines does not count, because a query without ORDER BY has none.
std::vector<std::string> differing_lines(const CheckOutput& expected, const CheckOutput& actual);

}  // namespace wt::harness::explore
