// The lines that `wavetank fuzz --json` writes and `fuzz --merge` reads (docs/reference/systems.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace wt::harness::cli {

inline constexpr int kFuzzFormat = 1;

// Prints how many of the runs were judged only in part, and how many for each reason of history/gaps.h.
void print_gaps(std::uint64_t judged_in_part, std::uint64_t runs,
                const std::map<std::string, std::uint64_t>& runs_by_gap);

// These print the last lines of a search or a merge on standard error.
void print_probes(std::size_t probes, const std::vector<std::string>& unreached);
void print_pairs(std::size_t coincidences, std::size_t takeovers);

}  // namespace wt::harness::cli
