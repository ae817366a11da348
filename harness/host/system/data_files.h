// Passes files to the command `load`, and the pages of the command `dump` to a file (docs/replay/data.md).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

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

// Dumps the cluster, beginning with this request. Returns the response to the last page without its data, or
// an error response.
cluster::json::object dump_to_file(const std::string& path, const cluster::json::object& request,
                                   const ExecuteCommand& execute, const TransferProgress& progress = nullptr);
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
