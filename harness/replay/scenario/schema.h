// Scenario files as messages of protobuf. Only this library sees protobuf.
#pragma once

#include <google/protobuf/message.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/json_fields.h"

namespace wt::harness::scenario {

// The schema, as people read it.
const char* schema_text();
// The same as protoc reads it: a FileDescriptorSet.
std::string_view schema_descriptors();

// The message of that name in the schema.
const google::protobuf::Descriptor* message_type(const std::string& name);

struct ParsedFile {
  std::unique_ptr<google::protobuf::Message> scenario;
  std::vector<int> lines;  // of each step, from 1
  int cluster_line = 1;
};

// InvalidArgument: "12:3: what is wrong there".
StatusOr<ParsedFile> parse_file(std::string_view text);

// Returns the names of the fields that each step expects as an empty list, such as `record: []`. Protobuf
// reads such a field as absent. `text` must be a valid file.
std::vector<std::vector<std::string>> expected_empty_lists(std::string_view text);

// Whether both are scenarios that say the same, however they are written.
bool says_the_same(std::string_view one, std::string_view other);

// The fields of a message, without what it chooses in a oneof.
cluster::json::object plain_fields(const google::protobuf::Message& message);
// A message as Commands takes it. One that has a oneof is what it chooses there, with the fields of that
// beside it: {"do":"send","client":"shop"}.
cluster::json::object to_json(const google::protobuf::Message& message);

// The other way round, on one line: `send { client: "shop" }`.
std::string to_text(const cluster::json::object& from, const google::protobuf::Descriptor& type);
// "…" with escapes.
std::string in_quotes(std::string_view text);

}  // namespace wt::harness::scenario
