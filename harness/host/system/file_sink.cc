#include "harness/host/system/file_sink.h"
#include "harness/host/system/file_kind.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "harness/host/system/files.h"
#include "harness/host/system/own_descriptors.h"

namespace wt::harness {

StatusOr<std::unique_ptr<FileSink>> FileSink::create(const std::string& path) {
  if (const Status allowed = check_replacement(path, FileKind::recording); !allowed.ok())
    return make_status(StatusCode::kUnavailable,
                       "cannot record to " + path + ": " + std::string(message_of(allowed)));
  const int descriptor = open_own([&path] { return open_file(path, O_RDWR | O_CREAT); });
  if (descriptor < 0) {
    return make_status(StatusCode::kUnavailable, "cannot create " + path + ": " + std::strerror(errno));
  }
  std::unique_ptr<FileSink> sink(new FileSink(descriptor, path));
  struct stat about {};
  if (::fstat(descriptor, &about) != 0 || !S_ISREG(about.st_mode)) return sink;
  if (!try_lock_file(descriptor)) {
    return make_status(StatusCode::kUnavailable, "cannot record to " + path + ": another run is writing it");
  }
  sink->regular_ = true;
  return sink;
}

Status FileSink::empty_once() {
  if (!regular_ || is_emptied_) return ok_status();
  is_emptied_ = ::ftruncate(descriptor_, 0) == 0;
  return is_emptied_ ? ok_status() : failed(errno);
}

Status FileSink::failed(int error) const {
  return make_status(StatusCode::kUnavailable, "cannot write " + path_ + ": " + std::strerror(error));
}

Status FileSink::write_plain(std::span<const std::uint8_t> bytes) {
  return write_to_file(descriptor_, {reinterpret_cast<const char*>(bytes.data()), bytes.size()})
             ? ok_status()
             : failed(errno);
}

}  // namespace wt::harness
