// Parses .proto text in the syntaxes proto2 and proto3.
//
// Like the registry, the parser checks the grammar only. It accepts some files that protoc refuses, such as
// one that uses a field number twice.
#pragma once

#include <string_view>

#include "sim/kernel/status.h"
#include "sim/registry/protobuf/ast.h"

namespace wt::registry::proto {

// Returns the unresolved tree. A syntax error names its line and column.
StatusOr<File> parse_file(std::string_view text);

}  // namespace wt::registry::proto
