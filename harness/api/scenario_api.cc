// Runs scenario files through the program (include/wavetank/scenario.h).
#include <absl/cleanup/cleanup.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "harness/journal/json_access.h"
#include "harness/system/kept_recordings.h"
#include "harness/timeline/text.h"
#include "sim/cluster/json_fields.h"
#include "sim/formats/text/utf8.h"
#include "wavetank/frameworks.h"
#include "wavetank/scenario.h"

namespace wavetank {
inline namespace v1 {
namespace {

std::string scenario_program() {
  if (const char* const named = std::getenv("WAVETANK_PROGRAM"); named != nullptr && *named != '\0')
    return named;
  Dl_info library{};
  if (::dladdr(reinterpret_cast<void*>(&scenario_program), &library) == 0) return "wavetank";
  // These are its places in a project's build folder, beside lib/, and beside a folder such as
  // lib/x86_64-linux-gnu/.
  for (const char* const place : {"wavetank-program", "../bin/wavetank", "../../bin/wavetank"}) {
    const std::filesystem::path program = std::filesystem::path(library.dli_fname).parent_path() / place;
    if (::access(program.c_str(), X_OK) == 0) return program.string();
  }
  return "wavetank";
}

// Returns all that `wavetank run` prints.
std::string output_of_run(std::vector<std::string> words) {
  words.insert(words.begin(), {scenario_program(), "run"});
  std::vector<char*> arguments(words.size() + 1);
  std::ranges::transform(words, arguments.begin(), [](std::string& word) { return word.data(); });
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    throw Error(ErrorCode::stopped, "Cannot create a pipe: " + std::generic_category().message(errno) + ".");
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
  ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDERR_FILENO);
  pid_t child = 0;
  const int error = ::posix_spawnp(&child, arguments[0], &actions, nullptr, arguments.data(), environ);
  ::posix_spawn_file_actions_destroy(&actions);
  ::close(ends[1]);
  const absl::Cleanup reap = [&] {
    ::close(ends[0]);
    while (error == 0 && ::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
    }
  };
  if (error != 0) {
    throw Error(ErrorCode::not_found,
                absl::StrCat("Scenarios need the program '", words[0],
                             "', which cannot start: ", std::generic_category().message(error),
                             ". Install it on PATH, or name it in WAVETANK_PROGRAM. In CMake, "
                             "add_dependencies(YOUR_TESTS wavetank::program) builds it."));
  }
  std::string output;
  for (std::array<char, 4096> part{};;) {
    const ssize_t count = ::read(ends[0], part.data(), part.size());
    if (count == 0 || (count < 0 && errno != EINTR)) return output;
    if (count > 0) output.append(part.data(), static_cast<std::size_t>(count));
  }
}

// A scenario is deterministic, so only one that has failed is run with a timeline and a recording.
void explain_scenario(const std::string& path, ScenarioResult& result) {
  const wt::StatusOr<std::string> file =
      wt::harness::save_recording("", std::filesystem::path(path).stem().string());
  if (!file.ok()) {
    result.report = output_of_run({path}) + "No recording was kept, because " +
                    std::string(wt::message_of(file.status())) + ".\n";
    return;
  }
  result.report = output_of_run({"--record", *file, path});
  std::error_code ignored;
  if (std::filesystem::is_empty(*file, ignored)) {
    std::filesystem::remove(*file, ignored);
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
  if (!std::filesystem::is_regular_file(path, ignored)) {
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
  std::vector<std::string> paths;
  std::error_code error;
  const std::filesystem::recursive_directory_iterator end;
  for (std::filesystem::recursive_directory_iterator at(folder, error); at != end; at.increment(error)) {
    if (at->path().extension() == ".textproto") paths.push_back(at->path().string());
  }
  if (error || paths.empty()) paths.push_back(folder);
  std::stable_sort(paths.begin(), paths.end());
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
