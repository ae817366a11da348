// The parts of OutputFile for POSIX. Windows and the WebAssembly module have their own.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include <sys/mman.h>
#include <cstdlib>
#include "harness/host/system/files.h"
#include "harness/host/system/output_file.h"
#include "harness/host/system/overwriting.h"

namespace wt::harness {
namespace {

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

// Such a path, like /dev/stdout, may lead to a log file that the shell has opened.
bool names_descriptor(const std::string& path) {
  std::error_code ignored;
  return path.starts_with("/dev/fd/") || ((path.starts_with("/dev/std") || path.starts_with("/proc/")) &&
                                          std::filesystem::is_symlink(path, ignored));
}

// Creates a file that only its owner can read, and completes `path` to its name.
int create_unique(std::string& path) {
  path += ".wavetank-XXXXXX";
  return create_unique_file(path);
}

}  // namespace

Status OutputFile::claim() {
  struct stat existing = {};
  if (::stat(path_.c_str(), &existing) == 0) {
    if (S_ISDIR(existing.st_mode)) return failure("it is a directory");
    if (::access(path_.c_str(), W_OK) != 0) return failure(std::strerror(errno));
    if (!S_ISREG(existing.st_mode) || names_descriptor(path_)) return ok_status();
  }
  target_ = without_links(path_);
  if (Status locked = lock(); !locked.ok()) return locked;
  return claim_existing();
}

// The file itself cannot hold the lock, because it is replaced. The system releases the lock after a crash.
Status OutputFile::lock() {
  const std::string lock_path = target_ + kLockSuffix;
  while (lock_ < 0) {
    const int descriptor = ::open(lock_path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
    if (descriptor < 0) {
      const int error = errno;
      // A file in a folder that cannot be written is never replaced, so its own lock is enough.
      return ::access(target_.c_str(), W_OK) == 0 ? ok_status() : failure(std::strerror(error));
    }
    if (!try_lock_file(descriptor)) {
      const int error = errno;
      ::close(descriptor);
      return failure(error == EWOULDBLOCK ? kInUse : std::strerror(error));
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

Status OutputFile::claim_existing() {
  own_lock_ = ::open(target_.c_str(), O_RDWR | O_CLOEXEC);
  if (own_lock_ < 0) return ok_status();
  if (!try_lock_file(own_lock_) && errno == EWOULDBLOCK) return failure(kInUse);
  return settle_overwriting(own_lock_) ? ok_status() : failure(std::strerror(errno));
}

OutputFile::~OutputFile() {
  if (own_lock_ >= 0) ::close(own_lock_);
  if (lock_ < 0) return;
  ::unlink((target_ + kLockSuffix).c_str());
  ::close(lock_);
}

StatusOr<int> OutputFile::begin() {
  namespace fs = std::filesystem;
  int descriptor = -1;
  if (!is_regular()) {
    descriptor = ::open(path_.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
    return descriptor < 0 ? StatusOr<int>(failure(std::strerror(errno))) : descriptor;
  }
  std::error_code ignored;
  fs::create_directories(fs::path(target_).parent_path(), ignored);  // Somebody may have removed it.
  if (!was_abandoned_) {
    written_ = target_ + kNewSuffix;
    ::unlink(written_.c_str());
    // Records may be private, so the new file is never more readable than the one that it replaces.
    const mode_t mode = audience_ == Audience::owner || fs::exists(target_, ignored) ? 0600 : 0666;
    descriptor = ::open(written_.c_str(), O_RDWR | O_CLOEXEC | O_CREAT | O_EXCL, mode);
  }
  if (descriptor < 0) {
    written_ = fs::temp_directory_path(ignored) / fs::path(target_).filename();
    descriptor = create_unique(written_);
  }
#ifdef WT_LINUX_FEATURES
  if (descriptor < 0) {
    written_.clear();
    descriptor = ::memfd_create("wavetank-dump", MFD_CLOEXEC);
  }
#endif
  return descriptor < 0 ? StatusOr<int>(failure(std::strerror(errno))) : descriptor;
}

Status OutputFile::end(int descriptor, bool is_complete) {
  // The two folders take turns for as long as writing fails.
  was_abandoned_ = !is_complete && !was_abandoned_;
  Status status;
  if (is_regular() && is_complete) {
    if (rename_into_place(descriptor)) {
      // The replaced file would keep its space for as long as it is open.
      if (own_lock_ >= 0) ::close(std::exchange(own_lock_, -1));
    } else if (!copy_into_place(descriptor)) {
      status = keep_elsewhere(std::strerror(errno));
    }
    if (status.ok() && !kept_.empty()) ::unlink(std::exchange(kept_, {}).c_str());
  }
  ::close(descriptor);
  if (status.ok() && !written_.empty()) ::unlink(written_.c_str());
  return status;
}

void OutputFile::sync(int descriptor) const {
  ::fsync(descriptor);
}

StatusOr<int> OutputFile::open_end() const {
  const int descriptor = open_file(target_, O_WRONLY | O_APPEND);
  return descriptor < 0 ? StatusOr<int>(failure(std::strerror(errno))) : descriptor;
}

Status OutputFile::keep_elsewhere(const std::string& reason) {
  if (written_.empty()) return failure(reason);
  // One name serves all failed saves of a run, and no later run takes it.
  if (kept_.empty() || std::rename(written_.c_str(), kept_.c_str()) != 0) {
    if (!kept_.empty()) ::unlink(kept_.c_str());
    kept_ = target_;
    const int unique = written_.ends_with(kNewSuffix) ? create_unique(kept_) : -1;
    if (unique >= 0) ::close(unique);
    if (unique < 0 || std::rename(written_.c_str(), kept_.c_str()) != 0) kept_ = written_;
  }
  return failure_with_copy(reason);
}

bool OutputFile::copy_into_place(int descriptor) const {
  const int target =
      ::open(target_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, audience_ == Audience::owner ? 0600 : 0666);
  if (target < 0) return false;
  const bool is_copied = overwrite_file(target, descriptor);
  const int error = errno;
  ::close(target);
  errno = error;
  return is_copied;
}

// Returns false if the file would not stay what it is, or cannot be renamed onto.
bool OutputFile::rename_into_place(int descriptor) const {
  // A file in the temporary folder must stay private.
  if (lock_ < 0 || !written_.ends_with(kNewSuffix)) return false;
  struct stat former = {};
  const bool replaces = ::stat(target_.c_str(), &former) == 0;
  if (replaces && (!S_ISREG(former.st_mode) || former.st_nlink > 1 ||
                   ::fchown(descriptor, former.st_uid, former.st_gid) != 0 ||
                   ::fchmod(descriptor, former.st_mode & 07777) != 0))
    return false;
  // A fixture waits for its ready file, and a power failure costs nothing that a new file of this kind has.
  if (!replaces && kind_ == FileKind::other) return std::rename(written_.c_str(), target_.c_str()) == 0;
  if (::fsync(descriptor) != 0 || std::rename(written_.c_str(), target_.c_str()) != 0) return false;
  // Without this, a power failure could bring the former file back.
  const int directory = ::open(std::filesystem::path(target_).parent_path().c_str(), O_RDONLY | O_CLOEXEC);
  if (directory >= 0) {
    ::fsync(directory);
    ::close(directory);
  }
  return true;
}

}  // namespace wt::harness
