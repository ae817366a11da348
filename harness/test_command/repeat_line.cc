#include "harness/test_command/repeat_line.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>

#include "harness/core/secrets/command_lines.h"
#include "harness/core/text/text.h"
#include "harness/host/system/linux/process_tree.h"
#include "harness/test_command/build_tools.h"

namespace wt::harness::launch {
namespace {

// Returns those of the test's property ENVIRONMENT. Any other parent's variables may be secrets.
std::vector<std::string> variables_of_ctest() {
  const std::optional<Launch> parent = launch_of(::getppid());
  std::vector<std::string> added;
  if (!parent || std::filesystem::path(parent->arguments.front()).filename() != "ctest") return added;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string text = *variable;
    if (!text.starts_with("CTEST_") && std::ranges::count(parent->environment, text) == 0)
      added.push_back(text);
  }
  return added;
}

}  // namespace

// CTest and npm choose the folder and the program, so the line cannot count on the user's shell for them.
RepeatLine::RepeatLine(const TestRun& run)
    : tail(" -- " + shell_line(secrets::in_command_line(lasting_command(run.command)))) {
  std::vector<std::string> words = run.options();
  const bool is_of_npm = std::getenv("npm_lifecycle_event") != nullptr;
  words.insert(words.begin(), is_of_npm ? "wavetank" : program_invocation_name);
  if (is_of_npm) words.insert(words.begin(), {"npx", "--no", "--"});
  if (const std::vector<std::string> variables = variables_of_ctest(); !variables.empty()) {
    words.insert(words.begin(), variables.begin(), variables.end());
    words.insert(words.begin(), "env");
  }
  head = shell_line(secrets::in_command_line(words));
  std::error_code ignored;
  const char* const shell_folder = std::getenv("PWD");
  if (shell_folder == nullptr || std::filesystem::equivalent(shell_folder, ".", ignored)) return;
  head.insert(0, "(cd " + shell_quoted(std::filesystem::current_path(ignored).string()) + " && ");
  tail += ")";
}

}  // namespace wt::harness::launch
