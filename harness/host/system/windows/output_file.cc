// The parts of OutputFile for Windows, where a file cannot be renamed while it is open.
#include <fcntl.h>
#include <io.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "harness/core/journal/paths.h"
#include "harness/host/system/file_names.h"
#include "harness/host/system/files.h"
#include "harness/host/system/output_file.h"
#include "harness/host/system/overwriting.h"
#include "harness/host/system/windows/win32.h"

namespace wt::harness {
namespace {

// Most programs open a file in a way that forbids its removal, but not that others write to it.
bool is_held_open(const std::string& path) {
  const std::shared_ptr<void> file = owned_handle(
      ::CreateFileW(to_wide(path).c_str(), DELETE, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE,
                    nullptr, OPEN_EXISTING, 0, nullptr));
  return file == nullptr && ::GetLastError() == ERROR_SHARING_VIOLATION;
}

bool move_over(const std::string& source, const std::string& target) {
  return ::MoveFileExW(to_wide(source).c_str(), to_wide(target).c_str(),
                       MOVEFILE_REPLACE_EXISTING | MOVEFILE_WRITE_THROUGH) != 0;
}

}  // namespace

Status OutputFile::claim() {
  std::error_code error;
  const std::string target = absolute_path(path_, error).string();
  if (error) return failure(error.message());
  if (target.starts_with(R"(\\.\)")) return ok_status();  // It is a device or a pipe.
  if (std::filesystem::is_directory(to_path(target), error)) return failure("it is a directory");
  if (::_waccess(to_wide(target).c_str(), W_OK) != 0 && errno != ENOENT) return failure(std::strerror(errno));
  target_ = target;
  // The system deletes this file with its last descriptor, also after a crash.
  lock_ = open_file(target + kLockSuffix, O_RDWR | O_CREAT | _O_TEMPORARY);
  if (lock_ < 0) return failure(std::strerror(errno));
  if (!try_lock_file(lock_)) return failure(kInUse);
  return claim_existing();
}

Status OutputFile::claim_existing() {
  const int target = open_file(target_, O_RDWR);
  if (target < 0) return ok_status();
  Status status = settle_overwriting(target) ? ok_status() : failure(std::strerror(errno));
  close_file(target);
  return status;
}

OutputFile::~OutputFile() {
  if (lock_ >= 0) close_file(lock_);
}

StatusOr<int> OutputFile::begin() {
  if (is_regular()) written_ = target_ + ".wavetank-XXXXXX";
  const int descriptor = is_regular() ? create_unique_file(written_) : open_file(path_, O_WRONLY);
  return descriptor < 0 ? StatusOr<int>(failure(std::strerror(errno))) : descriptor;
}

Status OutputFile::end(int descriptor, bool is_complete) {
  Status status;
  if (is_regular() && is_complete && ::_commit(descriptor) != 0) status = failure(std::strerror(errno));
  const bool is_wanted = is_regular() && is_complete && status.ok();
  const bool is_held = is_wanted && is_held_open(target_);
  const bool is_copied = is_held && copy_into_place(descriptor);
  close_file(descriptor);
  if (!is_regular()) return status;
  if (is_held && !is_copied) return keep_elsewhere("another program has it open, and must close it");
  const std::wstring written = to_wide(written_);
  // Only the first call keeps the permissions of the former file, and only the second does without one.
  if (is_wanted && !is_held &&
      ::ReplaceFileW(to_wide(target_).c_str(), written.c_str(), nullptr, 0, nullptr, nullptr) == 0 &&
      !move_over(written_, target_))
    return keep_elsewhere(windows_error_text(::GetLastError()));
  ::DeleteFileW(written.c_str());
  if (is_wanted && !kept_.empty()) ::DeleteFileW(to_wide(std::exchange(kept_, {})).c_str());
  return status;
}

void OutputFile::sync(int descriptor) const {
  ::_commit(descriptor);
}

StatusOr<int> OutputFile::open_end() const {
  const int descriptor = open_file(target_, O_WRONLY | O_APPEND);
  return descriptor < 0 ? StatusOr<int>(failure(std::strerror(errno))) : descriptor;
}

bool OutputFile::copy_into_place(int descriptor) const {
  const int target = open_file(target_, O_RDWR);
  if (target < 0) return false;
  const bool is_copied = overwrite_file(target, descriptor);
  close_file(target);
  return is_copied;
}

Status OutputFile::keep_elsewhere(const std::string& reason) {
  // One name serves all failed saves of a run.
  if (kept_.empty() || !move_over(written_, kept_)) kept_ = written_;
  return failure_with_copy(reason);
}

}  // namespace wt::harness
