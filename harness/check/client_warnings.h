// The warnings about clients below a timeline. They need no session, so the WebAssembly module has them too.
#pragma once

#include <string>

#include "harness/core/runner/core_options.h"

namespace wt::harness {

// A failed test should not have to wait long for its report.
inline constexpr std::size_t kMostChecked_bytes = std::size_t{8} << 20;

// Replays a recording that has been flushed, and returns a paragraph that begins with a blank line, or
// nothing.
std::string warnings_paragraph(const RecordingOptions& recording, const Slice& in_memory, bool is_complete);

}  // namespace wt::harness
