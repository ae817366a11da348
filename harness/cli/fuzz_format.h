// The format of the lines that `wavetank fuzz --json` writes and `fuzz --merge` reads (docs/releases.md).
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace wt::harness::cli {

inline constexpr int kFuzzFormat = 1;

// Prints the last line of a search or a merge on standard error.
void print_probes(std::size_t probes, const std::vector<std::string>& unreached);

}  // namespace wt::harness::cli
