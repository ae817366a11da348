// `wavetank test`, which parses its own command line.
#pragma once

#include <string>
#include <vector>

namespace wt::harness::cli {

inline constexpr const char* kTestSummary =
    "Run '-- COMMAND', its real clients and its clusters under one seed and one virtual clock";

// Returns the summary for --help, or on another system a sentence that says where the command runs.
const char* summary_of_linux_command(const char* summary);

// `command_line` holds the arguments after "test". Returns the program's exit code.
int run_test_command(std::vector<std::string> command_line);

}  // namespace wt::harness::cli
