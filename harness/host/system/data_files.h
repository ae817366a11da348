// Passes files to the command `load`, and the pages of the command `dump` to a file (docs/replay/data.md).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/cluster/json_fields.h"

namespace wt::harness {

// Carries out a command, and returns its final response.
using ExecuteCommand = std::function<std::string(std::string request)>;
// It is told the number of bytes so far, and returns false to cancel.
using TransferProgress = std::function<bool(std::uint64_t bytes)>;

struct LoadFileOptions {
  bool shift_timestamps = false;
  bool replace = false;
  std::string restart = {};        // See the command's field.
  std::string key_separator = {};  // It applies only to TOPIC=FILE.
};

struct LoadSource {
  std::string path;
  std::string topic;  // It is empty unless the file has bare values.
};

// Splits "TOPIC=FILE", unless a file has that very name.
LoadSource load_source_in(const std::string& argument);

// Returns the response to the last part, or an error response whose message names the file.
cluster::json::object load_file(const std::string& argument, const LoadFileOptions& options,
                                const ExecuteCommand& execute, const TransferProgress& progress = nullptr);

// A file that keeps its owner and mode and is replaced as a whole, so that a crash or a full disk never
// damages its former contents. Only one such object can exist for a file, also across processes. A pipe or a
// device is written directly.
class DumpFile {
 public:
  // The errors of this class are sentences that name the file.
  static StatusOr<std::unique_ptr<DumpFile>> open(const std::string& path);
  DumpFile(const DumpFile&) = delete;
  DumpFile& operator=(const DumpFile&) = delete;
  ~DumpFile();

  bool is_regular() const noexcept { return !target_.empty(); }
  std::string name() const { return "'" + path_ + "'"; }
  // Returns the descriptor for the pages of a dump, which end() closes. A complete dump that cannot be put in
  // place is kept elsewhere, and the error says where.
  StatusOr<int> begin();
  Status end(int descriptor, bool is_complete);
  // Dumps the cluster, beginning with this request. Returns the response to the last page without its data,
  // or an error response.
  cluster::json::object write(const cluster::json::object& request, const ExecuteCommand& execute,
                              const TransferProgress& progress = nullptr);

 private:
  static constexpr const char* kLockSuffix = ".wavetank-lock";
  static constexpr const char* kInUse = "another cluster is using it, and saves its own data there";

  explicit DumpFile(std::string path) : path_(std::move(path)) {}
  Status lock();
  Status claim_existing();
  bool rename_into_place(int descriptor) const;
  bool copy_into_place(int descriptor) const;
  Status keep_elsewhere(const std::string& reason);
  Status failure(const std::string& reason) const;
  static cluster::json::object response_of(const Status& failed);

  std::string path_;
  std::string target_;  // It is the path without symbolic links.
  int lock_ = -1;
  int own_lock_ = -1;           // Containers that mount only the file share no folder for a lock file.
  std::string written_;         // The present dump goes to this file. It is empty for one in memory.
  std::string kept_;            // This file has a complete dump that is newer than the target.
  bool was_abandoned_ = false;  // The latest dump has failed, perhaps because the disk is full.
};

// The same for a descriptor that is open, such as standard output. `name` is for errors.
cluster::json::object write_dump(int descriptor, const std::string& name,
                                 const cluster::json::object& request, const ExecuteCommand& execute,
                                 const TransferProgress& progress = nullptr);

// Writes the data of one response of `dump`, adds its size to `total_bytes`, and returns the rest or an error
// response.
cluster::json::object write_page(int descriptor, const std::string& name, const std::string& response,
                                 std::uint64_t& total_bytes);

// Whether both paths name one regular file, or would once it is created.
bool is_same_file(const std::string& first, const std::string& second);

// Returns the message of an error response, or an empty text for any other.
std::string error_message_in(const cluster::json::object& response);

}  // namespace wt::harness
