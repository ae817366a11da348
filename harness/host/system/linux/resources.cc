#include "harness/host/system/resources.h"

#include <absl/strings/str_split.h>
#include <sched.h>

#include <absl/strings/str_cat.h>
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <vector>

namespace wt::harness {
namespace {

namespace fs = std::filesystem;

// Returns nothing for "max" and for -1, which stand for no limit.
std::optional<std::uint64_t> number_in(const fs::path& file, int word = 0) {
  std::ifstream text(file);
  std::int64_t number = -1;
  for (int index = 0; index <= word; ++index) {
    if (!(text >> number)) return std::nullopt;
  }
  return number < 0 ? std::nullopt : std::optional(static_cast<std::uint64_t>(number));
}

std::optional<std::uint64_t> field_in(const fs::path& file, const std::string& name) {
  std::ifstream text(file);
  std::uint64_t number = 0;
  for (std::string word; text >> word;) {
    if (word == name && text >> number) return number;
  }
  return std::nullopt;
}

// Returns the folders of this process's control group and of all above it, in both versions of the hierarchy.
// A container may see its own group as the root.
std::vector<fs::path> control_groups(const std::string& root, const std::string& controller) {
  std::vector<fs::path> folders;
  std::ifstream list(root + "/proc/self/cgroup");
  for (std::string line; std::getline(list, line);) {
    const std::vector<std::string> fields = absl::StrSplit(line, absl::MaxSplits(':', 2));
    if (fields.size() != 3) continue;
    const std::vector<std::string> controllers = absl::StrSplit(fields[1], ',');
    if (!fields[1].empty() && std::ranges::count(controllers, controller) == 0) continue;
    folders.emplace_back(root + "/sys/fs/cgroup/" + (fields[1].empty() ? "" : controller));
    for (const fs::path& name : fs::path(fields[2]).relative_path()) folders.push_back(folders.back() / name);
  }
  return folders;
}

}  // namespace

std::size_t usable_cores(const std::string& root) {
  cpu_set_t allowed;
  std::uint64_t cores = ::sched_getaffinity(0, sizeof allowed, &allowed) == 0
                            ? static_cast<std::uint64_t>(CPU_COUNT(&allowed))
                            : 1;
  for (const fs::path& group : control_groups(root, "cpu")) {
    const bool is_unified = number_in(group / "cpu.max").has_value();
    const auto quota = number_in(group / (is_unified ? "cpu.max" : "cpu.cfs_quota_us"));
    const auto period = is_unified ? number_in(group / "cpu.max", 1) : number_in(group / "cpu.cfs_period_us");
    if (quota && period.value_or(0) > 0) cores = std::min(cores, (*quota + *period - 1) / *period);
  }
  return static_cast<std::size_t>(std::max<std::uint64_t>(cores, 1));
}

std::uint64_t available_memory_bytes(const std::string& root) {
  const std::optional<std::uint64_t> available_kib = field_in(root + "/proc/meminfo", "MemAvailable:");
  std::uint64_t bytes = available_kib ? *available_kib << 10 : UINT64_MAX;
  for (const fs::path& group : control_groups(root, "memory")) {
    const bool is_unified = number_in(group / "memory.max").has_value();
    const auto limit = number_in(group / (is_unified ? "memory.max" : "memory.limit_in_bytes"));
    // The kernel gives up cached files before it ends a process.
    const std::uint64_t used =
        field_in(group / "memory.stat", is_unified ? "anon" : "total_rss").value_or(0) +
        field_in(group / "memory.stat", is_unified ? "shmem" : "total_shmem").value_or(0);
    if (limit) bytes = std::min(bytes, *limit - std::min(*limit, used));
  }
  return bytes;
}

// Each process of a tree maps the same shared memory.
std::uint64_t resident_bytes(const std::vector<int>& processes) {
  std::uint64_t own_kib = 0;
  std::uint64_t shared_kib = 0;
  for (const int process : processes) {
    std::ifstream status(absl::StrCat("/proc/", process, "/status"));
    std::uint64_t kib = 0;
    for (std::string field; status >> field;) {
      if (field == "RssAnon:" && status >> kib) own_kib += kib;
      if (field == "RssShmem:" && status >> kib) shared_kib = std::max(shared_kib, kib);
    }
  }
  return (own_kib + shared_kib) << 10;
}

}  // namespace wt::harness
