// A JSON tree for schemas. Members keep their order, and numbers keep their text.
//
// Boost.JSON's own tree turns numbers into floating point, which would change a schema's stored text and
// make comparisons inexact.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "sim/kernel/status.h"
#include "sim/registry/json/decimal.h"

namespace wt::registry {

struct JsonMember;

// No accessor fails on a value of another kind: it returns false, nothing or an empty range.
class JsonValue {
 public:
  enum class Kind : std::uint8_t { null, boolean, number, string, array, object };

  // Makes a null.
  JsonValue();
  JsonValue(const JsonValue& other);
  JsonValue(JsonValue&& other) noexcept;
  JsonValue& operator=(const JsonValue& other);
  JsonValue& operator=(JsonValue&& other) noexcept;
  ~JsonValue();

  static JsonValue boolean(bool value);
  static JsonValue integer(std::int64_t value);
  // `Decimal::parse` must accept the text.
  static JsonValue number(std::string_view text);
  static JsonValue string(std::string_view text);
  static JsonValue array();
  static JsonValue object();

  Kind kind() const { return static_cast<Kind>(data_.index()); }
  bool is_null() const { return kind() == Kind::null; }
  bool is_boolean() const { return kind() == Kind::boolean; }
  bool is_number() const { return kind() == Kind::number; }
  bool is_string() const { return kind() == Kind::string; }
  bool is_array() const { return kind() == Kind::array; }
  bool is_object() const { return kind() == Kind::object; }
  // Tells whether this is a number that is written without a fraction or an exponent.
  bool is_integer() const;

  bool is_true() const;
  // Returns the contents of a string, or a number as it was written.
  const std::string& text() const;
  std::optional<Decimal> to_decimal() const;
  // Returns nothing unless `is_integer()` holds and the value fits.
  std::optional<std::int64_t> to_int64() const;

  std::span<const JsonValue> items() const;
  std::span<const JsonMember> members() const;
  // Returns the member's value, or nullptr. It takes logarithmic time.
  const JsonValue* find(std::string_view key) const;

  // Appends an item to this array. It returns the array, so that calls can be chained.
  JsonValue& push_back(JsonValue item);
  // Sets a member of this object, and returns the object. A key that exists keeps its place.
  JsonValue& set(std::string_view key, JsonValue value);

  // The order of members does not count, and numbers are compared by value: 1.0 equals 1.
  bool operator==(const JsonValue& other) const;

 private:
  struct Number {
    std::string text;
  };
  struct Object {
    std::vector<JsonMember> members;
    std::map<std::string, std::size_t, std::less<>> positions;  // It stays empty while the object is small.

    // Returns the number of members if the key is absent.
    std::size_t position_of(std::string_view key) const;
  };

  // The alternatives are in the order of `Kind`.
  std::variant<std::monostate, bool, Number, std::string, std::vector<JsonValue>, Object> data_;
};

struct JsonMember {
  std::string key;
  JsonValue value;
};

inline constexpr std::size_t kMaxJsonNumber_bytes = 1000;

struct JsonParseOptions {
  bool allow_comments = false;
  std::size_t max_size_bytes = 1024 * 1024;
  std::size_t max_depth = 256;  // This many arrays and objects may be nested.
};

// Parses one JSON document. Of two equal keys, the last gives the value and the first the place, as in
// Jackson. The status is InvalidArgument for bad syntax and ResourceExhausted beyond a limit. Its message is
// a sentence.
StatusOr<JsonValue> parse_json(std::string_view text, const JsonParseOptions& options = {});

// How numbers are printed.
enum class JsonNumbers : std::uint8_t {
  as_written,
  java_double,  // As Jackson does by default: integers stay, and others go through `Decimal::double_text`.
  java_big_decimal,  // Every number goes through `Decimal::big_decimal_text`.
  canonical,         // Every number goes through `Decimal::canonical_text`.
};

struct JsonPrintOptions {
  JsonNumbers numbers = JsonNumbers::as_written;
  bool sort_keys = false;  // The order is that of Java's strings, by UTF-16 code units.
};

// Prints without white space, and escapes as Jackson does: only quotes, backslashes and control characters.
std::string print_json(const JsonValue& value, const JsonPrintOptions& options = {});
// Returns `text` as a JSON string, with its quotes.
std::string quote_json(std::string_view text);

}  // namespace wt::registry
