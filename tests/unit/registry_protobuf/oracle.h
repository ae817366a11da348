// Uses libprotobuf to load descriptors and to say whether two of them mean the same.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/formats/text/base64.h"
#include "sim/registry/protobuf/protobuf.h"
#include "tests/catch.h"

namespace wt::registry::protobuf_test {

namespace pb = google::protobuf;

inline SchemaPtr parsed(std::string_view text, const std::vector<ResolvedReference>& references = {}) {
  const StatusOr<SchemaPtr> schema = parse_protobuf(text, references);
  INFO(text.substr(0, 4000) << "\n" << message_of(schema.status()));
  REQUIRE(schema.ok());
  return *schema;
}

// In later releases of Protobuf, DebugString() hides unknown fields.
inline std::string text_format(const pb::Message& message) {
  std::string text;
  REQUIRE(pb::TextFormat::PrintToString(message, &text));
  return text;
}

inline std::string to_base64(const pb::FileDescriptorProto& file) {
  const std::string bytes = file.SerializeAsString();
  return base64_encode({reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()},
                       Base64Alphabet::kStandard);
}

inline pb::FileDescriptorProto from_base64(std::string_view text) {
  const auto bytes = base64_decode(text, Base64Alphabet::kStandard);
  REQUIRE(bytes.has_value());
  pb::FileDescriptorProto file;
  REQUIRE(file.ParseFromArray(bytes->data(), static_cast<int>(bytes->size())));
  return file;
}

inline pb::FileDescriptorProto serialized(const SchemaPtr& schema) {
  return from_base64(schema->formatted_text("serialized").value());
}

// Loads the file with the well-known files that it imports. It fails the test if libprotobuf refuses one.
inline const pb::FileDescriptor* load(pb::DescriptorPool& pool, const pb::FileDescriptorProto& file) {
  for (const std::string& name : file.dependency()) {
    if (pool.FindFileByName(name) != nullptr) continue;
    const pb::FileDescriptor* well_known = pb::DescriptorPool::generated_pool()->FindFileByName(name);
    REQUIRE(well_known != nullptr);
    pb::FileDescriptorProto imported;
    well_known->CopyTo(&imported);
    load(pool, imported);
  }
  const pb::FileDescriptor* loaded = pool.BuildFile(file);
  REQUIRE(loaded != nullptr);
  return loaded;
}

// The real registry does not capitalize the names of map entries, and libprotobuf refuses such names.
inline void capitalize_map_entries(pb::DescriptorProto& message) {
  for (pb::DescriptorProto& nested : *message.mutable_nested_type()) {
    capitalize_map_entries(nested);
    const std::string name = nested.name();
    if (!nested.options().map_entry() || name[0] < 'a') continue;
    (*nested.mutable_name())[0] = static_cast<char>(name[0] - 'a' + 'A');
    for (pb::FieldDescriptorProto& field : *message.mutable_field()) {
      if (field.type_name() == name) field.set_type_name(nested.name());
    }
  }
}

inline void remove_what_has_no_meaning(pb::DescriptorProto& message) {
  std::stable_sort(message.mutable_field()->pointer_begin(), message.mutable_field()->pointer_end(),
                   [](const auto* left, const auto* right) { return left->number() < right->number(); });
  for (pb::OneofDescriptorProto& oneof : *message.mutable_oneof_decl()) oneof.clear_options();
  for (auto& range : *message.mutable_extension_range()) range.clear_options();
  for (pb::DescriptorProto& nested : *message.mutable_nested_type()) remove_what_has_no_meaning(nested);
}

// Returns a text that is equal for descriptors of equal meaning.
inline std::string meaning_of(pb::FileDescriptorProto file) {
  for (pb::DescriptorProto& message : *file.mutable_message_type()) capitalize_map_entries(message);
  pb::DescriptorPool pool;
  pb::FileDescriptorProto linked;
  load(pool, file)->CopyTo(&linked);
  for (pb::DescriptorProto& message : *linked.mutable_message_type()) remove_what_has_no_meaning(message);
  return text_format(linked);
}

}  // namespace wt::registry::protobuf_test
