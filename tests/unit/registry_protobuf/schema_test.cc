// Tests what the recorded vectors leave out: errors, references, options, limits and descriptor sets.
#include <google/protobuf/text_format.h>
#include <google/protobuf/unknown_field_set.h>

#include <string>
#include <utility>
#include <vector>

#include "sim/registry/protobuf/descriptor_set.h"
#include "sim/registry/protobuf/limits.h"
#include "tests/catch.h"
#include "tests/unit/registry_protobuf/oracle.h"

namespace wt::registry::protobuf_test {
namespace {

using Catch::Contains;

std::string proto3(const std::string& body) {
  return "syntax = \"proto3\"; " + body;
}

std::string error_of(const Status& status, StatusCode code = StatusCode::kInvalidArgument) {
  CHECK(status.code() == code);
  return std::string(message_of(status));
}

std::string refusal_of(const std::string& text, StatusCode code = StatusCode::kInvalidArgument) {
  return error_of(parse_protobuf(text, {}).status(), code);
}

template <class Proto = pb::FileDescriptorProto>
Proto from_text_format(const std::string& text) {
  Proto message;
  REQUIRE(pb::TextFormat::ParseFromString(text, &message));
  return message;
}

std::vector<Incompatibility> differences(const SchemaPtr& reader, const SchemaPtr& writer) {
  return reader->check_reads(*writer).value();
}

// Returns `count` copies of the pattern, with each # replaced by the number of the copy, counted from 1.
std::string numbered(const std::string& pattern, int count) {
  std::string text;
  for (int number = 1; number <= count; ++number) {
    for (const char c : pattern) text += c == '#' ? std::to_string(number) : std::string(1, c);
  }
  return text;
}

TEST_CASE("invalid Protobuf text is refused with the place and the reason") {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"\nmessage {", "Line 2, column 9: expected the name of a message, but found '{'."},
      {"message M {", "expected '}', but found the end of the text"},
      {"/* open", "the comment is not closed"},
      {"import \"open;", "the string is not closed"},
      {"import \"\\xZ\";", "malformed escape sequence"},
      {"edition = \"2023\";", "editions are not supported"},
      {"syntax = \"proto4\";", "must be proto2 or proto3"},
      {"package a; syntax = \"proto3\";", "must be the first statement"},
      {"package a; package b;", "only one package"},
      {"message M { int32 a = 1; }", "the field a needs the label"},
      {proto3("message M { required int32 a = 1; }"), "the field a cannot be required"},
      {proto3("message M { int32 a = 2147483648; }"), "a field number of at most 32 bits"},
      {proto3("message M { map<bytes, int32> a = 1; }"), "the field a is a map whose keys"},
      {proto3("message M { repeated map<bool, int32> a = 1; }"), "is a map and cannot have a label"},
      {proto3("message M { oneof o { map<bool, int32> a = 1; } }"), "cannot be in a oneof"},
      {proto3("message M { oneof o { optional int32 a = 1; } }"), "is in a oneof and cannot have a label"},
      {proto3("package p; message M { Nope a = 1; }"), "The type Nope of p.M.a is declared neither"},
      {proto3("message M { google.protobuf.Nope a = 1; }"), "google.protobuf.Nope"},
      {proto3("message M { message N {} } message O { N a = 1; }"), "The type N of O.a"},
      {proto3("enum E { A = 0; } service S { rpc R (E) returns (E); }"), "is not a message"},
      {proto3("message M { E e = 1; message E { option map_entry = true; bool key = 1; E value = 2; } }"),
       "is a map entry"},
      {"garbage", "is not .proto text"},
  };
  for (const auto& [text, expected] : cases) CHECK_THAT(refusal_of(text), Contains(expected));
}

TEST_CASE("invalid Protobuf descriptors are refused") {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"message_type { name: 'A {} message B' }", "invalid name"},
      {"package: 'a; message B {}'", "invalid package"},
      {"syntax: 'editions'", "editions"},
      {"public_dependency: 0", "an import that it does not have"},
      {"message_type { name: 'M' field { name: 'a' number: 1 } }", "invalid type name"},
      {"message_type { name: 'M' field { name: 'a' number: 1 type_name: '.N' } }", "The type .N of M.a"},
      {"message_type { name: 'M' field { name: 'a' type: TYPE_BOOL oneof_index: 0 } }",
       "oneof that does not exist"},
      {"message_type { name: 'M' field { name: 'a' type: TYPE_BOOL default_value: 'a]' } }",
       "invalid default"},
  };
  for (const auto& [text, expected] : cases) {
    CHECK_THAT(refusal_of(to_base64(from_text_format(text))), Contains(expected));
  }
}

TEST_CASE("like the real registry, the Protobuf parser takes repeated numbers and unused missing imports") {
  CHECK(parsed(proto3("import \"none.proto\"; message M { int32 a = 1; int32 b = 1; }"))->text() ==
        "syntax = \"proto3\";\n\nimport \"none.proto\";\n\nmessage M {\n  int32 a = 1;\n  int32 b = 1;\n}\n");
}

TEST_CASE("a Protobuf name resolves to the innermost type, also through references of references") {
  const SchemaPtr city = parsed(proto3("package geo; message City {} enum Zone { A = 0; }"));
  const SchemaPtr address =
      parsed(proto3("package shop; import public 'city.proto'; message Address {} message T {}"),
             {{"city.proto", city}});
  const SchemaPtr user =
      parsed(proto3("package shop.users; import 'address.proto'; message User { Address a = 1; "
                    "geo.Zone z = 2; T inner = 3; .shop.T outer = 4; message T {} }"),
             {{"address.proto", address}});
  CHECK_THAT(user->normalized_text(), Contains("  .shop.Address a = 1;\n  .geo.Zone z = 2;\n"
                                               "  .shop.users.User.T inner = 3;\n  .shop.T outer = 4;\n"));
  pb::DescriptorPool pool;
  for (const auto& [name, schema] : {std::pair("city.proto", city), std::pair("address.proto", address)}) {
    pb::FileDescriptorProto file = serialized(schema);
    file.set_name(name);
    load(pool, file);
  }
  CHECK(load(pool, serialized(user))->message_type(0)->field(1)->enum_type()->full_name() == "geo.Zone");
  CHECK(!user->formatted_text("other").has_value());
}

TEST_CASE("a change in a referenced Protobuf message counts only if the schema uses that message") {
  const auto user_with = [](const std::string& types) {
    return parsed(proto3("import 'a.proto'; message User { map<string, x.Address> homes = 1; }"),
                  {{"a.proto", parsed(proto3("package x; message Address { Address next = 1; City c = 2; } " +
                                             types))}});
  };
  const SchemaPtr first = user_with("message City { string name = 3; } message Unused { bool b = 1; }");
  CHECK(differences(user_with("message City { bytes name = 3; } message Unused { string b = 1; }"), first)
            .empty());
  const std::vector<Incompatibility> found =
      differences(user_with("message City { int32 name = 3; }"), first);
  REQUIRE(found.size() == 1);
  CHECK(found[0].rule == "FIELD_SCALAR_KIND_CHANGED");
  CHECK(found[0].path == "#/City/3");
  CHECK(found[0].message ==
        "The field x.City.name (number 3) has the type int32 in the reader's schema, which cannot read the "
        "writer's string.");
}

TEST_CASE("a Protobuf map is the same field as text and as a descriptor") {
  const auto with_map = [](const std::string& field) {
    return parsed(proto3("message M { " + field + " = 1; }"));
  };
  const SchemaPtr text = with_map("map<string, int32> price_by_id");
  const SchemaPtr described = parsed(text->formatted_text("serialized").value());
  CHECK_THAT(described->text(), Contains("repeated .M.PriceByIdEntry price_by_id = 1;"));
  CHECK(described->normalized_text() == text->normalized_text());
  CHECK(differences(described, text).empty());
  CHECK(differences(with_map("map<string, int64> renamed"), described).empty());
  CHECK(differences(with_map("map<string, string> price_by_id"), described).size() == 1);
}

TEST_CASE("Confluent's Protobuf options survive the way through a descriptor") {
  const SchemaPtr schema = parsed(proto3(
      "message M { confluent.type.Decimal d = 1 [(confluent.field_meta) = {tags: [\"PII\"]}]; "
      "google.type.Month m = 2 "
      "[(confluent.field_meta).doc = 'a' \"b\", (confluent.field_meta).params = <key: 'k'; value: 'v'>]; }"));
  const std::string tagged = "d = 1 [(confluent.field_meta) = {\n    tags: [\n      \"PII\"\n    ]\n  }];\n";
  CHECK_THAT(schema->text(), Contains(tagged));
  const pb::FileDescriptorProto file = serialized(schema);
  CHECK(text_format(file.message_type(0).field(0).options()) == "1088 {\n  3: \"PII\"\n}\n");
  const std::string again = parsed(to_base64(file))->text();
  CHECK_THAT(again, Contains(tagged));
  CHECK_THAT(
      again,
      Contains("    doc: \"ab\",\n    params: [\n      {\n        key: \"k\",\n        value: \"v\"\n"));
}

TEST_CASE("libprotobuf reads the defaults, optional fields and enums of a serialized schema") {
  pb::DescriptorPool pool;
  const SchemaPtr defaults = parsed(R"(message M {
      optional bytes b = 1 [default = "\0\xff\\"]; optional string s = 2 [default = "\u00e9\u20ac\U0001F600"];
      optional int32 h = 3 [default = -0x10]; optional double d = 4 [default = -1.5e+3]; })");
  const pb::Descriptor* message = load(pool, serialized(parsed(defaults->text())))->message_type(0);
  CHECK(message->field(0)->default_value_string() == std::string("\0\xff\\", 3));
  CHECK(message->field(1)->default_value_string() == "\u00e9\u20ac\U0001F600");
  CHECK(message->field(2)->default_value_int32() == -16);
  CHECK(message->field(3)->default_value_double() == -1500);

  pb::DescriptorPool other_pool;
  const SchemaPtr clash =
      parsed(proto3("message M { optional E a = 1; oneof _a { E b = 2; } } enum E { Z = 0; N = -1; }"));
  const pb::FileDescriptor* file = load(other_pool, serialized(parsed(clash->normalized_text())));
  CHECK(file->message_type(0)->FindFieldByName("a")->has_presence());
  CHECK(file->message_type(0)->FindFieldByName("a")->real_containing_oneof() == nullptr);
  CHECK(file->enum_type(0)->value(0)->name() == "Z");
}

// The registry has no editions, and its descriptors lack the field options that define their features.
static void remove_options_of_editions(pb::FieldDescriptorProto& field) {
  for (const char* name : {"targets", "edition_defaults", "feature_support"}) {
    if (const pb::FieldDescriptor* option = pb::FieldOptions::descriptor()->FindFieldByName(name))
      pb::FieldOptions::GetReflection()->ClearField(field.mutable_options(), option);
  }
  if (field.options().ByteSizeLong() == 0) field.clear_options();
}

TEST_CASE("Protobuf's own descriptor.proto is read as text and as a descriptor") {
  const pb::FileDescriptor* real = pb::FileDescriptorProto::descriptor()->file();
  pb::FileDescriptorProto file;
  real->CopyTo(&file);
  file.set_name("default");
  pb::FileDescriptorProto kept = file;
  for (pb::DescriptorProto& message : *kept.mutable_message_type()) {
    for (pb::FieldDescriptorProto& field : *message.mutable_field()) remove_options_of_editions(field);
  }
  CHECK(meaning_of(serialized(parsed(real->DebugString()))) == meaning_of(kept));
  CHECK(meaning_of(serialized(parsed(to_base64(file)))) == meaning_of(kept));
}

TEST_CASE("a Protobuf schema beyond a limit is refused") {
  const auto beyond = [](const std::string& text) {
    return refusal_of(text, StatusCode::kResourceExhausted);
  };
  const auto nested = [](int depth) { return numbered("message M {", depth) + numbered("}", depth); };
  pb::FileDescriptorProto file = serialized(parsed(nested(proto::kMaxDepth)));
  CHECK(parsed(to_base64(file))->text() == parsed(nested(proto::kMaxDepth))->text());
  pb::DescriptorProto* innermost = file.mutable_message_type(0);
  while (innermost->nested_type_size() > 0) innermost = innermost->mutable_nested_type(0);
  innermost->add_nested_type()->set_name("M");
  CHECK_THAT(beyond(to_base64(file)), Contains("64 levels"));
  CHECK_THAT(beyond(nested(proto::kMaxDepth + 1)), Contains("64 levels"));
  CHECK_THAT(beyond("option a = " + std::string(1'000'000, '[')), Contains("64 levels"));
  CHECK_THAT(beyond(std::string(proto::kMaxText_bytes + 1, ' ')), Contains("longer than 4194304 bytes"));
  CHECK_THAT(beyond("message " + std::string(1025, 'M') + " {}"), Contains("longer than 1024 bytes"));
  CHECK_THAT(
      beyond(proto3("package " + std::string(1000, 'p') + "; message M {" + numbered("M a=1;", 5000) + "}")),
      Contains("in the registry's layout"));
  CHECK_THAT(beyond(proto3("package " + numbered("a.", 480) + "a; message M {" +
                           numbered("google.type.Date a=1;", 500) + "}")),
             Contains("too many long names"));
}

TEST_CASE("a long list of Protobuf differences is cut short and says so") {
  const auto with_type = [](const std::string& type) {
    return parsed(proto3("message M {" + numbered(type + " f# = #;", 5000) + "}"));
  };
  const SchemaPtr numbers = with_type("int32");
  CHECK(differences(with_type("int64"), numbers).empty());
  const std::vector<Incompatibility> found = differences(with_type("string"), numbers);
  REQUIRE(found.size() == proto::kMaxReportedDifferences);
  CHECK_THAT(found.back().message, Contains("Further differences are not listed."));
}

TEST_CASE("a comparison of Protobuf schemas stops at the limit on steps") {
  // Every field pairs the writer's one large message with a small one of the same name in another package.
  constexpr int kPackages = 450;
  std::vector<ResolvedReference> small;
  for (int number = 1; number <= kPackages; ++number) {
    const std::string package = "p" + std::to_string(number);
    small.push_back({package, parsed(proto3("package " + package + "; message T {}"))});
  }
  const SchemaPtr large = parsed(proto3("package q; message T {" + numbered("bool f# = 1;", 5000) + "}"));
  const SchemaPtr reader = parsed(proto3("message M {" + numbered("p#.T f# = #;", kPackages) + "}"), small);
  const SchemaPtr writer =
      parsed(proto3("message M {" + numbered("q.T f# = #;", kPackages) + "}"), {{"q", large}});
  CHECK_THAT(error_of(reader->check_reads(*writer).status(), StatusCode::kResourceExhausted),
             Contains("steps"));
}

TEST_CASE("a FileDescriptorSet must hold the root file, its imports and the root message") {
  auto set = from_text_format<pb::FileDescriptorSet>(R"(
      file { name: 'root.proto' package: 'p' dependency: 'base.proto'
             message_type { name: 'M' field { name: 'b' number: 1 type_name: '.B' } nested_type { name: 'N' } } }
      file { name: 'base.proto' message_type { name: 'B' } })");
  const auto check = [&set](const std::string& file, const std::string& message) {
    return check_descriptor_set(set.SerializeAsString(), file, message);
  };
  CHECK(check("root.proto", "p.M").ok());
  CHECK(check("root.proto", "p.M.N").ok());
  CHECK(check("base.proto", "B").ok());
  CHECK_THAT(error_of(check("root.proto", "B")), Contains("has no message 'B' in the file 'root.proto'"));
  CHECK_THAT(error_of(check("other.proto", "p.M")), Contains("does not hold the file 'other.proto'"));
  CHECK_THAT(error_of(check_descriptor_set("\x0a\x05", "root.proto", "p.M")), Contains("not a well-formed"));
  set.mutable_file(0)->mutable_message_type(0)->mutable_field(0)->set_number(0);
  CHECK_THAT(error_of(check("root.proto", "p.M")), Contains("the field p.M.b a number"));
  set.mutable_file(1)->clear_message_type();
  CHECK_THAT(error_of(check("root.proto", "p.M")), Contains("The type .B of p.M.b"));
  set.mutable_file()->RemoveLast();
  CHECK_THAT(error_of(check("root.proto", "p.M")), Contains("does not hold the file 'base.proto'"));
}

TEST_CASE("Protobuf text must not begin with a byte order mark") {
  CHECK_THAT(refusal_of("\xEF\xBB\xBF" + proto3("message M {}")), Contains("byte order mark"));
}

TEST_CASE("a group in an extension is accepted, and left out of the stored text") {
  const auto with = [](const std::string& group) {
    return "message M { extensions 100 to 199; } extend M { " + group + " optional int32 b = 102; }";
  };
  CHECK(parsed(with("optional group Gift = 100 { optional string note = 101; }"))->text() ==
        parsed(with(""))->text());
}

TEST_CASE("a descriptor may have a custom option that is encoded as a group") {
  pb::FileDescriptorProto file = from_text_format("message_type { name: 'M' }");
  const std::string plain = parsed(to_base64(file))->text();
  pb::UnknownFieldSet* group =
      file.mutable_message_type(0)->mutable_options()->mutable_unknown_fields()->AddGroup(7595468);
  group->AddGroup(1)->AddLengthDelimited(2, "x");
  group->AddVarint(3, 1);  // Outside the group, this would be the option `deprecated`.
  CHECK(parsed(to_base64(file))->text() == plain);
  CHECK_THAT(refusal_of("Cw=="), Contains("well-formed"));  // This group has no end.
  CHECK_THAT(refusal_of("CxQ="), Contains("well-formed"));  // This one has the end of another.
}

}  // namespace
}  // namespace wt::registry::protobuf_test
