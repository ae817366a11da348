// `wavetank clock`, and the options of `serve` and `explore` that skip idle time.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace wt::harness::skip {
struct Exemptions;
}

namespace CLI {
class App;
}

namespace wt::harness::cli {

struct SkipArguments {
  bool is_on = false;
  std::vector<std::string> exempt_peers;  // The parser has checked them.
  std::vector<std::string> exempt_processes;

  skip::Exemptions exemptions() const;
};

struct ClockArguments {
  SkipArguments skip;
  std::vector<std::string> command;
};

// Adds --skip-idle, --exempt-peer and --exempt-process.
void add_skip_options(CLI::App& app, SkipArguments& out);
void add_clock_command(CLI::App& app, ClockArguments& out);

// Runs the command on a shared clock and returns its exit code. A process that is on one already keeps it.
int run_on_clock(const ClockArguments& arguments);

// For `serve --skip-idle`, whose cluster must be on the clock too. The first call runs the program again with
// these arguments under a supervisor, and returns its exit code. There it returns nothing, and serve goes on.
std::optional<int> restart_on_clock(const SkipArguments& skip, const std::vector<std::string>& arguments,
                                    bool exits_with_parent);

}  // namespace wt::harness::cli
