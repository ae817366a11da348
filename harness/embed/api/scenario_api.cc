// Runs scenario files through the program (include/wavetank/scenario.h).
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "harness/core/journal/json_access.h"
#include "harness/core/journal/paths.h"
#include "harness/core/text/text.h"
#include "harness/host/system/child.h"
#include "harness/host/system/environment.h"
#include "harness/host/system/file_names.h"
#include "harness/host/system/kept_recordings.h"
#include "harness/host/system/this_process.h"
#include "sim/cluster/json_fields.h"
#include "sim/formats/text/utf8.h"
#include "wavetank/frameworks.h"
#include "wavetank/scenario.h"

namespace wavetank {
inline namespace v1 {
namespace {

std::string scenario_program() {
  const std::string named = wt::harness::environment_variable("WAVETANK_PROGRAM");
  return named.empty() ? wt::harness::program_of_library().value_or("wavetank") : named;
}

// Returns all that `wavetank run` prints.
std::string output_of_run(std::vector<std::string> words) {
  words.insert(words.begin(), {scenario_program(), "run"});
  wt::StatusOr<std::string> output = wt::harness::output_of_command(words);
  if (output.ok()) return *std::move(output);
  const std::string reason(wt::message_of(output.status()));
  if (output.status().code() != wt::StatusCode::kNotFound)
    throw Error(ErrorCode::stopped, "Cannot create a pipe: " + reason + ".");
  throw Error(ErrorCode::not_found,
              absl::StrCat("Scenarios need the program '", words[0], "', which cannot start: ", reason,
                           ". Install it on PATH, or name it in WAVETANK_PROGRAM. In CMake, "
                           "add_dependencies(YOUR_TESTS wavetank::program) builds it."));
}

// A scenario is deterministic, so only one that has failed is run with a timeline and a recording.
void explain_scenario(const std::string& path, ScenarioResult& result) {
  const wt::StatusOr<std::string> file =
      wt::harness::save_recording("", wt::harness::to_path(path).stem().string());
  if (!file.ok()) {
    result.report = output_of_run({path}) + "No recording was kept, because " +
                    std::string(wt::message_of(file.status())) + ".\n";
    return;
  }
  result.report = output_of_run({"--record", *file, path});
  std::error_code ignored;
  if (std::filesystem::is_empty(wt::harness::to_path(*file), ignored)) {
    std::filesystem::remove(wt::harness::to_path(*file), ignored);
    return;
  }
  wt::harness::prune_recordings(*file);
  result.recording = *file;
  result.report += wt::harness::recording_commands(*file);
}

}  // namespace

ScenarioResult run_scenario(const std::string& path) {
  namespace fields = wt::harness::json_access;
  std::error_code ignored;
  const std::string shown = wt::harness::printable(path);
  if (!std::filesystem::is_regular_file(wt::harness::to_path(path), ignored)) {
    throw Error(ErrorCode::not_found,
                absl::StrCat("There is no scenario file at '", shown, "'. The working directory is '",
                             std::filesystem::current_path(ignored).string(), "'."));
  }
  const std::string argument = path.starts_with('-') ? "./" + path : path;
  const std::vector<std::string> lines =
      absl::StrSplit(output_of_run({"--json", argument}), '\n', absl::SkipEmpty());
  wt::cluster::json::object outcome;
  std::string messages;
  for (const std::string& line : lines) {
    const auto parsed = wt::cluster::parse_object(wt::as_utf8(line));
    if (parsed.ok()) outcome = *parsed;
    if (!parsed.ok()) messages += line + "\n";
  }
  ScenarioResult result{fields::text_at(outcome, "name"), fields::text_at(outcome, "check"),
                        fields::number_at<int>(outcome, "line", 0)};
  if (result.check == "file" || (result.ok() && fields::number_at<int>(outcome, "exit_code", -1) != 0))
    throw Error(ErrorCode::invalid_argument, "The scenario '" + shown + "' did not run. " + messages);
  if (!result.ok()) {
    explain_scenario(argument, result);
    return result;
  }
  std::fputs(messages.c_str(), stderr);
  result.report = "ok    " + shown + "\n";
  if (const auto* const left_out = outcome.if_contains("not_judged")) {
    for (const auto& sentence : left_out->as_array()) result.report += fields::text_of(sentence) + "\n";
  }
  return result;
}

std::vector<std::string> detail::scenario_files(const std::string& folder) {
  std::error_code error;
  std::vector<std::string> paths = wt::harness::files_below(folder, ".textproto", error);
  if (error || paths.empty()) paths.insert(paths.begin(), folder);
  return paths;
}

std::optional<detail::Assertion> detail::scenario_failure(const std::string& path) {
  try {
    const ScenarioResult result = run_scenario(path);
    if (result.ok()) return std::nullopt;
    return Assertion{path, result.line, result.report};
  } catch (const Error& error) {
    return Assertion{path, 1, error.what()};
  }
}

}  // namespace v1
}  // namespace wavetank
