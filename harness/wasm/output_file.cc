// The parts of OutputFile for the module. The program around it locks and replaces a file, in the way of its
// system.
#include "harness/host/system/output_file.h"

#include <cerrno>
#include <cstring>

#include "harness/host/system/files.h"
#include "harness/wasm/imports.h"

namespace wt::harness {

Status OutputFile::claim() {
  const int claimed = wasm::claim_output(path_.data(), path_.size());
  if (claimed == -EBUSY)
    return failure("another cluster is using it; if none is, remove the file '" + path_ + kLockSuffix + "'");
  if (claimed == -EISDIR) return failure("it is a directory");
  if (claimed < 0) return failure(std::strerror(-claimed));
  if (claimed > 0) target_ = path_;
  lock_ = claimed;
  return ok_status();
}

OutputFile::~OutputFile() {
  if (lock_ > 0) wasm::release_output(lock_);
}

StatusOr<int> OutputFile::begin() {
  const int mode = audience_ == Audience::owner ? 0600 : 0666;
  const int descriptor = is_regular() ? wasm::begin_output(lock_, mode)
                                      : wasm::open_host_file(path_.data(), path_.size(), true, mode);
  return descriptor < 0 ? StatusOr<int>(failure(std::strerror(-descriptor))) : descriptor;
}

Status OutputFile::end(int descriptor, bool is_complete) {
  if (!is_regular()) return close_file(descriptor) ? ok_status() : failure(std::strerror(errno));
  const int ended = wasm::end_output(lock_, descriptor, is_complete);
  return is_complete && ended < 0 ? failure(std::strerror(-ended)) : ok_status();
}

// The module has one thread, so nothing goes on while the disk works.
void OutputFile::sync(int /*descriptor*/) const {}

StatusOr<int> OutputFile::open_end() const {
  const int descriptor = wasm::open_output_end(lock_);
  return descriptor < 0 ? StatusOr<int>(failure(std::strerror(-descriptor))) : descriptor;
}

}  // namespace wt::harness
