#include "harness/host/system/this_process.h"

#include <dlfcn.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>

#include "harness/host/system/posix/spawn.h"

namespace wt::harness {

int process_id() {
  return ::getpid();
}

std::optional<std::string> program_of_library() {
  Dl_info library{};
  if (::dladdr(reinterpret_cast<void*>(&program_of_library), &library) == 0) return std::nullopt;
  // These are its places in a project's build folder, beside lib/, and beside a folder such as
  // lib/x86_64-linux-gnu/.
  for (const char* const place : {"wavetank-program", "../bin/wavetank", "../../bin/wavetank"}) {
    const std::filesystem::path program = std::filesystem::path(library.dli_fname).parent_path() / place;
    if (::access(program.c_str(), X_OK) == 0) return program.string();
  }
  return std::nullopt;
}

std::function<bool()> watch_parent() {
  const pid_t parent = ::getppid();
  signal_at_parent_end(SIGCHLD);  // A shared clock would jump past the next look.
  return [parent] { return ::getppid() != parent; };
}

void prepare_standard_streams() {
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
}

bool is_error_output_terminal() {
  return ::isatty(STDERR_FILENO) != 0;
}

bool is_output_piped() {
  struct stat output = {};
  return ::fstat(STDOUT_FILENO, &output) == 0 && (S_ISFIFO(output.st_mode) || S_ISSOCK(output.st_mode));
}

std::optional<int> descriptor_limit() {
  constexpr rlim_t kAsGoodAsNone = 1 << 30;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= kAsGoodAsNone) return std::nullopt;
  return static_cast<int>(limit.rlim_cur);
}

void raise_descriptor_limit() {
  constexpr rlim_t kMost = 1 << 20;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  // macOS may allow less than its hard limit says.
  rlimit raised{std::min(limit.rlim_max, kMost), limit.rlim_max};
  while (raised.rlim_cur > limit.rlim_cur && ::setrlimit(RLIMIT_NOFILE, &raised) != 0) raised.rlim_cur /= 2;
}

}  // namespace wt::harness
