// Writes a recording through a mapped window.
#include "harness/host/system/file_sink.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "harness/host/system/own_descriptors.h"
#include "harness/host/system/test_run.h"

namespace wt::harness {
namespace {

constexpr std::uint64_t kWindow_bytes = 8ULL * 1024 * 1024;
constexpr std::uint64_t kPage_bytes = 64ULL * 1024;  // a multiple of every machine's

// How far the file may grow; beyond it there would be a signal instead of an error.
std::uint64_t room_behind(std::uint64_t offset_bytes) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_FSIZE, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return kWindow_bytes;
  return limit.rlim_cur <= offset_bytes
             ? 0
             : std::min<std::uint64_t>(kWindow_bytes, limit.rlim_cur - offset_bytes);
}

}  // namespace

FileSink::~FileSink() {
  const std::uint64_t end_bytes = offset_bytes_ + used_bytes_;
  unmap();
  if (is_emptied_) (void)!::ftruncate(descriptor_, static_cast<off_t>(end_bytes));
  close_own(descriptor_);
}

void FileSink::unmap() noexcept {
  if (window_ != nullptr) ::munmap(window_, window_bytes_);
  window_ = nullptr;
}

// The space is taken now, so that a full disk is an error here and not a signal at some later copy.
int FileSink::map_next() {
  unmap();
  offset_bytes_ += std::exchange(used_bytes_, 0);
  std::uint64_t room_bytes = room_behind(offset_bytes_);
  // Each run of a search restores the whole file.
  if (is_in_test_run() && offset_bytes_ == 0) room_bytes = std::min(room_bytes, 4 * kPage_bytes);
  if (room_bytes == 0) return EFBIG;
  const auto offset = static_cast<off_t>(offset_bytes_);
  int error = ::posix_fallocate(descriptor_, offset, static_cast<off_t>(room_bytes));
  while (error == ENOSPC && room_bytes > kPage_bytes) {
    room_bytes = room_bytes / 2 / kPage_bytes * kPage_bytes;
    error = ::posix_fallocate(descriptor_, offset, static_cast<off_t>(room_bytes));
  }
  if (error != 0) return error;
  void* const window = ::mmap(nullptr, room_bytes, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor_, offset);
  if (window == MAP_FAILED) return errno;
  window_ = static_cast<std::uint8_t*>(window);
  window_bytes_ = room_bytes;
  return 0;
}

Status FileSink::write(std::span<const std::uint8_t> bytes) {
  if (!regular_) return write_plain(bytes);
  if (Status emptied = empty_once(); !emptied.ok()) return emptied;
  while (!bytes.empty()) {
    if (window_ == nullptr || used_bytes_ == window_bytes_) {
      if (const int error = map_next(); error != 0) return failed(error);
    }
    const std::size_t part_bytes = std::min(bytes.size(), window_bytes_ - used_bytes_);
    std::memcpy(window_ + used_bytes_, bytes.data(), part_bytes);
    used_bytes_ += part_bytes;
    bytes = bytes.subspan(part_bytes);
  }
  return ok_status();
}

}  // namespace wt::harness
