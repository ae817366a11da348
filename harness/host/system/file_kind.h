// Tells the files that users cannot make again from those that any output may replace.
#pragma once

#include <cstdint>
#include <string>

#include "sim/kernel/status.h"

namespace wt::harness {

enum class FileKind : std::uint8_t {
  other,
  dump,
  exported,  // Another tool or the user has written its records.
  recording,
  scenario,
};

// Reads the beginning of the file. A pipe, a device, an empty file and a missing one count as `other`.
FileKind kind_of_file(const std::string& path);
// Refuses to lose what is at `path` for a file of this kind. The error is a clause.
Status check_replacement(const std::string& path, FileKind kind);

}  // namespace wt::harness
