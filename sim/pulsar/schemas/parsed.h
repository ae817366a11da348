// A valid Pulsar schema of any type, ready to be compared. These are pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/kernel/status.h"
#include "sim/pulsar/schemas/rules.h"
#include "sim/pulsar/wire/common.h"
#include "sim/registry/avro/definition.h"

namespace wt::pulsar {

struct ParsedSchema {
  SchemaType type = SchemaType::none;
  Slice data;
  std::optional<registry::avro::Definition>
      avro;                  // AVRO, JSON and PROTOBUF are all defined in Avro's notation.
  std::string root_message;  // PROTOBUF_NATIVE has one.
  std::string root_file;     // It declares the root message.
  Slice descriptor_set;
  std::vector<std::string> proto_files;  // These are its encoded file descriptors, sorted.
  std::vector<ParsedSchema> parts;       // KEY_VALUE has the key's schema and the value's.
};

// The status is InvalidArgument for an invalid schema, and ResourceExhausted for one beyond a limit.
StatusOr<ParsedSchema> parse_schema(const Schema& schema);

// Tells whether both are the same version of a topic's schema. Properties do not count.
bool is_same_schema(const ParsedSchema& left, const ParsedSchema& right);

// Tells whether both define the same types, even if they count as different versions. The Go client, for one,
// lists the files of a PROTOBUF_NATIVE schema in a random order.
bool has_same_definition(const ParsedSchema& left, const ParsedSchema& right);

// Succeeds if `reader` can read what was written with `writer`. Otherwise the status is FailedPrecondition
// with sentences that name the field and the rule, or ResourceExhausted.
Status check_readable(const ParsedSchema& reader, const ParsedSchema& writer, SchemaRules rules);

}  // namespace wt::pulsar
