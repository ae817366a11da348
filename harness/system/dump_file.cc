// The parts of DumpFile that need Linux. The WebAssembly module has its own.
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "harness/system/data_files.h"

namespace wt::harness {
namespace {

namespace json = cluster::json;

constexpr const char* kLockSuffix = ".wavetank-lock";
constexpr const char* kNewSuffix = ".wavetank-new";
constexpr int kMostSymbolicLinks = 40;

// Renaming onto a symbolic link would replace the link instead of the file that it names.
std::string without_links(std::filesystem::path path) {
  std::error_code no_link;
  for (int depth = 0; depth < kMostSymbolicLinks; ++depth) {
    const std::filesystem::path target = std::filesystem::read_symlink(path, no_link);
    if (no_link) break;
    path = path.parent_path() / target;
  }
  // The process may change its working directory before the file is written.
  const std::filesystem::path absolute = std::filesystem::absolute(path, no_link);
  return no_link ? path : absolute;
}

}  // namespace

StatusOr<std::unique_ptr<DumpFile>> DumpFile::open(const std::string& path) {
  std::unique_ptr<DumpFile> file(new DumpFile(path));
  if (path.empty()) return file->failure("the name is empty");
  struct stat existing = {};
  if (::stat(path.c_str(), &existing) == 0) {
    if (S_ISDIR(existing.st_mode)) return file->failure("it is a directory");
    if (::access(path.c_str(), W_OK) != 0) return file->failure(std::strerror(errno));
    if (!S_ISREG(existing.st_mode)) return file;
  }
  file->target_ = without_links(path);
  if (Status locked = file->lock(); !locked.ok()) return locked;
  return file;
}

// The file itself cannot hold the lock, because it is replaced. The system releases the lock after a crash.
Status DumpFile::lock() {
  const std::string lock_path = target_ + kLockSuffix;
  while (lock_ < 0) {
    const int descriptor = ::open(lock_path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
    if (descriptor < 0) return failure(std::strerror(errno));
    if (::flock(descriptor, LOCK_EX | LOCK_NB) != 0) {
      const int error = errno;
      ::close(descriptor);
      return failure(error == EWOULDBLOCK ? "another cluster is using it" : std::strerror(error));
    }
    // The former holder may have removed the lock file between the two calls above.
    struct stat held = {};
    struct stat named = {};
    if (::fstat(descriptor, &held) == 0 && ::stat(lock_path.c_str(), &named) == 0 &&
        held.st_ino == named.st_ino) {
      lock_ = descriptor;
    } else {
      ::close(descriptor);
    }
  }
  return ok_status();
}

DumpFile::~DumpFile() {
  if (lock_ < 0) return;
  ::unlink((target_ + kLockSuffix).c_str());
  ::close(lock_);
}

json::object DumpFile::write(const json::object& request, const ExecuteCommand& execute,
                             const TransferProgress& progress) {
  const std::string written_path = is_regular() ? target_ + kNewSuffix : path_;
  if (is_regular()) ::unlink(written_path.c_str());
  const int descriptor =
      ::open(written_path.c_str(), O_WRONLY | O_CLOEXEC | (is_regular() ? O_CREAT | O_EXCL : 0), 0666);
  if (descriptor < 0) return response_of(failure(std::strerror(errno)));
  // Records may be private, so the new file is never more readable than the one that it replaces.
  struct stat former = {};
  if (is_regular() && ::stat(target_.c_str(), &former) == 0) ::fchmod(descriptor, former.st_mode & 0777);
  json::object response = write_dump(descriptor, "'" + path_ + "'", request, execute, progress);
  if (is_regular() && !response.contains("error")) {
    const Status placed = put_in_place(descriptor, written_path);
    if (!placed.ok()) response = response_of(placed);
  }
  ::close(descriptor);
  if (is_regular() && response.contains("error")) ::unlink(written_path.c_str());
  return response;
}

Status DumpFile::put_in_place(int descriptor, const std::string& written_path) const {
  if (::fsync(descriptor) != 0 || std::rename(written_path.c_str(), target_.c_str()) != 0)
    return failure(std::strerror(errno));
  // Without this, a power failure could bring the former file back.
  const int directory = ::open(std::filesystem::path(target_).parent_path().c_str(), O_RDONLY | O_CLOEXEC);
  if (directory >= 0) {
    ::fsync(directory);
    ::close(directory);
  }
  return ok_status();
}

}  // namespace wt::harness
