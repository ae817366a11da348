// What this process may use of its machine, also within the limits of a container.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace wt::harness {

// The control groups are looked for below `root`, which only tests change.
std::size_t usable_cores(const std::string& root = "");
std::uint64_t available_memory_bytes(const std::string& root = "");
// Returns the memory of these processes, without the files that they map.
std::uint64_t resident_bytes(const std::vector<int>& processes);

}  // namespace wt::harness
