// The arguments with which a cluster gets or gives its data: `wavetank dump`, and some flags of `serve`.
#pragma once

#include <CLI/CLI.hpp>

#include "harness/cli/arguments.h"

namespace wt::harness::cli {

// Reads "12.5", "12.5s", "500ms", "2m" or "1h" without floating point, which would round some milliseconds
// down.
std::optional<DurationNs> duration_in(std::string_view text);

void add_data_options(CLI::App& serve, DataArguments& data, ResumeArguments& resume);
// Call it after parsing. It rejects the flags that a recording or a stopped cluster rules out.
Status check_data_options(const CLI::App& serve, const DataArguments& data, ResumeArguments& resume);
void add_dump_command(CLI::App& app, DumpArguments& dump);

}  // namespace wt::harness::cli
