#include "harness/host/system/files.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

namespace wt::harness {

int open_file(const std::string& path, int flags) {
  return ::open(path.c_str(), flags | O_CLOEXEC, S_IRUSR | S_IWUSR);
}

int open_placeholder() {
  return open_file("/dev/null", O_RDONLY);
}

int create_unique_file(std::string& pattern, std::size_t suffix_bytes) {
  return ::mkostemps(pattern.data(), static_cast<int>(suffix_bytes), O_CLOEXEC);
}

bool create_unique_folder(std::string& pattern) {
  return ::mkdtemp(pattern.data()) != nullptr;
}

// Everybody can write to the folder for temporary files, so another user may have taken the name.
std::filesystem::path private_folder(const std::string& name, std::error_code& error) {
  std::filesystem::path folder =
      std::filesystem::temp_directory_path(error) / (name + "-" + std::to_string(::geteuid()));
  if (error) return folder;
  struct stat found {};
  if ((::mkdir(folder.c_str(), S_IRWXU) != 0 && errno != EEXIST) || ::lstat(folder.c_str(), &found) != 0) {
    error.assign(errno, std::generic_category());
  } else if (!S_ISDIR(found.st_mode) || found.st_uid != ::geteuid()) {
    error = std::make_error_code(std::errc::permission_denied);
  }
  return folder;
}

bool try_lock_file(int descriptor) {
  return ::flock(descriptor, LOCK_EX | LOCK_NB) == 0;
}

int open_folder_lock(const std::string& folder) {
  return open_file(folder, O_RDONLY | O_DIRECTORY);
}

}  // namespace wt::harness
