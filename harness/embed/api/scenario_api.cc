// What the library does through the program: it runs scenario files, converts recordings and starts the
// scheduler.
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
#include "harness/host/system/test_run.h"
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

// Returns all that the program prints.
std::string output_of_program(std::vector<std::string> words) {
  words.insert(words.begin(), scenario_program());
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

// The result of a subcommand with --json, and the other lines that it has printed.
struct JsonOutput {
  wt::cluster::json::object outcome;
  std::string messages;
};

JsonOutput json_of_program(std::vector<std::string> words) {
  const std::vector<std::string> lines =
      absl::StrSplit(output_of_program(std::move(words)), '\n', absl::SkipEmpty());
  JsonOutput output;
  for (const std::string& line : lines) {
    const auto parsed = wt::cluster::parse_object(wt::as_utf8(line));
    if (parsed.ok()) output.outcome = *parsed;
    if (!parsed.ok()) output.messages += line + "\n";
  }
  return output;
}

// Returns the path in a form that the program cannot take for a flag.
std::string path_argument(const std::string& path) {
  return path.starts_with('-') ? "./" + path : path;
}

void require_input_file(const char* what, const std::string& path) {
  std::error_code ignored;
  if (std::filesystem::is_regular_file(wt::harness::to_path(path), ignored)) return;
  throw Error(ErrorCode::not_found, absl::StrCat("There is no ", what, " at '", wt::harness::printable(path),
                                                 "'. The working directory is '",
                                                 std::filesystem::current_path(ignored).string(), "'."));
}

// A scenario is deterministic, so only one that has failed is run with a timeline and a recording.
void explain_scenario(const std::string& path, ScenarioResult& result) {
  const wt::StatusOr<std::string> file =
      wt::harness::save_recording("", wt::harness::to_path(path).stem().string());
  if (!file.ok()) {
    result.report = output_of_program({"run", path}) + "No recording was kept, because " +
                    std::string(wt::message_of(file.status())) + ".\n";
    return;
  }
  result.report = output_of_program({"run", "--record", *file, path});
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
  require_input_file("scenario file", path);
  const std::string shown = wt::harness::printable(path);
  const std::string argument = path_argument(path);
  const auto [outcome, messages] = json_of_program({"run", "--json", argument});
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

ConversionResult convert_recording(const std::string& recording, const std::string& scenario,
                                   const ConversionOptions& options) {
  namespace fields = wt::harness::json_access;
  require_input_file("recording", recording);
  if (scenario.empty()) throw Error(ErrorCode::invalid_argument, "The scenario needs the name of a file.");
  std::vector<std::string> words = {"convert", "--json", path_argument(recording), "--out",
                                    path_argument(scenario)};
  if (!options.shrink.empty()) words.push_back("--shrink=" + options.shrink);
  for (const std::string& match : options.matches) words.insert(words.end(), {"--match", match});
  const auto [outcome, messages] = json_of_program(std::move(words));
  if (outcome.empty()) {
    throw Error(ErrorCode::invalid_argument,
                "The recording '" + wt::harness::printable(recording) + "' was not converted. " + messages);
  }
  return {.exit_code = fields::number_at<int>(outcome, "exit_code", -1),
          .reproduces = fields::flag_at(outcome, "reproduces"),
          .notes = fields::texts_at(outcome, "notes"),
          .missing = fields::texts_at(outcome, "missing"),
          .report = messages};
}

void detail::restart_below_scheduler(char** arguments) {
  if (wt::harness::is_in_test_run() || *arguments == nullptr) return;
  for (char** argument = arguments + 1; *argument != nullptr; ++argument) {
    const std::string_view word = *argument;
    if (word.starts_with("--list-") || word == "--gtest_list_tests") return;
  }
  const std::string problem = wt::harness::start_test_run(scenario_program(), arguments);
  if (!problem.empty())
    std::fprintf(stderr, "wavetank: This test runs without the scheduler, because %s\n", problem.c_str());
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
