#include "harness/frozen/skip/membership.h"

#include <elf.h>
#include <fcntl.h>

#include <fstream>

#include "harness/host/system/linux/descriptor.h"

namespace wt::harness::skip {
namespace {

template <class Header>
bool read_header(const Descriptor& file, std::uint64_t offset, Header& header) {
  return ::pread(file.get(), &header, sizeof header, static_cast<off_t>(offset)) == sizeof header;
}

// With cgo a Go program loads the library, but its runtime still makes its own system calls.
bool is_go_program(const std::string& path) {
  constexpr std::uint64_t kMostNames_bytes = 65'536;
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  Elf64_Ehdr program{};
  Elf64_Shdr section{};
  if (!read_header(file, 0, program) ||
      !read_header(file, program.e_shoff + std::uint64_t{program.e_shstrndx} * sizeof section, section) ||
      section.sh_size > kMostNames_bytes)
    return false;
  std::string names(section.sh_size, '\0');
  return ::pread(file.get(), names.data(), names.size(), static_cast<off_t>(section.sh_offset)) > 0 &&
         (names.find(".go.buildinfo") != std::string::npos || names.find(".gopclntab") != std::string::npos);
}

}  // namespace

BuildRole build_role_of(int tid) {
  std::ifstream words("/proc/" + std::to_string(tid) + "/cmdline");
  BuildRole role = BuildRole::other;
  for (std::string word; std::getline(words, word, '\0');) {
    if (role == BuildRole::maven) {
      if (word.starts_with("-T") || word.starts_with("--threads")) return BuildRole::other;
    } else if (word == "org.codehaus.plexus.classworlds.launcher.Launcher") {
      role = BuildRole::maven;
    } else {
      for (const char* const mark : {"/surefirebooter", "/surefireargs", ".surefire.booter.ForkedBooter"}) {
        if (word.find(mark) != std::string::npos) return BuildRole::surefire;
      }
    }
  }
  return role;
}

std::string why_not_on_clock(int tid, const std::string& page_name) {
  const std::string folder = "/proc/" + std::to_string(tid);
  std::ifstream maps(folder + "/maps");
  if (!maps) return "cannot be inspected, because it belongs to another user or forbids tracing";
  if (is_go_program(folder + "/exe")) return "is a Go program, whose runtime keeps its own clock";
  bool has_other_clock = false;
  for (std::string line; std::getline(maps, line);) {
    if (line.find(page_name) != std::string::npos) return "";
    has_other_clock = has_other_clock || (line.find("/wavetank-clock-") != std::string::npos &&
                                          line.find("/page-") != std::string::npos);
  }
  if (has_other_clock) return "has a clock of its own";
  return "lacks the clock's preload library, because it is linked statically, is in a sandbox or was started "
         "without LD_PRELOAD and WAVETANK_CLOCK";
}

}  // namespace wt::harness::skip
