// The parts of DumpFile for Windows, where a file cannot be renamed while it is open.
#include <fcntl.h>
#include <io.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "harness/journal/paths.h"
#include "harness/system/data_files.h"
#include "harness/system/files.h"
#include "harness/system/windows/win32.h"

namespace wt::harness {

StatusOr<std::unique_ptr<DumpFile>> DumpFile::open(const std::string& path) {
  std::unique_ptr<DumpFile> file(new DumpFile(path));
  if (path.empty()) return file->failure("the name is empty");
  std::error_code error;
  const std::string target = std::filesystem::absolute(to_path(path), error).string();
  if (error) return file->failure(error.message());
  if (target.starts_with(R"(\\.\)")) return file;  // It is a device or a pipe.
  if (std::filesystem::is_directory(to_path(target), error)) return file->failure("it is a directory");
  if (::_waccess(to_wide(target).c_str(), W_OK) != 0 && errno != ENOENT)
    return file->failure(std::strerror(errno));
  file->target_ = target;
  // The system deletes this file with its last descriptor, also after a crash.
  file->lock_ = open_file(target + kLockSuffix, O_RDWR | O_CREAT | _O_TEMPORARY);
  if (file->lock_ < 0) return file->failure(std::strerror(errno));
  if (!try_lock_file(file->lock_)) return file->failure(kInUse);
  return file;
}

DumpFile::~DumpFile() {
  if (lock_ >= 0) close_file(lock_);
}

StatusOr<int> DumpFile::begin() {
  if (is_regular()) written_ = target_ + ".wavetank-XXXXXX";
  const int descriptor = is_regular() ? create_unique_file(written_) : open_file(path_, O_WRONLY);
  return descriptor < 0 ? StatusOr<int>(failure(std::strerror(errno))) : descriptor;
}

Status DumpFile::end(int descriptor, bool is_complete) {
  Status status;
  if (is_regular() && is_complete && ::_commit(descriptor) != 0) status = failure(std::strerror(errno));
  close_file(descriptor);
  if (!is_regular()) return status;
  const std::wstring written = to_wide(written_);
  if (!is_complete || !status.ok()) {
    ::DeleteFileW(written.c_str());
    return status;
  }
  if (!kept_.empty()) ::DeleteFileW(to_wide(std::exchange(kept_, {})).c_str());
  // Only the first call keeps the permissions of the former file, and only the second does without one.
  const std::wstring target = to_wide(target_);
  if (::ReplaceFileW(target.c_str(), written.c_str(), nullptr, 0, nullptr, nullptr) != 0 ||
      ::MoveFileExW(written.c_str(), target.c_str(), MOVEFILE_REPLACE_EXISTING | MOVEFILE_WRITE_THROUGH) != 0)
    return status;
  const std::string reason = windows_error_text(::GetLastError());
  kept_ = written_;
  return failure(reason + ". The complete dump is in '" + kept_ + "'");
}

}  // namespace wt::harness
