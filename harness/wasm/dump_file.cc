// The file of --data. The program around the module locks and replaces it, in the way of its system.
#include <cerrno>
#include <cstring>

#include "harness/host/system/data_files.h"
#include "harness/wasm/imports.h"

namespace wt::harness {

StatusOr<std::unique_ptr<DumpFile>> DumpFile::open(const std::string& path) {
  std::unique_ptr<DumpFile> file(new DumpFile(path));
  const int claimed = wasm::claim_data_file(path.data(), path.size());
  if (claimed == -EBUSY)
    return file->failure("another cluster is using it; if none is, remove the file '" + path +
                         ".wavetank-lock'");
  if (claimed == -EISDIR) return file->failure("it is a directory");
  if (claimed < 0) return file->failure(std::strerror(-claimed));
  if (claimed > 0) file->target_ = path;
  return file;
}

DumpFile::~DumpFile() = default;

StatusOr<int> DumpFile::begin() {
  const int descriptor = wasm::begin_data_file();
  return descriptor < 0 ? StatusOr<int>(failure(std::strerror(-descriptor))) : descriptor;
}

Status DumpFile::end(int descriptor, bool is_complete) {
  const int ended = wasm::end_data_file(descriptor, is_complete);
  return is_complete && ended < 0 ? failure(std::strerror(-ended)) : ok_status();
}

}  // namespace wt::harness
