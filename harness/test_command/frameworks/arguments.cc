#include "harness/test_command/frameworks/arguments.h"

#include <re2/re2.h>

#include <utility>

namespace wt::harness::launch {
namespace {

using Arguments = std::vector<std::string>;

// The files of `go test` are gone when a test runs alone, and the search has a time limit of its own.
void drop_go_reporting(Arguments& arguments) {
  take_options(arguments, R"(--?test\.(testlogfile|gocoverdir|outputdir|\w*profile|timeout|count))");
  std::erase_if(arguments, [](const std::string& word) {
    return RE2::FullMatch(word, R"(--?test\.(v|failfast)(=.*)?)");
  });
}

void drop_catch2_reporting(Arguments& arguments) {
  take_options(arguments, "-[rov]|--(reporter|out|verbosity)");
}

// A word behind an unknown option may be the value of one that the program has added.
void drop_catch2_selection(Arguments& arguments) {
  static const RE2 kSwitch(
      "-[sbeia#]+|--(success|break|nothrow|invisibles|abort|filenames-as-tags|skip-benchmarks|allow-running-"
      "no-tests)|-.*=.*");
  take_options(arguments, "-f|--(input-file|shard-count|shard-index)");
  bool is_value = false;
  for (std::string& word : std::exchange(arguments, {})) {
    const bool is_option = word.starts_with('-');
    if (std::exchange(is_value, is_option && !RE2::FullMatch(word, kSwitch)) || is_option)
      arguments.push_back(std::move(word));
  }
}

}  // namespace

std::string take_options(Arguments& arguments, const std::string& names) {
  const RE2 pattern(names);
  std::string value;
  bool is_value = false;
  for (std::string& word : std::exchange(arguments, {})) {
    const std::size_t sign = word.find('=');
    if (std::exchange(is_value, false)) {
      value = word;
    } else if (RE2::FullMatch(word.substr(0, sign), pattern)) {
      is_value = sign == std::string::npos;
      value = word.substr(sign + 1);
    } else {
      arguments.push_back(std::move(word));
    }
  }
  return value;
}

Arguments listing_arguments(Framework framework, Arguments given, const std::string& report) {
  if (framework == Framework::go) {
    const std::string filter = take_options(given, R"(--?test\.run)");
    given.insert(given.begin(), "-test.list=(?:)" + filter.substr(0, filter.find('/')));
  } else if (framework == Framework::google_test) {
    given.insert(given.end(), {"--gtest_list_tests", "--gtest_output=json:" + report});
  } else {
    drop_catch2_reporting(given);
    if (framework == Framework::catch2_v2) given.emplace_back("--list-test-names-only");
    if (framework == Framework::catch2_v3)
      given.insert(given.end(), {"--list-tests", "--verbosity", "quiet", "--out", report});
  }
  return given;
}

Arguments running_arguments(Framework framework, Arguments given, const std::string& report,
                            const std::string& test) {
  if (framework == Framework::go) {
    drop_go_reporting(given);
    given.insert(given.begin(), "-test.v=test2json");
    if (test.empty()) return given;
    const std::string filter = take_options(given, R"(--?test\.run)");
    given.insert(given.begin(),
                 "-test.run=^" + test + "$" + filter.substr(std::min(filter.find('/'), filter.size())));
  } else if (framework == Framework::google_test) {
    // The shim knows the start of a test by its plain line.
    std::erase_if(given,
                  [](const std::string& word) { return RE2::FullMatch(word, "--gtest_(color|brief).*"); });
    given.insert(given.end(), {"--gtest_repeat=1", "--gtest_output=json:" + report});
    if (!test.empty()) given.push_back("--gtest_filter=" + test);
  } else {
    drop_catch2_reporting(given);
    if (!test.empty()) {
      drop_catch2_selection(given);
      RE2::GlobalReplace(&given.emplace_back(test), R"([\\,\[\]"]|^[-~/])", R"(\\\0)");
    }
    given.insert(given.end(), {"--reporter", "xml", "--out", report});
  }
  return given;
}

}  // namespace wt::harness::launch
