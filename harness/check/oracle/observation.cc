#include "harness/check/oracle/observation.h"

#include <absl/strings/str_split.h>

#include <algorithm>
#include <iterator>

#include "harness/core/text/text.h"

namespace wt::harness::oracle {

std::vector<std::string> lines_only_in(const CheckOutput& one, const CheckOutput& other) {
  const auto sorted_lines = [](const CheckOutput& output) {
    std::vector<std::string> lines = absl::StrSplit(output.text, '\n', absl::SkipWhitespace());
    if (output.exit_code != 0) lines.push_back("(exit code " + std::to_string(output.exit_code) + ")");
    std::ranges::stable_sort(lines);
    return lines;
  };
  std::vector<std::string> rest;
  std::ranges::set_difference(sorted_lines(one), sorted_lines(other), std::back_inserter(rest));
  return rest;
}

std::vector<std::string> differing_lines(const CheckOutput& expected, const CheckOutput& actual) {
  constexpr std::size_t kMostLines = 8;
  constexpr std::size_t kMostLine_bytes = 200;
  std::vector<std::string> differences;
  const auto add = [&](const char* sign, const std::vector<std::string>& lines) {
    for (std::size_t i = 0; i < std::min(lines.size(), kMostLines); ++i)
      differences.push_back(shortened(sign + lines[i], kMostLine_bytes));
    if (lines.size() > kMostLines)
      differences.push_back(sign + ("(and " + std::to_string(lines.size() - kMostLines) + " more)"));
  };
  add("- ", lines_only_in(expected, actual));
  add("+ ", lines_only_in(actual, expected));
  return differences;
}

Symptom check_symptom(const CheckOutput& expected, const CheckOutput& actual) {
  if (actual.exit_code != expected.exit_code) return Symptom::check_fails;
  const bool lacks = !lines_only_in(expected, actual).empty();
  if (lines_only_in(actual, expected).empty()) return lacks ? Symptom::check_lacks_lines : Symptom::none;
  return lacks ? Symptom::check_has_other_lines : Symptom::check_has_more_lines;
}

}  // namespace wt::harness::oracle
