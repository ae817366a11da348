#include "harness/process/supervisor/budgets.h"

#include <absl/strings/str_cat.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <vector>

#include "harness/host/system/resources.h"
#include "harness/process/supervisor/problem.h"

namespace wt::harness::process {

namespace {

std::uint64_t allocated_bytes(const std::string& folder) {
  constexpr std::uint64_t kBlock_bytes = 512;
  std::uint64_t blocks = 0;
  std::error_code error;
  using Walk = std::filesystem::recursive_directory_iterator;
  for (Walk walk(folder, std::filesystem::directory_options::skip_permission_denied, error); walk != Walk();
       walk.increment(error)) {
    struct stat status {};
    if (::lstat(walk->path().c_str(), &status) == 0) blocks += static_cast<std::uint64_t>(status.st_blocks);
  }
  return blocks * kBlock_bytes;
}

}  // namespace

void Budgets::check_memory(const std::vector<pid_t>& processes) const {
  if (resident_bytes(processes) > memory_bytes)
    throw Problem{.check = "process.limit",
                  .what = absl::StrCat("uses more than ", memory_bytes >> 20, " MiB of memory."),
                  .remedy = Remedy::memory_limit,
                  .is_machine_limit = true};
}

void Budgets::check_files(const std::string& folder, std::uint64_t single_file_bytes) const {
  if (single_file_bytes > file_bytes || allocated_bytes(folder) > file_bytes)
    throw Problem{"process.limit",
                  absl::StrCat("makes the run's files larger than ", file_bytes >> 20, " MiB."),
                  Remedy::file_limit};
}

void Budgets::check_real_time(DurationNs used_ns) const {
  if (used_ns > real_time_ns) {
    throw Problem{.check = "process.limit",
                  .what = absl::StrCat("is still at work after ", real_time_ns / kMillisecond_ns,
                                       " ms of real time in one run."),
                  .remedy = Remedy::real_time_limit,
                  .is_machine_limit = true};
  }
}

}  // namespace wt::harness::process
