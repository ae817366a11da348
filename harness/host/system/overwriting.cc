#include "harness/host/system/overwriting.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

#ifdef _WIN32
#include <io.h>
#include <windows.h>
#endif

namespace wt::harness {
namespace {

constexpr const char* kTrailerMark = "wavetank-contents";
// A trailer lies at a multiple of its size, so that it is in one sector and is written whole or not at all.
constexpr off_t kTrailer_bytes = 64;
constexpr off_t kCopiedAtOnce_bytes = off_t{1} << 20;

#ifdef _WIN32

ssize_t read_at(int file, char* bytes, std::size_t count, off_t at) {
  return ::_lseeki64(file, at, SEEK_SET) < 0 ? -1 : ::_read(file, bytes, static_cast<unsigned>(count));
}
ssize_t write_at(int file, const char* bytes, std::size_t count, off_t at) {
  return ::_lseeki64(file, at, SEEK_SET) < 0 ? -1 : ::_write(file, bytes, static_cast<unsigned>(count));
}
bool sync_file(int file) {
  return ::_commit(file) == 0;
}
bool truncate_file(int file, off_t size_bytes) {
  errno = EACCES;
  return ::_lseeki64(file, size_bytes, SEEK_SET) >= 0 &&
         ::SetEndOfFile(reinterpret_cast<HANDLE>(::_get_osfhandle(file))) != 0;
}

#else

ssize_t read_at(int file, char* bytes, std::size_t count, off_t at) {
  return ::pread(file, bytes, count, at);
}
ssize_t write_at(int file, const char* bytes, std::size_t count, off_t at) {
  return ::pwrite(file, bytes, count, at);
}
bool sync_file(int file) {
  return ::fsync(file) == 0;
}
bool truncate_file(int file, off_t size_bytes) {
  return ::ftruncate(file, size_bytes) == 0;
}

#endif

bool copy_durably(int source, off_t from, int target, off_t to, off_t size_bytes) {
  std::vector<char> buffer(kCopiedAtOnce_bytes);
  for (off_t done = 0; done < size_bytes;) {
    errno = EIO;
    const auto wanted = static_cast<std::size_t>(std::min(kCopiedAtOnce_bytes, size_bytes - done));
    ssize_t count = read_at(source, buffer.data(), wanted, from + done);
    if (count > 0) count = write_at(target, buffer.data(), static_cast<std::size_t>(count), to + done);
    if (count <= 0) return false;
    done += count;
  }
  return sync_file(target);
}

bool write_trailer(int target, off_t at, off_t contents_at, off_t contents_bytes) {
  std::string trailer = absl::StrCat(kTrailerMark, " ", contents_at, " ", contents_bytes);
  trailer.resize(kTrailer_bytes, ' ');
  errno = ENOSPC;
  return write_at(target, trailer.data(), trailer.size(), at) == kTrailer_bytes && sync_file(target);
}

}  // namespace

bool overwrite_file(int target, int source) {
  if (!settle_overwriting(target)) return false;
  const off_t old_bytes = ::lseek(target, 0, SEEK_END);
  const off_t new_bytes = ::lseek(source, 0, SEEK_END);
  if (old_bytes < 0 || new_bytes < 0) return false;
  const off_t spare_at = std::max(old_bytes, new_bytes);
  const off_t trailer_at = ((spare_at + new_bytes) / kTrailer_bytes + 1) * kTrailer_bytes;
  // The first copy claims the space between the old end and the spare copy, so that the move cannot lack it.
  if (write_trailer(target, trailer_at, 0, old_bytes) &&
      copy_durably(source, old_bytes, target, old_bytes, spare_at - old_bytes) &&
      copy_durably(source, 0, target, spare_at, new_bytes) &&
      write_trailer(target, trailer_at, spare_at, new_bytes))
    return settle_overwriting(target);
  const int error = errno;
  if (truncate_file(target, old_bytes)) errno = error;
  return false;
}

bool settle_overwriting(int target) {
  const off_t trailer_at = ::lseek(target, 0, SEEK_END) - kTrailer_bytes;
  if (trailer_at < 0) return true;
  std::string trailer(kTrailer_bytes, ' ');
  if (read_at(target, trailer.data(), trailer.size(), trailer_at) < 0) return false;
  const std::vector<std::string> words = absl::StrSplit(trailer, ' ', absl::SkipEmpty());
  off_t at = 0;
  off_t size_bytes = 0;
  if (words.size() != 3 || words[0] != kTrailerMark || !absl::SimpleAtoi(words[1], &at) ||
      !absl::SimpleAtoi(words[2], &size_bytes) || at < 0 || size_bytes < 0 || at > trailer_at - size_bytes)
    return true;
  return (at == 0 || copy_durably(target, at, target, 0, size_bytes)) && truncate_file(target, size_bytes) &&
         sync_file(target);
}

}  // namespace wt::harness
