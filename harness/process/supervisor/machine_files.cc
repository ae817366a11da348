#include "harness/process/supervisor/machine_files.h"

#include <absl/strings/str_cat.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/result_caches.h"

namespace wt::harness::process {
namespace {

constexpr int kProcessors = 4;

std::string describe_processors() {
  std::string text;
  for (int index = 0; index < kProcessors; ++index) {
    absl::StrAppend(&text, "processor\t: ", index,
                    "\nmodel name\t: Simulated processor\ncpu MHz\t\t: 1000.000\n",
                    "physical id\t: 0\ncore id\t\t: ", index, "\ncpu cores\t: ", kProcessors, "\n\n");
  }
  return text;
}

std::map<std::string, std::string> machine_files() {
  const std::string mounts = "/dev/root / ext4 rw,noatime 0 0\nproc /proc proc ro 0 0\n";
  const std::string resident = "Rss: 65536 kB\nPss: 65536 kB\nPrivate_Dirty: 65536 kB\nSwap: 0 kB\n";
  return {
      {"etc/hosts", "127.0.0.1 localhost\n"},
      {"etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n"},
      {"etc/resolv.conf", "nameserver 127.0.0.1\n"},
      {"proc/cpuinfo", describe_processors()},
      {"proc/diskstats", "8 0 sda 0 0 0 0 0 0 0 0 0 0 0\n"},
      {"proc/filesystems", "\text4\nnodev\tproc\n"},
      {"proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
      {"proc/meminfo",
       "MemTotal: 4194304 kB\nMemFree: 2097152 kB\nMemAvailable: 2097152 kB\nBuffers: 0 kB\nCached: 0 kB\n"
       "Active: 2097152 kB\nInactive: 0 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\nShmem: 0 kB\nSlab: 0 kB\n"
       "SReclaimable: 0 kB\n"},
      {"proc/mounts", mounts},
      {"proc/net/dev",
       "Inter-| Receive | Transmit\n face |bytes packets\n    lo: 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"},
      {"proc/net/tcp", ""},
      {"proc/net/udp", ""},
      {"proc/net/unix", ""},
      {"proc/self/auxv", ""},
      {"proc/self/cgroup", "0::/\n"},
      {"proc/self/cmdline", ""},
      {"proc/self/comm", ""},
      {"proc/self/environ", ""},
      {"proc/self/io",
       "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\ncancelled_write_bytes: 0\n"},
      {"proc/self/limits", "Limit  Soft Limit  Hard Limit  Units\nMax open files  1000  65536  files\n"},
      {"proc/self/maps", ""},
      {"proc/self/mountinfo",
       "1 1 8:1 / / rw,noatime - ext4 /dev/root rw\n2 1 0:1 / /proc ro - proc proc ro\n"},
      {"proc/self/mounts", mounts},
      {"proc/self/smaps", "0-4000000 rw-p 00000000 00:00 0 [heap]\nSize: 65536 kB\n" + resident},
      {"proc/self/smaps_rollup", "0-0 ---p 00000000 00:00 0 [rollup]\n" + resident},
      {"proc/self/stat", ""},
      {"proc/self/statm", "16384 16384 0 0 0 0 0\n"},
      {"proc/self/status", ""},
      {"proc/stat", ""},
      {"proc/sys/fs/pipe-max-size", "1048576\n"},
      {"proc/sys/kernel/hostname", "localhost\n"},
      {"proc/sys/kernel/osrelease", WT_KERNEL_RELEASE "\n"},
      {"proc/sys/kernel/random/boot_id", "00000000-0000-4000-8000-000000000001\n"},
      {"proc/sys/kernel/random/uuid", ""},
      {"proc/sys/net/core/somaxconn", "4096\n"},
      {"proc/sys/vm/max_map_count", "65530\n"},
      {"proc/sys/vm/overcommit_memory", "1\n"},
      {"proc/uptime", ""},
      {"proc/version", "Linux version " WT_KERNEL_RELEASE "\n"},
      {"proc/vmstat", "pswpin 0\npswpout 0\n"},
      {"sys/devices/system/cpu/online", "0-3\n"},
      {"sys/devices/system/cpu/possible", "0-3\n"},
      {"sys/devices/system/cpu/present", "0-3\n"},
  };
}

}  // namespace

void add_files_of_test_command(const std::string& root) {
  // Java uses IPv6 only if this file has an address.
  std::ofstream(root + "/proc/net/if_inet6") << "00000000000000000000000000000001 01 80 10 80       lo\n";
  std::filesystem::create_directories(std::filesystem::path(root + kGradleRerunPath).parent_path());
  std::ofstream(root + kGradleRerunPath) << kGradleRerunScript;
  std::ifstream real("/etc/hosts");
  std::ofstream own(root + "/etc/hosts", std::ios::app);
  for (std::string line; std::getline(real, line);) {
    if (!line.starts_with("127.") && !line.starts_with("::1")) continue;
    std::istringstream words(line.substr(0, line.find('#')));
    std::string address;
    words >> address;
    for (std::string name; words >> name;) {
      if (name != "localhost") own << address << ' ' << name << '\n';
    }
  }
}

void write_machine_files(const std::string& root) {
  const std::filesystem::path base = root;
  for (const auto& [name, content] : machine_files()) {
    std::filesystem::create_directories((base / name).parent_path());
    if (!(std::ofstream(base / name) << content << std::flush))
      throw_system_problem("writing '" + name + "'", errno);
  }
  for (const char* folder :
       {"proc/self/fd", "proc/self/fdinfo", "proc/self/task", "sys/block/sda", "sys/class/power_supply"})
    std::filesystem::create_directories(base / folder);
  for (int index = 0; index < kProcessors; ++index)
    std::filesystem::create_directory(base / absl::StrCat("sys/devices/system/cpu/cpu", index));
}

}  // namespace wt::harness::process
