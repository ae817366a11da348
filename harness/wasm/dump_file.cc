// The file of --data. The program around the module locks and replaces it, in the way of its system.
#include <cerrno>
#include <cstring>

#include "harness/system/data_files.h"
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
  if (claimed > 0) file->lock_ = 0;
  return file;
}

DumpFile::~DumpFile() = default;

cluster::json::object DumpFile::write(const cluster::json::object& request, const ExecuteCommand& execute,
                                      const TransferProgress& progress) {
  const int descriptor = wasm::begin_data_file();
  if (descriptor < 0) return response_of(failure(std::strerror(-descriptor)));
  cluster::json::object response = write_dump(descriptor, "'" + path_ + "'", request, execute, progress);
  const bool is_complete = !response.contains("error");
  const int ended = wasm::end_data_file(descriptor, is_complete);
  if (is_complete && ended < 0) return response_of(failure(std::strerror(-ended)));
  return response;
}

}  // namespace wt::harness
