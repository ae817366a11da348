#include "harness/host/system/files.h"

#include <fcntl.h>
#include <io.h>
#include <sys/stat.h>

#include <cerrno>
#include <functional>
#include <random>

#include "harness/host/system/own_descriptors.h"
#include "harness/host/system/windows/win32.h"

namespace wt::harness {
namespace {

// Returns the result of `create` for the first name that is not taken.
int create_under_new_name(std::string& pattern, std::size_t suffix_bytes,
                          const std::function<int()>& create) {
  constexpr std::string_view kLetters = "0123456789abcdefghijklmnopqrstuvwxyz";
  constexpr std::size_t kDrawnLetters = 6;
  for (std::random_device random;;) {
    for (std::size_t place = 1; place <= kDrawnLetters; ++place)
      pattern[pattern.size() - suffix_bytes - place] = kLetters[random() % kLetters.size()];
    if (const int result = create(); result >= 0 || errno != EEXIST) return result;
  }
}

}  // namespace

int open_file(const std::string& path, int flags) {
  return ::_wopen(to_wide(path).c_str(), flags | _O_BINARY | _O_NOINHERIT, _S_IREAD | _S_IWRITE);
}

int open_placeholder() {
  return open_file("NUL", O_RDONLY);
}

int create_unique_file(std::string& pattern, std::size_t suffix_bytes) {
  return create_under_new_name(pattern, suffix_bytes,
                               [&pattern] { return open_file(pattern, O_RDWR | O_CREAT | O_EXCL); });
}

bool create_unique_folder(std::string& pattern) {
  return create_under_new_name(pattern, 0, [&pattern] { return ::_wmkdir(to_wide(pattern).c_str()); }) == 0;
}

// Each user has a folder for temporary files.
std::filesystem::path private_folder(const std::string& name, std::error_code& error) {
  std::filesystem::path folder = std::filesystem::temp_directory_path(error) / name;
  if (!error) std::filesystem::create_directory(folder, error);
  return folder;
}

// A locked byte cannot be read, so this one lies beyond the end of any file.
bool try_lock_file(int descriptor) {
  OVERLAPPED place{};
  place.OffsetHigh = MAXLONG;
  return ::LockFileEx(reinterpret_cast<HANDLE>(::_get_osfhandle(descriptor)),
                      LOCKFILE_EXCLUSIVE_LOCK | LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, &place) != 0;
}

int open_folder_lock(const std::string& folder) {
  return open_file(folder + "/lock", O_RDWR | O_CREAT);
}

// Without fork, no list of descriptors is needed.
int open_own(const std::function<int()>& open) {
  return open();
}

void close_own(int descriptor) noexcept {
  close_file(descriptor);
}

std::uint64_t forks() noexcept {
  return 0;
}

}  // namespace wt::harness
