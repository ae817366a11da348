#include "harness/frozen/skip/clock_folder.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>

#include <array>
#include <cstdlib>
#include <filesystem>

#include "harness/host/system/linux/descriptor.h"

// preload.cmake generates these.
extern "C" const unsigned char wt_preload_library[];
extern "C" const unsigned long wt_preload_library_bytes;

namespace wt::harness::skip {
namespace {

constexpr const char* kLibraryFile = "/libwavetank-clock.so";

std::string variable_or_empty(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::uint64_t inode_of_path(const char* path) {
  struct stat status {};
  return ::stat(path, &status) == 0 ? status.st_ino : 0;
}

// The mode is set afterwards, so that the umask has no say.
Descriptor create_with_mode(const std::string& path, mode_t mode) {
  Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR));
  return ::fchmod(file.get(), mode) == 0 ? std::move(file) : Descriptor();
}

// It fails on a file system that is mounted with noexec, as the dynamic linker would.
bool write_library(const std::string& path) {
  const Descriptor file = create_with_mode(path, 0555);
  const std::size_t size_bytes = wt_preload_library_bytes;
  if (::write(file.get(), wt_preload_library, size_bytes) != static_cast<ssize_t>(size_bytes)) return false;
  void* const mapped = ::mmap(nullptr, size_bytes, PROT_READ | PROT_EXEC, MAP_PRIVATE, file.get(), 0);
  return mapped != MAP_FAILED && ::munmap(mapped, size_bytes) == 0;
}

}  // namespace

StatusOr<std::unique_ptr<ClockFolder>> ClockFolder::create() {
  // Memory comes first, because a write to the page would stall while the kernel saves it to a disk.
  for (const std::string& parent :
       {std::string("/dev/shm"), variable_or_empty("TMPDIR"), std::string("/tmp")}) {
    // LD_PRELOAD has no way to quote its separators.
    if (!parent.starts_with('/') || parent.find_first_of(": ") != std::string::npos) continue;
    std::unique_ptr<ClockFolder> folder(new ClockFolder);
    if (folder->fill(parent)) return folder;
  }
  return make_status(
      StatusCode::kUnavailable,
      "Cannot write the clock's preload library to /dev/shm, $TMPDIR or /tmp. Set TMPDIR to a "
      "writable folder that is not mounted with noexec, and has no space or colon in its path.");
}

// A server such as PostgreSQL changes to another user, and must still reach both files. Others cannot list
// the folder, so only processes that were given the random name can open the page.
bool ClockFolder::fill(const std::string& parent) {
  std::string path = parent + "/wavetank-clock-XXXXXX";
  if (::mkdtemp(path.data()) == nullptr) return false;
  path_ = path;
  std::array<std::uint64_t, 2> secret{};
  if (::getrandom(secret.data(), sizeof secret, 0) != sizeof secret) return false;
  page_name_ = absl::StrCat("page-", absl::Hex(secret[0]), absl::Hex(secret[1]));
  if (::chmod(path_.c_str(), 0711) != 0 || !write_library(path_ + kLibraryFile)) return false;
  const Descriptor file = create_with_mode(path_ + "/" + page_name_, 0666);
  if (::posix_fallocate(file.get(), 0, sizeof(ClockPage)) != 0) return false;
  void* const mapped = ::mmap(nullptr, sizeof(ClockPage), PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
  if (mapped == MAP_FAILED) return false;
  page_ = static_cast<ClockPage*>(mapped);
  page_->pid_namespace = inode_of_path("/proc/self/ns/pid");
  page_->network_namespace = inode_of_path("/proc/self/ns/net");
  return true;
}

ClockFolder::~ClockFolder() {
  if (page_ != nullptr) ::munmap(page_, sizeof(ClockPage));
  std::error_code ignored;
  if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

std::vector<std::string> ClockFolder::variables() const {
  std::vector<std::string> libraries =
      absl::StrSplit(variable_or_empty("LD_PRELOAD"), absl::ByAnyChar(": "), absl::SkipEmpty());
  std::erase_if(libraries, [](const std::string& library) { return library.ends_with(kLibraryFile); });
  libraries.push_back(path_ + kLibraryFile);
  // The shared runtime of AddressSanitizer would refuse to start behind any preloaded library.
  const std::string asan = variable_or_empty("ASAN_OPTIONS");
  return {"LD_PRELOAD=" + absl::StrJoin(libraries, ":"),
          absl::StrCat(WT_CLOCK_VARIABLE "=", path_, "/", page_name_),
          absl::StrCat("ASAN_OPTIONS=verify_asan_link_order=0", asan.empty() ? "" : ":", asan)};
}

}  // namespace wt::harness::skip
