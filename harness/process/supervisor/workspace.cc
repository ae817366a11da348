#include "harness/process/supervisor/workspace.h"

#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/statvfs.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>

#include "harness/host/system/test_run.h"
#include "harness/process/supervisor/machine_files.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/spawn.h"

extern "C" const unsigned char wavetank_shim[];
extern "C" const unsigned long wavetank_shim_bytes;
extern "C" const unsigned char wavetank_loader[];
extern "C" const unsigned long wavetank_loader_bytes;

namespace wt::harness::process {
namespace {

// Each line of its input lists all groups. A process that is being killed may still add a file.
constexpr const char* kJanitorScript = R"(trap '' HUP INT TERM
while read -r line; do groups=$line; done
for group in $groups; do kill -s KILL -- "-$group"; done
rm -rf -- "$1" || { sleep 1; chmod -R u+rwx -- "$1"; rm -rf -- "$1"; })";

bool forbids_programs(const char* folder) {
  struct statvfs status {};
  return ::statvfs(folder, &status) == 0 && (status.f_flag & ST_NOEXEC) != 0;
}

Descriptor file_in_memory(const char* name, const unsigned char* bytes, std::size_t size_bytes) {
  Descriptor file(::memfd_create(name, MFD_CLOEXEC));
  if (::write(file.get(), bytes, size_bytes) != static_cast<ssize_t>(size_bytes))
    throw_system_problem("writing to a memfd", errno);
  return file;
}

// The shim's own descriptors lie above those of a service.
void raise_descriptor_limit() {
  constexpr rlim_t kNeeded = 1024;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= kNeeded) return;
  limit.rlim_cur = kNeeded;
  if (::setrlimit(RLIMIT_NOFILE, &limit) != 0)
    throw Problem{"process.start", "needs 1,024 open files, but their hard limit is " +
                                       std::to_string(limit.rlim_max) + ". Raise it with ulimit -Hn."};
}

}  // namespace

std::string_view shim_image() {
  return {reinterpret_cast<const char*>(wavetank_shim), wavetank_shim_bytes};
}

Janitor::Janitor(const std::string& folder) {
  const Descriptor input = open_socket_pair(input_);
  pid_ = spawn_child({"/bin/sh",
                      {"sh", "-c", kJanitorScript, "wavetank-janitor", folder},
                      {"PATH=/usr/bin:/bin"},
                      {{0, input.get()}}});
}

Janitor::~Janitor() {
  ::shutdown(input_.get(), SHUT_WR);
  await_child(pid_);
}

void Janitor::set_groups(const std::set<pid_t>& leaders) {
  std::string line;
  for (const pid_t leader : leaders) line += std::to_string(leader) + " ";
  line += "\n";
  ::send(input_.get(), line.data(), line.size(), MSG_NOSIGNAL);
}

RunFolder::RunFolder(std::string path) : path_(std::move(path)) {
  std::filesystem::create_directories(path_ + "/" WT_SCRATCH_FOLDER);
  std::filesystem::create_directory(path_ + "/" WT_SHARED_MEMORY_FOLDER);
}

RunFolder::~RunFolder() {
  std::error_code ignored;  // The janitor tries again.
  std::filesystem::remove_all(path_, ignored);
}

Workspace::Workspace() : scratch_("processes") {
  if (wavetank_shim_bytes == 0) {
    throw Problem{
        "process.start",
        "cannot run, because the simulation of system calls exists only for Linux on x86-64 and aarch64.",
        Remedy::other_machine};
  }
  // The kernel puts these bytes on the first stack, at the highest addresses.
  if (uses_loader() && ::getauxval(AT_RANDOM) < WT_LOADER_ADDRESS) {
    throw Problem{
        "process.start",
        "cannot run, because the kernel or its emulator gives a process addresses of fewer than 47 bits.",
        Remedy::other_machine};
  }
  if (is_in_test_run()) {
    throw Problem{
        "process.start",
        "cannot run below the scheduler of 'wavetank test', because a campaign controls its processes "
        "itself. Move the tests with a sim::Process into a test program of their own, which does not link "
        "wavetank::scheduler and runs without that command."};
  }
  library_ = file_in_memory("wavetank-shim", wavetank_shim, wavetank_shim_bytes);
  loader_ = file_in_memory("wavetank-loader", wavetank_loader, wavetank_loader_bytes);
  raise_descriptor_limit();
  if (!scratch_.exists()) throw_system_problem("creating a temporary folder", errno);
  write_machine_files(machine_folder());
  janitor_.emplace(scratch_.path());
}

bool Workspace::can_execute() const {
  return !forbids_programs(scratch_.path().c_str());
}

std::string Workspace::next_folder() {
  return scratch_.folder_of(++folders_);
}

void Workspace::add_group(pid_t leader) {
  groups_.insert(leader);
  janitor_->set_groups(groups_);
}

// The janitor forgets the group before its number can be used again.
int Workspace::end_group(pid_t leader) {
  if (groups_.erase(leader) == 0) return 0;
  ::kill(-leader, SIGKILL);
  janitor_->set_groups(groups_);
  return await_child(leader);
}

}  // namespace wt::harness::process
