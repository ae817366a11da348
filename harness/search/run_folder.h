// The folders in which the clusters of one run of `wavetank test` leave their files. test_folder.h lists
// those.
#pragma once

#include <optional>
#include <string>

#include "harness/host/system/scratch.h"
#include "harness/search/names.h"

namespace wt::harness::search {

// The clusters are numbered from 0 in the order of their start.
std::string cluster_folder(const std::string& run_folder, std::size_t number);
// Creates the next such folder. That is atomic, so clusters that start together get different numbers.
std::optional<std::size_t> claim_cluster_number(const std::string& run_folder);
bool file_exists(const std::string& path);

using harness::Scratch;

}  // namespace wt::harness::search
