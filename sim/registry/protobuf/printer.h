// Prints a Protobuf file in the fixed layout in which the registry stores it.
//
// The layout decides which schemas count as equal and what their guid is, so it follows the real registry to
// the byte. That includes the spaces on the blank lines inside nested messages.
#pragma once

#include <string>

#include "sim/kernel/status.h"
#include "sim/registry/protobuf/ast.h"

namespace wt::registry::proto {

// The file need not be resolved. The status is ResourceExhausted if the text is longer than kMaxText_bytes.
StatusOr<std::string> print_file(const File& file);

}  // namespace wt::registry::proto
