// Takes the place of harness/cli/linux.
#include "harness/cli/arguments.h"
#include "harness/cli/explore.h"
#include "harness/cli/program/small_objects.h"
#include "harness/cli/serve_messages.h"
#include "harness/cli/test_command.h"
#include "harness/embed/refusals/needs_linux.h"

namespace wt::harness::cli {

const char* summary_of_linux_command(const char* /*summary*/) {
  return "Needs Linux";
}

int run_explore(const std::vector<std::string>& /*command_line*/) {
  return complain(needs_linux("'explore'", "traps the system calls of your service",
                              "add fault rules to 'wavetank serve'"),
                  kExitUsage);
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): The version for Linux changes its copy.
int run_test_command(std::vector<std::string> /*command_line*/) {
  return complain(
      needs_linux("'test'", "traps the system calls of your command", "run the command by itself"),
      kExitUsage);
}

// A DLL would not see the program's `operator new`, and would free its blocks with another allocator.
void pool_small_objects() {}

}  // namespace wt::harness::cli
