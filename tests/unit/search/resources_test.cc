// The limits of a container, from which a search takes its number of jobs.
#include "harness/host/system/resources.h"

#include <filesystem>
#include <map>

#include "harness/search/run_folder.h"
#include "tests/catch.h"

namespace wt::harness::search::resources_test {
namespace {

constexpr std::uint64_t kMiB = 1U << 20U;

struct Machine {
  explicit Machine(std::map<std::string, std::string> files) {
    files.emplace("proc/meminfo", "MemTotal: 8388608 kB\nMemAvailable: 4194304 kB\n");
    for (const auto& [name, text] : files) {
      const std::filesystem::path path = root.path() + "/" + name;
      std::filesystem::create_directories(path.parent_path());
      write_file(path, text);
    }
  }

  Scratch root;
};

TEST_CASE("The tightest control group above a process limits its cores and its memory") {
  const Machine unified({{"proc/self/cgroup", "0::/pod/box\n"},
                         {"sys/fs/cgroup/pod/cpu.max", "50000 100000\n"},
                         {"sys/fs/cgroup/pod/box/cpu.max", "max 100000\n"},
                         {"sys/fs/cgroup/pod/memory.max", "max\n"},
                         {"sys/fs/cgroup/pod/box/memory.max", "536870912\n"},
                         {"sys/fs/cgroup/pod/box/memory.stat", "anon 12582912\nfile 400000000\nshmem 0\n"}});
  const Machine split({{"proc/self/cgroup", "4:memory:/box\n3:cpu,cpuacct:/box\n"},
                       {"sys/fs/cgroup/cpu/cpu.cfs_quota_us", "100000\n"},
                       {"sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n"},
                       {"sys/fs/cgroup/memory/memory.limit_in_bytes", "536870912\n"},
                       {"sys/fs/cgroup/memory/memory.stat", "rss 1\ntotal_rss 12582912\n"}});
  for (const Machine* const machine : {&unified, &split}) {
    CHECK(usable_cores(machine->root.path()) == 1);
    CHECK(available_memory_bytes(machine->root.path()) == 500 * kMiB);
  }
}

TEST_CASE("Without a limit a process has the machine's available memory and its own cores") {
  const Machine free({{"proc/self/cgroup", "3:cpu:/\n"},
                      {"sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1\n"},
                      {"sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n"}});
  CHECK(available_memory_bytes(free.root.path()) == 4096 * kMiB);
  CHECK(usable_cores(free.root.path()) == usable_cores(free.root.path() + "/nothing"));
  CHECK(usable_cores(free.root.path()) >= 1);
}

}  // namespace
}  // namespace wt::harness::search::resources_test
