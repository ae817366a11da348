#include "harness/test_command/frameworks/runner_summary.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>

#include <utility>
#include "harness/test_command/frameworks/framework.h"

namespace wt::harness::launch {
namespace {

constexpr std::size_t kMaxSummary_bytes = 400;

const RE2& compiled_pattern(const char* pattern) {
  static std::map<std::string, RE2> all;
  const char* const text = pattern == nullptr ? R"(([^\s\S]))" : pattern;
  return all.try_emplace(text, text).first->second;
}

}  // namespace

OutputReader::OutputReader() {
  for (const Framework* framework : all_frameworks()) readers_.push_back(framework->summary_reader(summary_));
}

void OutputReader::take(int descriptor, std::string_view text) {
  std::string& line = open_lines_[descriptor == 1 ? 0 : 1];
  for (;;) {
    const std::size_t end = text.find('\n');
    if (line.size() <= kMaxSummary_bytes) line += text.substr(0, end);
    if (end == std::string_view::npos) return;
    take_line(std::exchange(line, {}));
    text.remove_prefix(end + 1);
  }
}

void OutputReader::take_line(std::string line) {
  static const RE2 kColour(R"(\x1b\[[\d;]*m|\r)");
  if (line.size() > kMaxSummary_bytes) return;
  RE2::GlobalReplace(&line, kColour, "");
  for (const SummaryReader& reader : readers_) reader(line);
}

RunnerSummary OutputReader::finish() {
  for (std::string& line : open_lines_) take_line(std::exchange(line, {}));
  return summary_;
}

RunnerSummary RunnerSummary::of(std::istream& output, const SummaryReader& other_reader) {
  OutputReader reader;
  for (std::string line; std::getline(output, line);) {
    if (other_reader) other_reader(line);
    reader.take_line(line);
  }
  return reader.finish();
}

void RunnerSummary::add(std::int64_t more_passed, std::int64_t more_skipped) {
  passed = std::max<std::int64_t>(0, passed.value_or(0) + more_passed);
  skipped += more_skipped;
}

void RunnerSummary::add_failure(const std::string& test) {
  constexpr std::size_t kMaxNames = 1000;
  has_failure = true;
  if (failed_tests.size() < kMaxNames) failed_tests.insert(test);
}

SummaryReader RunnerSummary::reader_of(const SummaryPatterns& patterns) {
  return [this, includes_skipped = patterns.passed_includes_skipped,
          &counts = compiled_pattern(patterns.counts), &passes = compiled_pattern(patterns.passed),
          &skips = compiled_pattern(patterns.skipped), &failure = compiled_pattern(patterns.failure),
          &failed_test = compiled_pattern(patterns.failed_test)](const std::string& line) {
    has_failure = has_failure || RE2::PartialMatch(line, failure);
    if (std::string test; RE2::PartialMatch(line, failed_test, &test)) add_failure(test);
    if (!RE2::PartialMatch(line, counts)) return;
    int more_passed = 0;
    int more_skipped = 0;
    RE2::PartialMatch(line, passes, &more_passed);
    RE2::PartialMatch(line, skips, &more_skipped);
    add(includes_skipped ? more_passed - more_skipped : more_passed, more_skipped);
  };
}

}  // namespace wt::harness::launch
