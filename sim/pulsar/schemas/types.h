// The types of Pulsar's schemas by name, and schema versions as they travel in commands and messages.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/kernel/status.h"
#include "sim/pulsar/wire/common.h"

namespace wt::pulsar {

// Returns the name that the admin API uses, such as "AVRO". It is empty for a number that is no type.
std::string_view schema_type_name(SchemaType type);
std::vector<std::string_view> schema_type_names();
// The name "BYTES" gives the type `none`, as which a broker stores it.
std::optional<SchemaType> schema_type_from_name(std::string_view name);

// Makes the schema that a client sends. It checks the type's name, and leaves the definition to the broker.
StatusOr<Schema> make_schema(std::string_view type, std::string_view definition);

// A version is a big-endian number of 8 bytes.
Slice encode_schema_version(std::int64_t version);
// Returns nothing for bytes of another length, and for the negative number by which clients say "none".
std::optional<std::int64_t> decode_schema_version(const Slice& bytes);

}  // namespace wt::pulsar
