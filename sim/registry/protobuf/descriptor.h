// Converts between the syntax tree of a Protobuf file and a serialized FileDescriptorProto.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/kernel/status.h"
#include "sim/registry/protobuf/ast.h"

namespace wt::registry::proto {

// Returns the unresolved tree. Maps stay repeated fields of entry messages, and groups become fields of
// messages. All names are checked, so they cannot change the structure of the printed text.
StatusOr<File> read_descriptor(std::string_view bytes);

// The file must be resolved. Like the registry's, the descriptor has the name "default". Unlike it, it has
// the labels, types, full names and names of map entries that protoc writes, which strict libraries require.
std::vector<std::uint8_t> write_descriptor(const File& file);

}  // namespace wt::registry::proto
