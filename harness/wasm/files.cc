// The system calls with which Emscripten's C library opens files and looks at them. They replace its stubs,
// so that config files and recordings are read by the same code as in the native program.
#include <fcntl.h>
#include <sys/stat.h>

#include <array>
#include <cstdarg>
#include <cstring>

#include "harness/wasm/imports.h"

namespace wt::harness::wasm {
namespace {

int fill_status(const char* path, int descriptor, struct stat* status) {
  std::array<double, 4> fields{};
  const int result = stat_host_file(path, path == nullptr ? 0 : std::strlen(path), descriptor, fields.data());
  const auto [mode, size_bytes, device, inode] = fields;
  *status = {};
  status->st_mode = static_cast<mode_t>(mode);
  status->st_size = static_cast<off_t>(size_bytes);
  status->st_dev = static_cast<dev_t>(static_cast<std::uint64_t>(device));
  status->st_ino = static_cast<ino_t>(inode);
  return result;
}

}  // namespace

extern "C" {

// A file is either read, or created and written from its beginning.
int open_at(int /*folder*/, const char* path, int flags, ...) __asm__("__syscall_openat");
int open_at(int /*folder*/, const char* path, int flags, ...) {
  const bool for_writing = (flags & O_CREAT) != 0;
  std::va_list more;
  va_start(more, flags);
  const int mode = for_writing ? va_arg(more, int) : 0;
  va_end(more);
  return open_host_file(path, std::strlen(path), for_writing, mode);
}

int status_of_path(const char* path, struct stat* status) __asm__("__syscall_stat64");
int status_of_path(const char* path, struct stat* status) {
  return fill_status(path, -1, status);
}

int status_of_descriptor(int descriptor, struct stat* status) __asm__("__syscall_fstat64");
int status_of_descriptor(int descriptor, struct stat* status) {
  return fill_status(nullptr, descriptor, status);
}

}  // extern "C"

}  // namespace wt::harness::wasm
