// Checks random Protobuf files against libprotobuf, which validates them and prints their text, and checks
// random edits against a model of the compatibility rules.
#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/kernel/random.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"
#include "tests/unit/registry_protobuf/oracle.h"

namespace wt::registry::protobuf_test {
namespace {

using FieldProto = pb::FieldDescriptorProto;

constexpr std::uint64_t kSeeds = 150;
constexpr int kTopLevelMessages = 3;

struct ScalarType {
  FieldProto::Type type;
  char wire_class;  // Types with the same letter can replace each other.
};
constexpr std::array<ScalarType, 15> kScalarTypes = {{
    {FieldProto::TYPE_INT32, 'v'},
    {FieldProto::TYPE_INT64, 'v'},
    {FieldProto::TYPE_UINT32, 'v'},
    {FieldProto::TYPE_UINT64, 'v'},
    {FieldProto::TYPE_BOOL, 'v'},
    {FieldProto::TYPE_SINT32, 'z'},
    {FieldProto::TYPE_SINT64, 'z'},
    {FieldProto::TYPE_FIXED32, '4'},
    {FieldProto::TYPE_SFIXED32, '4'},
    {FieldProto::TYPE_FIXED64, '8'},
    {FieldProto::TYPE_SFIXED64, '8'},
    {FieldProto::TYPE_STRING, 's'},
    {FieldProto::TYPE_BYTES, 's'},
    {FieldProto::TYPE_FLOAT, 'f'},
    {FieldProto::TYPE_DOUBLE, 'd'},
}};
// The types before this index can be the keys of a map.
constexpr std::size_t kKeyTypes = 12;

// Returns a letter for a scalar or an enum, and the name of a message.
std::string class_of(const FieldProto& field) {
  for (const ScalarType& scalar : kScalarTypes) {
    if (scalar.type == field.type()) return {scalar.wire_class};
  }
  return field.type() == FieldProto::TYPE_ENUM ? "v" : field.type_name();
}

class FileGenerator {
 public:
  explicit FileGenerator(std::uint64_t seed) : random_(seed), is_proto3_(one_in(2)) {}

  pb::FileDescriptorProto file() {
    pb::FileDescriptorProto made;
    made.set_name("default");
    made.set_package("shop.orders");
    if (is_proto3_) made.set_syntax("proto3");
    made.add_dependency("google/protobuf/timestamp.proto");
    if (one_in(2)) made.mutable_options()->set_go_package(random_ascii());
    pb::EnumDescriptorProto* enumeration = made.add_enum_type();
    enumeration->set_name("E");
    enumeration->add_value()->set_name("ZERO");
    enumeration->mutable_value(0)->set_number(0);
    for (int index = 0; index < kTopLevelMessages; ++index) {
      fill_message(*made.add_message_type(), ".shop.orders", "M" + std::to_string(index), 2);
    }
    return made;
  }

  bool one_in(std::uint64_t count) { return random_.below(count) == 0; }
  int below(int bound) { return static_cast<int>(random_.below(static_cast<std::uint64_t>(bound))); }

  void choose_type(FieldProto& field) {
    field.clear_type_name();
    field.clear_default_value();
    const int choice = below(6);
    if (choice > 2) return field.set_type(kScalarTypes[random_.below(kScalarTypes.size())].type);
    field.set_type(choice == 0 ? FieldProto::TYPE_ENUM : FieldProto::TYPE_MESSAGE);
    if (choice == 0) field.set_type_name(".shop.orders.E");
    if (choice == 1) field.set_type_name(".google.protobuf.Timestamp");
    if (choice == 2) field.set_type_name(".shop.orders.M" + std::to_string(below(kTopLevelMessages)));
  }

 private:
  std::string random_ascii() {
    std::string text;
    for (int count = below(6); count > 0; --count) text += static_cast<char>(below(128));
    return text;
  }

  static FieldProto& add_field(pb::DescriptorProto& message, const std::string& name) {
    FieldProto& field = *message.add_field();
    field.set_name(name);
    field.set_number(message.field_size());
    field.set_label(FieldProto::LABEL_OPTIONAL);
    return field;
  }

  FieldProto& add_typed_field(pb::DescriptorProto& message) {
    FieldProto& field = add_field(message, "f_" + std::to_string(message.field_size()));
    choose_type(field);
    if (one_in(5)) field.mutable_options()->set_deprecated(true);
    return field;
  }

  void add_map(pb::DescriptorProto& message, const std::string& full_name) {
    FieldProto& field = add_field(message, "by_id");
    field.set_label(FieldProto::LABEL_REPEATED);
    field.set_type(FieldProto::TYPE_MESSAGE);
    field.set_type_name(full_name + ".ByIdEntry");
    pb::DescriptorProto& entry = *message.add_nested_type();
    entry.set_name("ByIdEntry");
    entry.mutable_options()->set_map_entry(true);
    add_field(entry, "key").set_type(kScalarTypes[random_.below(kKeyTypes)].type);
    choose_type(add_field(entry, "value"));
  }

  void add_plain_field(pb::DescriptorProto& message) {
    FieldProto& field = add_typed_field(message);
    const int label = below(3);
    if (label == 0) {
      field.set_label(FieldProto::LABEL_REPEATED);
    } else if (label == 1 && !is_proto3_) {
      field.set_label(FieldProto::LABEL_REQUIRED);
      if (field.type() == FieldProto::TYPE_STRING) field.set_default_value(random_ascii());
    } else if (label == 1) {
      field.set_proto3_optional(true);
      field.set_oneof_index(message.oneof_decl_size());
      message.add_oneof_decl()->set_name("_" + field.name());
    }
  }

  // The first field of every message is no map, so that an edit can change its type.
  void fill_message(pb::DescriptorProto& message, const std::string& scope, const std::string& name,
                    int depth) {
    message.set_name(name);
    if (one_in(3)) {
      message.add_oneof_decl()->set_name("choice");
      for (int count = 1 + below(3); count > 0; --count) add_typed_field(message).set_oneof_index(0);
    }
    for (int count = 1 + below(4); count > 0; --count) add_plain_field(message);
    // The nested messages reuse the names of the outer ones, which they hide.
    if (depth > 0 && one_in(2)) fill_message(*message.add_nested_type(), scope + "." + name, "M0", depth - 1);
    if (one_in(3)) add_map(message, scope + "." + name);
    if (one_in(4)) {
      pb::DescriptorProto::ReservedRange& range = *message.add_reserved_range();
      range.set_start(100);
      range.set_end(101 + below(3));
    }
  }

  RandomStream random_;
  bool is_proto3_;
};

std::string text_of(const pb::FileDescriptorProto& file) {
  pb::DescriptorPool pool;
  return load(pool, file)->DebugString();
}

TEST_CASE("a random Protobuf file keeps its meaning in every form") {
  for (const std::uint64_t seed : wt::test::drawn_seeds(kSeeds)) {
    INFO("seed " << seed);
    const pb::FileDescriptorProto file = FileGenerator(seed).file();
    const std::string meaning = meaning_of(file);
    const SchemaPtr from_text = parsed(text_of(file));
    const SchemaPtr from_descriptor = parsed(to_base64(file));
    REQUIRE(from_text->normalized_text() == from_descriptor->normalized_text());
    for (const SchemaPtr& schema : {from_text, from_descriptor, parsed(from_text->normalized_text())}) {
      REQUIRE(meaning_of(serialized(schema)) == meaning);
      REQUIRE(parsed(schema->text())->text() == schema->text());
      REQUIRE(schema->check_reads(*from_text).value().empty());
      REQUIRE(from_descriptor->check_reads(*schema).value().empty());
    }
  }
}

TEST_CASE("a Protobuf field may change its type exactly within its class, in every form") {
  std::uint64_t refused = 0;
  for (const std::uint64_t seed : wt::test::drawn_seeds(kSeeds)) {
    INFO("seed " << seed);
    FileGenerator generator(seed);
    const pb::FileDescriptorProto before = generator.file();
    pb::FileDescriptorProto after = before;
    pb::DescriptorProto* message = after.mutable_message_type(generator.below(kTopLevelMessages));
    while (message->nested_type_size() > 0 && generator.one_in(2)) message = message->mutable_nested_type(0);
    FieldProto& field = *message->mutable_field(message->options().map_entry() ? 1 : 0);
    const std::string class_before = class_of(field);
    generator.choose_type(field);
    if (!message->options().map_entry()) field.set_name("renamed");
    const bool is_compatible = class_of(field) == class_before;

    const SchemaPtr older = parsed(generator.one_in(2) ? text_of(before) : to_base64(before));
    const SchemaPtr newer = parsed(generator.one_in(2) ? text_of(after) : to_base64(after));
    REQUIRE(newer->check_reads(*older).value().size() == (is_compatible ? 0U : 1U));
    REQUIRE(older->check_reads(*newer).value().size() == (is_compatible ? 0U : 1U));
    if (!is_compatible) ++refused;
  }
  CHECK(refused > kSeeds / 10);
  CHECK(refused < kSeeds - kSeeds / 10);
}

}  // namespace
}  // namespace wt::registry::protobuf_test
