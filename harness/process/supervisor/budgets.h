// The limits on what a service takes from the real machine.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "sim/kernel/time.h"

namespace wt::harness::process {

// include/wavetank/process.h explains these.
struct Budgets {
  std::uint64_t memory_bytes = std::uint64_t{4} << 30;
  std::uint64_t file_bytes = std::uint64_t{4} << 30;
  DurationNs real_time_ns = 10 * kMinute_ns;

  // Each throws a Problem if its limit is passed.
  void check_memory(const std::vector<pid_t>& processes) const;
  // `single_file_bytes` is the size of a file that may lie elsewhere.
  void check_files(const std::string& folder, std::uint64_t single_file_bytes) const;
  void check_real_time(DurationNs used_ns) const;
};

}  // namespace wt::harness::process
