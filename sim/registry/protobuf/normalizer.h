// Normalizes a Protobuf file, so that different spellings of one schema print alike.
//
// Type names become fully qualified and map entries become maps. Imports, options, fields, oneofs, enum
// values and ranges are sorted. Messages keep their order, because a record names its message by position.
#pragma once

#include "sim/registry/protobuf/ast.h"

namespace wt::registry::proto {

// Returns a tree for the printer. It points into `resolved`, which must outlive it.
File normalized_copy(const File& resolved);

}  // namespace wt::registry::proto
