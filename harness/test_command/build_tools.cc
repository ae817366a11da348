#include "harness/test_command/build_tools.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "harness/core/text/text.h"
#include "harness/host/system/child.h"
#include "harness/host/system/environment.h"
#include "harness/host/system/linux/descriptor.h"
#include "harness/host/system/linux/process_tree.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/program.h"
#include "harness/process/supervisor/result_caches.h"
#include "harness/process/supervisor/workspace.h"
#include "harness/test_command/frameworks/test_report.h"
#include "harness/test_command/run_facts.h"
#include "harness/test_command/run_outside.h"
#include "harness/test_command/surefire.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {
namespace {

bool starts_as(const Words& command, const char* program, const char* verb) {
  return command.size() > 1 && std::filesystem::path(command[0]).filename() == program && command[1] == verb;
}

// Surefire wants its launcher to look like a JDK.
constexpr const char* kLauncher = "/bin/java";

// Gradle checks that a task's `executable` is that of its toolchain. So the real Java starts, and the
// preloaded shim passes it to the launcher. One worker at a time gets its `stop` without waiting for another.
// A task that starts a program may be a test, or may generate files that would stay private.
constexpr const char* kGradleLauncherScript = R"(def folder = System.getProperty('wavetank.launcher')
def named = startParameter.taskNames.collect { it.replaceAll('.*:', '') }
def launch = { task ->
  if (task instanceof Test) task.maxParallelForks = 1
  task.environment(')" WT_LAUNCHER_VARIABLE R"(', folder + '/bin/java')
  task.environment('LD_PRELOAD', folder + '/shim.so:' + (task.environment['LD_PRELOAD'] ?: ''))
}
beforeProject { project ->
  project.tasks.withType(Test).configureEach { it.doFirst(launch) }
  [JavaExec, Exec].each { type ->
    project.tasks.withType(type).configureEach { task ->
      if (task.name in named || !Boolean.getBoolean('wavetank.isolated')) task.doFirst(launch)
      else task.doFirst { println "wavetank: warning: The task $it.path runs in real time. If it is a test, name it in the command." }
    }
  }
}
)";

enum class Tool : std::uint8_t { none, go, cargo, maven, gradle };

// Returns the end unless the command is `cargo test`.
Words::const_iterator verb_of_cargo_test(const Words& command) {
  auto word = command.begin() + 1;
  while (word != command.end() && (word->starts_with('+') || word->starts_with('-') ||
                                   word[-1] == "--config" || word[-1] == "--color" || word[-1] == "-Z"))
    ++word;
  return word != command.end() && (*word == "test" || *word == "t") ? word : command.end();
}

// Cargo has one runner, so with the user's own it must run inside as a whole.
bool has_cargo_runner(const Words& command) {
  static const RE2 kSetting(R"((?m)^(?:[^#\n]*[.{,\s])?runner\s*=|^CARGO_TARGET_\w+_RUNNER=)");
  Words texts = environment_with({});
  texts.insert(texts.end(), command.begin(), command.end());
  const std::string home = environment_variable("CARGO_HOME");
  Words folders = {home.empty() ? environment_variable("HOME") + "/.cargo" : home};
  std::filesystem::path above;
  for (const std::filesystem::path& name : std::filesystem::current_path())
    folders.push_back((above /= name) / ".cargo");
  for (const std::string& folder : folders) {
    for (const char* name : {"/config", "/config.toml"})
      texts.push_back(read_to_end(open_to_read(folder + name)));
  }
  return std::ranges::any_of(texts,
                             [](const std::string& text) { return RE2::PartialMatch(text, kSetting); });
}

// Before version 1.89, Cargo does not give the tests in the documentation to a runner.
bool runs_doctests_itself(const Words& cargo) {
  static const RE2 kOtherTargets("--(lib|bins?|tests?|examples?|bench(es)?|all-targets|no-run)(=.*)?");
  if (std::ranges::any_of(cargo, [](const std::string& word) { return RE2::FullMatch(word, kOtherTargets); }))
    return false;
  Words question(cargo.begin(), verb_of_cargo_test(cargo));
  question.emplace_back("--version");
  int minor = 0;
  return RE2::PartialMatch(output_of_command(question).value_or(""), R"(cargo 1\.(\d+))", &minor) &&
         minor < 89;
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

Tool tool_of(const Words& command) {
  const std::string name = command.empty() ? "" : std::filesystem::path(command[0]).filename().string();
  if (name == "mvn" || name == "mvnw") return Tool::maven;
  if (name == "gradle" || name == "gradlew") return Tool::gradle;
  if (name == "cargo" && verb_of_cargo_test(command) != command.end() && !has_cargo_runner(command))
    return Tool::cargo;
  return process::place_of_go_test_flags(command) == 0 ? Tool::none : Tool::go;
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
std::string launcher_script(const TestRun& run, const Words& serve, Tool tool, const std::string& mark) {
  Words own = run.options();
  own.insert(own.begin(), own_program());
  // The build tool has taken the standard streams.
  if (!run.debugger.empty())
    own.insert(own.end(), {"--debugger", absl::StrCat(run.debugger, ::isatty(STDIN_FILENO) != 0
                                                                        ? " </dev/tty >/dev/tty 2>&1"
                                                                        : " </dev/null >&2")});
  own.insert(own.end(), {kLaunchedOption, run.folder, "--"});
  const Words program =
      tool == Tool::maven ? Words{java_of_maven(), absl::StrCat("-D", kSimulatedProperty, "=true")} : Words();
  // Dash drops the variables whose names have a dot or a dash.
  std::string script = absl::StrCat(::access("/bin/bash", X_OK) == 0 ? "#!/bin/bash -p" : "#!/bin/sh",
                                    "\n: >", for_posix_shell({mark}), "\n");
  if (tool == Tool::gradle) script += "LD_PRELOAD=${LD_PRELOAD#*:}\n";
  if (!serve.empty())
    absl::StrAppend(&script, "cd", for_posix_shell({std::filesystem::current_path()}), "\n");
  return absl::StrCat(script, "exec", for_posix_shell(own), for_posix_shell(serve),
                      serve.empty() ? "" : R"( env -C "$OLDPWD" PWD="$OLDPWD")", for_posix_shell(program),
                      " \"$@\"\n");
}

// Changes the command so that the tool starts its tests through the launcher in the folder.
void use_launcher(Tool tool, Words& command, const std::string& folder) {
  const std::string launcher = folder + kLauncher;
  if (tool == Tool::maven) {
    std::filesystem::create_symlink(java_of_maven().parent_path().parent_path() / "release",
                                    folder + "/release");
    command.insert(command.begin() + 1, {"-Djvm=" + launcher, process::kNoMavenCache});
  } else if (tool == Tool::gradle) {
    std::ofstream(folder + "/shim.so") << process::shim_image();
    std::ofstream(folder + "/init.gradle") << process::kGradleRerunScript << kGradleLauncherScript;
    command.insert(command.begin() + 1,
                   {"-Dwavetank.launcher=" + folder, "--init-script", folder + "/init.gradle"});
  } else if (tool == Tool::cargo) {
    // A --config behind the verb replaces those before it.
    const auto is_config = [](const std::string& word) { return word.starts_with("--config"); };
    const auto verb = verb_of_cargo_test(command);
    command.insert(std::any_of(verb, std::find(verb, command.cend(), "--"), is_config) ? verb + 1 : verb,
                   "--config=target.'cfg(all())'.runner=[" + string_literal(launcher) + "]");
  } else if (take_go_launcher(command).empty()) {
    command.insert(command.begin() + process::place_of_go_test_flags(command), "-exec='" + launcher + "'");
  } else {
    throw process::Problem{"process.start",
                           "has the option -exec, which 'wavetank test' needs for itself. Leave it out."};
  }
}

}  // namespace

std::optional<int> run_with_build_tool(const TestRun& run, OutputReader* reader) {
  namespace fs = std::filesystem;
  const auto dashes = std::ranges::find(run.command, "--");
  const bool serves = starts_as(run.command, "wavetank", "serve") && dashes != run.command.end();
  const Words serve(run.command.begin(), serves ? dashes + 1 : run.command.begin());
  Words command(run.command.begin() + std::ssize(serve), run.command.end());
  const Tool tool = tool_of(command);
  if (tool == Tool::none) return std::nullopt;

  const std::string folder = run.folder / "launcher";
  const std::string mark = folder + "/used";
  fs::create_directories(fs::path(folder + kLauncher).parent_path());
  std::ofstream(folder + kLauncher) << launcher_script(run, serve, tool, mark);
  fs::permissions(folder + kLauncher, fs::perms::owner_all);
  use_launcher(tool, command, folder);
  if (tool == Tool::gradle && run.has_private_files())
    command.insert(command.begin() + 1, "-Dwavetank.isolated=true");

  int code = run_outside(command, run.debugger.empty() ? reader : nullptr);
  if (ending_signal() != 0 || code == kExitNoCommand) return code;
  RunFacts facts;
  if (tool == Tool::maven) {
    const std::string warning = check_for_real_time(command, fs::last_write_time(folder + kLauncher));
    facts.has_real_time_tests = !warning.empty();
    facts.warnings.insert(warning);
  }
  if (tool == Tool::cargo && runs_doctests_itself(command))
    facts.warnings.insert(
        "Any tests in the documentation ran in real time, because Cargo is older than 1.89.");
  if (!fs::exists(mark) && !run.allowed.contains(kAllowNoTest)) {
    tell_user(
        absl::StrCat("No test has run in the simulation.",
                     tool == Tool::maven ? " Surefire must fork, and the POM must not set its jvm." : ""));
    if (code == 0) code = kExitNotSimulated;
  }
  facts.warnings.erase("");
  facts.save(run.folder);
  return code;
}

std::vector<std::string> lasting_command(const std::vector<std::string>& command) {
  if (!command.front().ends_with(".test")) return command;
  std::optional<Launch> parent = launch_of(::getppid());
  if (!parent || process::place_of_go_test_flags(parent->arguments) == 0) return command;
  take_go_launcher(parent->arguments);
  return parent->arguments;
}

}  // namespace wt::harness::launch
