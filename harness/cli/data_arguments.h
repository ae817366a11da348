// The arguments with which a cluster gets or gives its data: `wavetank dump`, and some flags of `serve`.
#pragma once

#include <CLI/CLI.hpp>

#include "harness/cli/arguments.h"

namespace wt::harness::cli {

void add_data_options(CLI::App& serve, DataArguments& data, ResumeArguments& resume);
// Call it after parsing. It rejects the flags that a recording or a stopped cluster rules out.
Status check_data_options(const CLI::App& serve, const DataArguments& data, ResumeArguments& resume);
void add_dump_command(CLI::App& app, DumpArguments& dump);

}  // namespace wt::harness::cli
