// Random JSON Schemas against a small validator, and against their own stored and normalized texts.
#include <rapidcheck.h>
#include <algorithm>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include "sim/registry/json/value.h"
#include "sim/registry/json_schema/json_schema.h"
#include "tests/catch.h"

namespace wt::registry {
namespace {

// Makes schemas from the keywords for which the registry's rules are sound. Two makers with one seed and
// different variants make schemas of one shape that differ in a few details.
class SchemaMaker {
 public:
  SchemaMaker(std::uint32_t seed, std::uint32_t variant) : shapes_(seed), edits_(variant) {}

  JsonValue make(int depth) {
    JsonValue schema = JsonValue::object();
    switch (shapes_() % (depth == 0 ? 3 : 8)) {
      case 0:
        schema.set("type", JsonValue::string(detail(2) == 0 ? "integer" : "number"));
        set_bound(schema, "minimum");
        set_bound(schema, "maximum");
        break;
      case 1:
        schema.set("type", JsonValue::string("string"));
        set_bound(schema, "maxLength");
        break;
      case 2:
        schema.set("enum",
                   JsonValue::array().push_back(JsonValue::integer(detail(3))).push_back(JsonValue()));
        break;
      case 3:
        schema.set("type", JsonValue::string("array"));
        schema.set("items", shapes_() % 3 == 0 ? parse_json(R"({"$ref":"#"})").value() : make(depth - 1));
        set_bound(schema, "minItems");
        break;
      case 4:
        schema.set("anyOf", JsonValue::array().push_back(make(depth - 1)).push_back(make(depth - 1)));
        break;
      case 5:
        schema.set("not", make(depth - 1));
        break;
      default:
        make_closed_object(schema, depth);
    }
    return schema;
  }

 private:
  std::int64_t detail(std::uint32_t count) {
    const auto common = shapes_();
    return static_cast<std::int64_t>((edits_() % 8 == 0 ? edits_() : common) % count);
  }

  void set_bound(JsonValue& schema, const char* keyword) {
    if (const std::int64_t bound = detail(5); bound < 3) schema.set(keyword, JsonValue::integer(bound));
  }

  void make_closed_object(JsonValue& schema, int depth) {
    JsonValue properties = JsonValue::object();
    JsonValue required = JsonValue::array();
    for (const char* name : {"a", "b"}) {
      const JsonValue property = make(depth - 1);
      const std::int64_t presence = detail(4);
      if (presence > 0) properties.set(name, property);
      if (presence == 3) required.push_back(JsonValue::string(name));
    }
    schema.set("type", JsonValue::string("object")).set("properties", properties).set("required", required);
    schema.set("additionalProperties", JsonValue::boolean(false));
  }

  std::mt19937 shapes_;
  std::mt19937 edits_;
};

bool is_valid(const JsonValue& value, const JsonValue& schema, const JsonValue& root);

bool has_type(const JsonValue& value, const std::string& type) {
  return (type == "integer" && value.is_integer()) || (type == "number" && value.is_number()) ||
         (type == "string" && value.is_string()) || (type == "array" && value.is_array()) ||
         (type == "object" && value.is_object());
}

bool obeys(const JsonValue& value, const JsonMember& rule, const JsonValue& root) {
  const auto& [keyword, argument] = rule;
  const auto all = [](const auto& range, const auto& test) {
    return std::all_of(range.begin(), range.end(), test);
  };
  if (keyword == "$ref") return is_valid(value, root, root);
  if (keyword == "type") return has_type(value, argument.text());
  if (keyword == "minimum") return value.to_decimal() >= argument.to_decimal();
  if (keyword == "maximum") return value.to_decimal() <= argument.to_decimal();
  if (keyword == "maxLength") return std::ssize(value.text()) <= *argument.to_int64();
  if (keyword == "minItems") return std::ssize(value.items()) >= *argument.to_int64();
  if (keyword == "not") return !is_valid(value, argument, root);
  if (keyword == "enum")
    return !all(argument.items(), [&value](const JsonValue& item) { return item != value; });
  if (keyword == "anyOf") {
    return !all(argument.items(), [&](const JsonValue& branch) { return !is_valid(value, branch, root); });
  }
  if (keyword == "required") {
    return all(argument.items(),
               [&value](const JsonValue& name) { return value.find(name.text()) != nullptr; });
  }
  const JsonValue& below = argument;
  if (keyword == "items")
    return all(value.items(), [&](const JsonValue& item) { return is_valid(item, below, root); });
  // Every object is closed, so "properties" stands for "additionalProperties" too.
  return keyword != "properties" || all(value.members(), [&](const JsonMember& member) {
           const JsonValue* property = below.find(member.key);
           return property != nullptr && is_valid(member.value, *property, root);
         });
}

bool is_valid(const JsonValue& value, const JsonValue& schema, const JsonValue& root) {
  return std::all_of(schema.members().begin(), schema.members().end(),
                     [&](const JsonMember& rule) { return obeys(value, rule, root); });
}

std::vector<JsonValue> sample_values() {
  const JsonValue scalars =
      parse_json(R"([null, -1, 0, 0.5, 1, 1.5, 2, 3, "", "a", "ab", "abc", [], {}])").value();
  std::vector<JsonValue> values(scalars.items().begin(), scalars.items().end());
  for (std::size_t index = 0; values.size() < 250; ++index) {
    const JsonValue inner = values[index];
    values.push_back(JsonValue::array().push_back(inner));
    values.push_back(JsonValue::array().push_back(inner).push_back(inner));
    values.push_back(JsonValue::object().set("a", inner));
    values.push_back(JsonValue::object().set("b", inner));
    values.push_back(
        JsonValue::object().set("a", inner).set("b", scalars.items()[index * 5 % scalars.items().size()]));
  }
  return values;
}

SchemaPtr parsed(const std::string& text) {
  return parse_json_schema(text, {}).value();
}

bool can_read(const SchemaPtr& reader, const SchemaPtr& writer) {
  return reader->check_reads(*writer).value().empty();
}

TEST_CASE("a compatible JSON Schema accepts every value that the writer's schema accepts") {
  const std::vector<JsonValue> values = sample_values();
  int compatible_changes = 0;
  int refused_changes = 0;
  const bool ok = rc::check([&] {
    std::mt19937 seeds(*rc::gen::resize(rc::kNominalSize, rc::gen::arbitrary<std::uint32_t>()));
    for (int round = 0; round < 10; ++round) {
      const auto seed = static_cast<std::uint32_t>(seeds());
      const JsonValue before = SchemaMaker(seed, seed + 1).make(2);
      const JsonValue after = SchemaMaker(seed, seed + 2).make(2);
      RC_LOG() << print_json(before) << " -> " << print_json(after) << "\n";
      const SchemaPtr writer = parsed(print_json(before));
      const SchemaPtr reader = parsed(print_json(after));
      const SchemaPtr normalized = parsed(reader->normalized_text());
      RC_ASSERT(normalized->text() == normalized->normalized_text());
      RC_ASSERT(can_read(normalized, reader) && can_read(reader, normalized));
      const bool is_compatible = can_read(reader, writer);
      RC_ASSERT(can_read(normalized, writer) == is_compatible);
      if (before == after) continue;
      ++(is_compatible ? compatible_changes : refused_changes);
      if (!is_compatible) continue;
      for (const JsonValue& value : values) {
        if (is_valid(value, before, before) && !is_valid(value, after, after))
          RC_FAIL("refused: " + print_json(value));
      }
    }
  });
  CHECK(ok);
  CHECK(compatible_changes > 0);
  CHECK(refused_changes > 0);
}

}  // namespace
}  // namespace wt::registry
