// The JSON tree of the schema registry and its decimal numbers.
#include "sim/registry/json/value.h"

#include <string>
#include <vector>

#include "tests/catch.h"

namespace wt::registry {
namespace {

JsonValue tree_of(std::string_view text, const JsonParseOptions& options = {}) {
  StatusOr<JsonValue> value = parse_json(text, options);
  INFO(text << ": " << message_of(value.status()));
  REQUIRE(value.ok());
  return *std::move(value);
}

Decimal decimal_of(std::string_view text) {
  return Decimal::parse(text).value();
}

TEST_CASE("JSON keeps the order of members and the text of numbers") {
  CHECK(
      print_json(tree_of(
          R"( { "b" : [1.50, -0, 1e400, 123456789012345678901234567890], "a": [true, false, null, {}] } )")) ==
      R"({"b":[1.50,-0,1e400,123456789012345678901234567890],"a":[true,false,null,{}]})");
  CHECK(tree_of("-12").to_int64() == -12);
  CHECK_FALSE(tree_of("12.0").to_int64());
  CHECK_FALSE(tree_of("9223372036854775808").to_int64());
  CHECK(tree_of("-9223372036854775808").to_int64() == INT64_MIN);
}

TEST_CASE("the last of two equal JSON keys counts, in small and large objects") {
  CHECK(print_json(tree_of(R"({"a":1,"b":2,"a":3})")) == R"({"a":3,"b":2})");
  std::string text = "{";
  for (int key = 0; key < 2000; ++key) text += "\"" + std::to_string(key) + "\":0,";
  const JsonValue large = tree_of(text + R"("3":7})");
  CHECK(large.members().size() == 2000);
  CHECK(large.members()[3].value.to_int64() == 7);
  CHECK(large.find("1999") == &large.members().back().value);
  CHECK(large.find("2000") == nullptr);
}

TEST_CASE("bad JSON is refused with its place") {
  for (const char* text : {"", "{", "[1,]", "01", "{} x", "'a'", "\"\xff\"", "/* c */1", "1e9999999999"}) {
    INFO(text);
    CHECK(parse_json(text).status().code() == StatusCode::kInvalidArgument);
  }
  CHECK_THAT(std::string(message_of(parse_json("{\n  x}").status())), Catch::Contains("line 2, column 3"));
  CHECK(print_json(tree_of("/* a */ [1, // b\n 2] // c", {.allow_comments = true})) == "[1,2]");
}

TEST_CASE("JSON has limits on size, depth and the length of a number") {
  CHECK(parse_json("[[1]]", {.max_size_bytes = 5, .max_depth = 2}).ok());
  CHECK(parse_json("[[1]]", {.max_size_bytes = 4}).status().code() == StatusCode::kResourceExhausted);
  CHECK(parse_json("[[1]]", {.max_depth = 1}).status().code() == StatusCode::kResourceExhausted);
  CHECK(parse_json(std::string(100'000, '[')).status().code() == StatusCode::kResourceExhausted);
  CHECK(parse_json(std::string(kMaxJsonNumber_bytes, '1')).ok());
  CHECK(parse_json(std::string(kMaxJsonNumber_bytes + 1, '1')).status().code() ==
        StatusCode::kResourceExhausted);
}

TEST_CASE("JSON is printed as Jackson prints it") {
  CHECK(print_json(tree_of(R"("\u00e9\/\"\\\b\t\n\f\r\u001f\u0000")")) ==
        R"("é/\"\\\b\t\n\f\r\u001F\u0000")");
  CHECK(quote_json("a\"b") == R"("a\"b")");
  const JsonValue numbers = tree_of("[100,-0,1.50,1e3,0.00,-0.0001,1e-7,12345678.9]");
  CHECK(print_json(numbers, {.numbers = JsonNumbers::java_double}) ==
        "[100,0,1.5,1000.0,0.0,-1.0E-4,1.0E-7,1.23456789E7]");
  CHECK(print_json(numbers, {.numbers = JsonNumbers::java_big_decimal}) ==
        "[100,0,1.50,1E+3,0.00,-0.0001,1E-7,12345678.9]");
  CHECK(print_json(numbers, {.numbers = JsonNumbers::canonical}) ==
        "[1e2,0,15e-1,1e3,0,-1e-4,1e-7,123456789e-1]");
  CHECK(print_json(tree_of(R"({"Ａ":1,"😀":2,"b":{"z":3,"Z":4}})"), {.sort_keys = true}) ==
        R"({"b":{"Z":4,"z":3},"😀":2,"Ａ":1})");
}

TEST_CASE("JSON values are equal regardless of member order and number notation") {
  JsonValue built = JsonValue::object();
  built.set("a", JsonValue::array().push_back(JsonValue::integer(1))).set("b", JsonValue::string("x"));
  CHECK(built == tree_of(R"({"b":"x","a":[1.0]})"));
  for (const char* text : {R"({"b":"x","a":[2]})", R"({"b":"y","a":[1]})", R"({"b":"x","a":["1"]})",
                           R"({"b":"x","c":[1]})", R"({"b":"x","a":[1,1]})", R"({"b":"x","a":[1],"c":1})"}) {
    INFO(text);
    CHECK_FALSE(built == tree_of(text));
  }
  CHECK_FALSE(JsonValue::boolean(true) == JsonValue::boolean(false));
}

TEST_CASE("decimals are ordered and divided exactly") {
  const std::vector<const char*> ascending = {
      "-1e400", "-10", "-9.5", "-9", "-0.1", "0", "1e-400", "0.1", "0.10000000000000000001", "9", "1e400"};
  for (std::size_t left = 0; left < ascending.size(); ++left) {
    for (std::size_t right = 0; right < ascending.size(); ++right) {
      CHECK(((decimal_of(ascending[left]) <=> decimal_of(ascending[right])) == (left <=> right)));
    }
  }
  CHECK(decimal_of("-0.0") == decimal_of("0"));
  CHECK(decimal_of("0.3").is_multiple_of(decimal_of("0.1")));
  CHECK(decimal_of("1e999999999").is_multiple_of(decimal_of("8192")));
  CHECK(decimal_of("1").is_multiple_of(decimal_of("0.125")));
  CHECK_FALSE(decimal_of("1e999999999").is_multiple_of(decimal_of("3")));
  CHECK_FALSE(decimal_of("5").is_multiple_of(decimal_of("10")));
  CHECK_FALSE(decimal_of("5").is_multiple_of(decimal_of("0")));
}

}  // namespace
}  // namespace wt::registry
