// What this process may use of its machine, also within the limits of a container.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace wt::harness {

// The control groups are looked for below `root`, which only tests change.
std::size_t usable_cores(const std::string& root = "");
std::uint64_t available_memory_bytes(const std::string& root = "");

}  // namespace wt::harness
