#include "harness/host/system/output_file.h"

#include <cerrno>
#include <cstring>

#include "harness/host/system/files.h"

namespace wt::harness {

StatusOr<std::unique_ptr<OutputFile>> OutputFile::open(const std::string& path, FileKind kind,
                                                       Audience audience) {
  std::unique_ptr<OutputFile> file(new OutputFile(path, kind, audience));
  if (path.empty()) return file->failure("the name is empty");
  if (Status claimed = file->claim(); !claimed.ok()) return claimed;
  const Status allowed = file->is_regular() ? check_replacement(path, kind) : ok_status();
  if (!allowed.ok()) return file->failure(std::string(message_of(allowed)));
  return file;
}

Status OutputFile::failure(const std::string& reason) const {
  return make_status(
      StatusCode::kInvalidArgument,
      (kind_ == FileKind::dump ? "Cannot dump to " : "Cannot write ") + name() + ": " + reason + ".");
}

Status OutputFile::failure_with_copy(const std::string& reason) const {
  return failure(reason + ". The complete " + (kind_ == FileKind::dump ? "dump" : "file") + " is in '" +
                 kept_ + "'");
}

Status write_output(const std::string& path, FileKind kind, Audience audience, std::string_view contents) {
  const StatusOr<std::unique_ptr<OutputFile>> opened = OutputFile::open(path, kind, audience);
  if (!opened.ok()) return opened.status();
  OutputFile& file = **opened;
  const StatusOr<int> descriptor = file.begin();
  if (!descriptor.ok()) return descriptor.status();
  const Status written =
      write_to_file(*descriptor, contents) ? ok_status() : file.failure(std::strerror(errno));
  const Status ended = file.end(*descriptor, written.ok());
  return written.ok() ? ended : written;
}

}  // namespace wt::harness
