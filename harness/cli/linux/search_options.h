// The options and the exit codes that `explore` and `test --faults` share.
#pragma once

#include "harness/search/summary.h"

namespace wt::harness::cli {

// It throws a CLI::ValidationError.
void take_shard(const std::string& text, search::Settings& settings);
// Reads the file of --known, unless its name is empty.
Status take_known(const std::string& file, search::Settings& settings);
StatusOr<search::Summary> read_summary(const std::string& file);

int exit_code_for(const search::Summary& summary);
int exit_code_for(const search::SearchError& error);

}  // namespace wt::harness::cli
