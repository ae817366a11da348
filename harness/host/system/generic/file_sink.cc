// Without posix_fallocate a full disk would be a signal in a mapped window, so each entry is written.
#include "harness/host/system/file_sink.h"

#include "harness/host/system/own_descriptors.h"

namespace wt::harness {

FileSink::~FileSink() {
  close_own(descriptor_);
}

Status FileSink::write(std::span<const std::uint8_t> bytes) {
  const Status emptied = empty_once();
  return emptied.ok() ? write_plain(bytes) : emptied;
}

}  // namespace wt::harness
