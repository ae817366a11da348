#include "harness/test_command/build_tools.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "harness/core/timeline/text.h"
#include "harness/host/system/child.h"
#include "harness/host/system/linux/process_tree.h"
#include "harness/host/system/scratch.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/program.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {
namespace {

using Words = std::vector<std::string>;

bool starts_as(const Words& command, const char* program, const char* verb) {
  return command.size() > 1 && std::filesystem::path(command[0]).filename() == program && command[1] == verb;
}

bool is_maven(const Words& command) {
  const std::string name = command.empty() ? "" : std::filesystem::path(command[0]).filename().string();
  return name == "mvn" || name == "mvnw";
}

// Removes the option, and returns its value.
std::string take_go_launcher(Words& command) {
  for (auto word = command.begin(); word != command.end() && *word != "-args"; ++word) {
    const std::string name = word->substr(0, word->find('='));
    if (name != "-exec" && name != "--exec") continue;
    const bool has_value = name != *word;
    if (!has_value && word + 1 == command.end()) break;
    std::string value = has_value ? word->substr(name.size() + 1) : word[1];
    command.erase(word, word + (has_value ? 1 : 2));
    return value;
  }
  return "";
}

// shell_quoted() may use a form that only Bash knows.
std::string for_posix_shell(const Words& words) {
  std::string line;
  for (const std::string& word : words)
    absl::StrAppend(&line, " '", absl::StrReplaceAll(word, {{"'", "'\\''"}}), "'");
  return line;
}

std::filesystem::path java_of_maven() {
  const char* const home = std::getenv("JAVA_HOME");
  return std::filesystem::canonical(
      process::find_program(home == nullptr || *home == '\0' ? "java" : absl::StrCat(home, "/bin/java"), ".",
                            process::inherited_variables()));
}

// `serve` starts in this folder, for its relative paths, and the test program in that which its tool has
// chosen.
std::string launcher_script(const TestRun& run, const Words& serve, const Words& program,
                            const std::string& mark) {
  Words own = run.options();
  own.insert(own.begin(), own_program());
  // The build tool has taken the standard streams.
  if (!run.debugger.empty())
    own.insert(own.end(), {"--debugger", absl::StrCat(run.debugger, ::isatty(STDIN_FILENO) != 0
                                                                        ? " </dev/tty >/dev/tty 2>&1"
                                                                        : " </dev/null >&2")});
  own.insert(own.end(), {kLaunchedFlag, "--"});
  std::string script = absl::StrCat("#!/bin/sh\n: >", for_posix_shell({mark}), "\n");
  if (!serve.empty())
    absl::StrAppend(&script, "cd", for_posix_shell({std::filesystem::current_path()}), "\n");
  return absl::StrCat(script, "exec", for_posix_shell(own), for_posix_shell(serve),
                      serve.empty() ? "" : R"( env -C "$OLDPWD" PWD="$OLDPWD")", for_posix_shell(program),
                      " \"$@\"\n");
}

int run_outside(const Words& command) {
  StatusOr<Child> child = Child::start(command, {});
  if (!child.ok()) {
    tell_user(std::string(message_of(child.status())));
    return kExitNotFound;
  }
  while (!child->exit_code() && ending_signal() == 0) {
    siginfo_t ended{};
    ::waitid(P_ALL, 0, &ended, WEXITED | WNOWAIT);
  }
  const int code = child->end();
  return ending_signal() != 0 ? 128 + ending_signal() : code;
}

}  // namespace

std::optional<int> run_with_build_tool(const TestRun& run) {
  namespace fs = std::filesystem;
  const auto dashes = std::ranges::find(run.command, "--");
  const bool serves = starts_as(run.command, "wavetank", "serve") && dashes != run.command.end();
  const Words serve(run.command.begin(), serves ? dashes + 1 : run.command.begin());
  Words tool(run.command.begin() + std::ssize(serve), run.command.end());
  if (!starts_as(tool, "go", "test") && !is_maven(tool)) return std::nullopt;

  // Surefire wants its launcher to look like a JDK.
  const Scratch folder("launcher");
  if (!folder.exists()) process::throw_system_problem("creating a temporary folder", errno);
  const std::string launcher = folder.path() + "/bin/java";
  const std::string mark = folder.path() + "/used";
  Words program;
  if (is_maven(tool)) {
    program = {java_of_maven()};
    fs::create_symlink(java_of_maven().parent_path().parent_path() / "release", folder.path() + "/release");
    tool.insert(tool.begin() + 1, "-Djvm=" + launcher);
  } else if (take_go_launcher(tool).empty()) {
    tool.insert(tool.begin() + 2, "-exec='" + launcher + "'");
  } else {
    throw process::Problem{"process.start",
                           "has the option -exec, which 'wavetank test' needs for itself. Leave it out."};
  }
  fs::create_directory(folder.path() + "/bin");
  std::ofstream(launcher) << launcher_script(run, serve, program, mark);
  fs::permissions(launcher, fs::perms::owner_all);

  const int code = run_outside(tool);
  if (fs::exists(mark) || ending_signal() != 0 || code == kExitNotFound) return code;
  tell_user(absl::StrCat("No test has run in the simulation.",
                         is_maven(tool) ? " Surefire must fork, and the POM must not set its jvm." : ""));
  return code == 0 ? kExitNotSimulated : code;
}

std::vector<std::string> lasting_command(const std::vector<std::string>& command) {
  if (!command.front().ends_with(".test")) return command;
  std::optional<Launch> parent = launch_of(::getppid());
  if (!parent || !starts_as(parent->arguments, "go", "test")) return command;
  take_go_launcher(parent->arguments);
  return parent->arguments;
}

}  // namespace wt::harness::launch
