// Takes the place of harness/cli/linux.
#include <CLI/CLI.hpp>

#include "harness/cli/arguments.h"
#include "harness/cli/explore.h"
#include "harness/cli/program/small_objects.h"
#include "harness/cli/serve_messages.h"
#include "harness/cli/test_command.h"
#include "harness/embed/refusals/needs_linux.h"

namespace wt::harness::cli {
namespace {

constexpr const char* kLinuxOnly = "Needs Linux";

int refuse_shared_clock(const std::string& feature) {
  return complain(needs_linux(feature, "replaces the clock of other processes",
                              "advance the cluster's clock from your test"),
                  kExitUsage);
}

void add_exemptions(CLI::App& app, SkipArguments& out, CLI::Option* needed) {
  for (CLI::Option* const option : {app.add_option("--exempt-peer", out.exempt_peers, kLinuxOnly),
                                    app.add_option("--exempt-process", out.exempt_processes, kLinuxOnly)}) {
    if (needed != nullptr) option->needs(needed);
  }
}

}  // namespace

int run_explore(const std::vector<std::string>& /*command_line*/) {
  return complain(needs_linux("'explore'", "follows and signals the processes of your service",
                              "add fault rules to 'wavetank serve'"),
                  kExitUsage);
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): The version for Linux changes its copy.
int run_test_command(std::vector<std::string> /*command_line*/) {
  return complain(
      needs_linux("'test'", "traps the system calls of your command", "run the command by itself"),
      kExitUsage);
}

void add_skip_options(CLI::App& app, SkipArguments& out) {
  add_exemptions(app, out, app.add_flag("--skip-idle", out.is_on, kLinuxOnly));
}

void add_clock_command(CLI::App& app, ClockArguments& out) {
  add_exemptions(*app.add_subcommand("clock", kLinuxOnly), out.skip, nullptr);
  for (const char* const name : {"explore", "test"}) app.get_subcommand(name)->description(kLinuxOnly);
}

int run_on_clock(const ClockArguments& /*arguments*/) {
  return refuse_shared_clock("'clock'");
}

std::optional<int> restart_on_clock(const SkipArguments& /*skip*/,
                                    const std::vector<std::string>& /*arguments*/,
                                    bool /*exits_with_parent*/) {
  return refuse_shared_clock("--skip-idle");
}

// A DLL would not see the program's `operator new`, and would free its blocks with another allocator.
void pool_small_objects() {}

}  // namespace wt::harness::cli
