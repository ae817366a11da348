#include "harness/test_command/runner_reports.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_split.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "harness/core/text/text.h"
#include "harness/host/system/environment.h"
#include "harness/process/supervisor/overlay.h"

namespace wt::harness::launch {
namespace {

namespace fs = std::filesystem;

using Words = std::vector<std::string>;

bool is_below(const std::string& path, const std::string& folder) {
  return (path + "/").starts_with(folder.ends_with('/') ? folder : folder + "/");
}

// Returns the values of the options and variables that name a report, and the targets of redirections.
Words outputs_named_in(const Words& words) {
  static const RE2 kNamesOutput(
      R"((?s)(?:--?(?:o|out|output|output-?(?:[fF]ile|junit|log)[\w.]*|junit-?xml|html|log-file|[\w-]*report[\w-]*)"
      R"(|alluredir|coverage[.-]?(?:reports)?-?[dD]ir(?:ectory)?|gtest_output|benchmark-json|test\.(?:\w*profile|trace)))"
      R"(|GTEST_OUTPUT|XML_OUTPUT_FILE|COVERAGE_FILE|NODE_V8_COVERAGE|GOCOVERDIR|JEST_JUNIT_OUTPUT_(?:DIR|FILE))"
      R"(|GITHUB_STEP_SUMMARY|(?:.*[|/])?tee)(?:=(.*))?|[^<>]*>>?(.*))");
  // As in `xml:report.xml`, and in Catch2's `junit::out=report.xml`.
  static const RE2 kFormat(R"(^(?:\w+::out=|[\w-]+:))");
  Words outputs;
  for (auto word = words.begin(); word != words.end(); ++word) {
    std::string value;
    std::string target;
    if (!RE2::FullMatch(*word, kNamesOutput, &value, &target)) continue;
    value += target;
    auto next = word + 1;
    if (next != words.end() && *next == "-a") ++next;
    if (value.empty() && next != words.end()) value = *next;
    RE2::Replace(&value, kFormat, "");
    if (!value.empty()) outputs.push_back(value);
  }
  return outputs;
}

Words named_outputs(const Words& command) {
  Words words = command;
  for (const std::string& variable : environment_with({})) {
    if (!variable.ends_with('=')) words.push_back(variable);
  }
  Words outputs = outputs_named_in(words);
  // A word may be a script for a shell.
  Words lines = command;
  lines.push_back(environment_variable("PYTEST_ADDOPTS"));
  for (const std::string& line : lines) {
    std::ranges::copy(
        outputs_named_in(absl::StrSplit(line, absl::ByAnyChar(" \t\n;'\"()"), absl::SkipEmpty())),
        back_inserter(outputs));
  }
  std::error_code ignored;
  for (std::string& output : outputs) output = fs::weakly_canonical(fs::absolute(output, ignored), ignored);
  // All that a test leaves would be below such a folder.
  const std::string working = fs::current_path(ignored);
  std::erase_if(outputs, [&working](const std::string& output) { return is_below(working, output); });
  return outputs;
}

bool has_name_of_report(const std::string& path) {
  static const RE2 kName(
      R"(/(?:\.coverage(?:\.[^/]+)?|assets/style\.css|[^/]*\.wtj|coverage/.*\.(?:html|css|js|json|info|xml|png))$)"
      R"(|/(?:htmlcov|\.nyc_output|allure-results|(?:surefire|failsafe)-reports|test-results|TestResults|build/reports)"
      R"(|site/jacoco)/|/Testing/(?:TAG$|Temporary/LastTest|\d{8}-\d{4}/))");
  return RE2::PartialMatch(path, kName);
}

// A runner's configuration file can send its reports anywhere.
bool has_content_of_report(const fs::path& file) {
  constexpr std::size_t kHead_bytes = 32 << 10;
  static const RE2 kStart(
      R"(\A\s*(?:<[?!][^>]*>\s*)*<(?:testsuites?|coverage|Catch|Catch2TestRun|TestRun|testExecutions|assemblies|test-run)[\s>])"
      R"(|\A\s*(?:<\?[^>]*>\s*)?<!DOCTYPE report PUBLIC "-//JACOCO|\A(?i:<!DOCTYPE html)(?s:.*)pytest-html)"
      R"(|\A\{\s*"(?:created": [\d.]+, "duration|pytest_version|meta": \{\s*"(?:format": \d+,\s*")?version": "[^"]*",\s*"timestamp)"
      R"(|num\w*Test|tests": \d+,\s*"failures)|\ATAP version|\Amode: (?:set|count|atomic)\n|\A(?:TN:.*\n)?SF:|\A\x01\xC0\xC0)",
      RE2::Latin1);
  std::string head(kHead_bytes, '\0');
  head.resize(static_cast<std::size_t>(std::ifstream(file).read(head.data(), std::ssize(head)).gcount()));
  return RE2::PartialMatch(head, kStart);
}

// The seed draws such a folder's name again, and the next run would then find it.
bool needs_drawn_folder(const fs::path& path) {
  static const RE2 kDrawn("[[:xdigit:]]{8}");
  std::error_code ignored;
  for (fs::path folder = path.parent_path(); !fs::exists(folder, ignored) && folder.has_relative_path();
       folder = folder.parent_path()) {
    if (RE2::PartialMatch(folder.filename().string(), kDrawn) && folder.parent_path().filename() != "Testing")
      return true;
  }
  return false;
}

}  // namespace

std::set<std::string> deliver_reports(const fs::path& copies, const Words& command,
                                      std::set<std::string>& warnings) {
  std::error_code error;
  std::set<std::string> paths;
  for (fs::recursive_directory_iterator entry(copies, fs::directory_options::skip_permission_denied, error);
       entry != fs::end(entry); entry.increment(error)) {
    const std::string path = entry->path().string().substr(copies.string().size());
    if (fs::is_regular_file(entry->symlink_status(error)) && !path.ends_with(process::kUsersEntries))
      paths.insert(path);
  }
  if (paths.empty()) return paths;
  const Words named = named_outputs(command);
  const std::string working = fs::current_path(error);
  std::erase_if(paths, [&](const std::string& path) {
    const fs::path copy = copies.string() + path;
    // The folders above the project say nothing of a file.
    const std::string name = is_below(path, working) && working != "/" ? path.substr(working.size()) : path;
    if (std::ranges::none_of(named, std::bind_front(&is_below, path)) &&
        (!(has_name_of_report(name) || has_content_of_report(copy)) || needs_drawn_folder(path)))
      return true;
    fs::create_directories(fs::path(path).parent_path(), error);
    fs::copy_file(copy, path, fs::copy_options::overwrite_existing, error);
    if (error) warnings.insert("The report '" + printable(path) + "' cannot be written: " + error.message());
    if (error) return true;
    for (fs::path gone = copy; gone != copies && fs::remove(gone, error);) gone = gone.parent_path();
    return false;
  });
  return paths;
}

}  // namespace wt::harness::launch
