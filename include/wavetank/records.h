// The one type of record that a Cluster, a campaign's run and the simulated clients write and read. Programs
// include wavetank/cluster.h, not this header.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <ostream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "wavetank/types.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

template <class Text>
using IfText = std::enable_if_t<std::is_convertible_v<const Text&, std::string_view>, int>;

// It stands between the value and the key of a record, whose order is easily mistaken.
struct KeyNeedsItsName {
  explicit KeyNeedsItsName() = default;  // After a bare `{}`, the headers would become the key.
  template <class Text, IfText<Text> = 0>
  KeyNeedsItsName(const Text& /*key*/) {  // NOLINT(google-explicit-constructor): it catches a conversion.
    static_assert(sizeof(Text) == 0, "Name the members of this record: {.value = ..., .key = ...}");
  }
};

}  // namespace detail

// NOLINTBEGIN(google-explicit-constructor): these types stand in for the ones that they convert from.

// A key or a value, which is any bytes or null. It is a string, which is empty for null, and it has the
// members of std::optional. Null equals only null and std::nullopt.
class Bytes : public std::string {
  using Optional = std::optional<std::string>;
  template <class Text>
  using IfOtherText = std::enable_if_t<!std::is_same_v<Text, Bytes>, detail::IfText<Text>>;

 public:
  Bytes() = default;
  Bytes(std::nullopt_t /*null*/) {}
  Bytes(std::string text) : std::string(std::move(text)), is_set_(true) {}
  template <class Text, IfOtherText<Text> = 0>
  Bytes(const Text& text) : std::string(text), is_set_(true) {}
  template <class Text>
  Bytes(std::optional<Text> text) : Bytes(text ? Bytes(*std::move(text)) : Bytes()) {}

  bool has_value() const noexcept { return is_set_ || !empty(); }
  explicit operator bool() const noexcept { return has_value(); }
  const std::string& operator*() const noexcept { return *this; }
  std::string& operator*() noexcept { return *this; }
  const std::string* operator->() const noexcept { return this; }
  std::string* operator->() noexcept { return this; }
  const std::string& value() const { return has_value() ? **this : throw std::bad_optional_access(); }
  std::string value_or(const std::string& other) const { return has_value() ? **this : other; }
  void reset() { *this = {}; }
  // Give this to a std::optional, which would take the null itself for an empty string.
  Optional optional() const { return has_value() ? Optional(**this) : std::nullopt; }
  operator Optional() const& { return optional(); }
  operator Optional() & { return optional(); }
  operator Optional() && { return optional(); }

  friend bool operator==(const Bytes& one, const Bytes& other) {
    return one.has_value() == other.has_value() && *one == *other;
  }
  friend bool operator==(const Bytes& one, const Optional& other) { return one == Bytes(other); }
  friend bool operator==(const Optional& one, const Bytes& other) { return other == one; }
  friend bool operator==(const Bytes& one, std::nullopt_t /*null*/) { return !one; }
  friend bool operator==(std::nullopt_t /*null*/, const Bytes& other) { return !other; }
  template <class Text, IfOtherText<Text> = 0>
  friend bool operator==(const Bytes& one, const Text& other) {
    return one && std::string_view(*one) == other;
  }
  template <class Text, IfOtherText<Text> = 0>
  friend bool operator==(const Text& one, const Bytes& other) {
    return other && std::string_view(*other) == one;
  }
  friend bool operator!=(const Bytes& one, const Bytes& other) { return !(one == other); }
  friend bool operator!=(const Bytes& one, const Optional& other) { return !(one == other); }
  friend bool operator!=(const Optional& one, const Bytes& other) { return !(one == other); }
  friend bool operator!=(const Bytes& one, std::nullopt_t /*null*/) { return one.has_value(); }
  friend bool operator!=(std::nullopt_t /*null*/, const Bytes& other) { return other.has_value(); }
  template <class Text, IfOtherText<Text> = 0>
  friend bool operator!=(const Bytes& one, const Text& other) {
    return !(one == other);
  }
  template <class Text, IfOtherText<Text> = 0>
  friend bool operator!=(const Text& one, const Bytes& other) {
    return !(one == other);
  }
  // Null precedes the empty string, so that a set keeps both.
  template <class Other, std::enable_if_t<std::is_same_v<Other, Bytes>, int> = 0>
  friend bool operator<(const Bytes& one, const Other& other) {
    return other && (!one || *one < *other);
  }

 private:
  bool is_set_ = false;
};

// Pulsar calls it a property.
struct Header {
  std::string name{};                  // It is UTF-8.
  std::optional<std::string> value{};  // It is any bytes.
  friend bool operator==(const Header& one, const Header& other) {
    return one.name == other.name && one.value == other.value;
  }
  friend bool operator!=(const Header& one, const Header& other) { return !(one == other); }
};

// The headers of a record in their order. A name may repeat, and then stands for its last header.
class Headers : public std::vector<Header> {
 public:
  Headers() = default;
  Headers(std::initializer_list<Header> headers) : vector(headers) {}
  Headers(std::vector<Header> headers) : vector(std::move(headers)) {}

  using vector::at;
  using vector::operator[];
  // Throws std::out_of_range if no header has the name.
  const std::optional<std::string>& at(std::string_view name) const {
    const auto last = std::find_if(rbegin(), rend(), [name](const Header& one) { return one.name == name; });
    if (last == rend()) throw std::out_of_range("The record has no header '" + std::string(name) + "'.");
    return last->value;
  }
  // Appends a header if none has the name.
  std::optional<std::string>& operator[](std::string_view name) {
    const auto last = std::find_if(rbegin(), rend(), [name](const Header& one) { return one.name == name; });
    return last == rend() ? emplace_back(Header{std::string(name)}).value : last->value;
  }
  std::size_t count(std::string_view name) const {
    return static_cast<std::size_t>(
        std::count_if(begin(), end(), [name](const Header& one) { return one.name == name; }));
  }
};

// NOLINTEND(google-explicit-constructor)

// A record to write, or one that was read. Name its members, as in `{.value = "100", .key = "alice"}`; only a
// value can stand alone. With ==, records are equal if their keys, values and headers are, wherever and
// whenever they were stored.
struct TopicRecord {
  using Header = wavetank::Header;
  struct Schema {
    std::string registry{};  // It is "kafka" or "pulsar".
    std::string type{};      // An example is "AVRO".
    std::int64_t version = 0;
    int id = -1;  // Only Kafka's registry has ids and subjects.
    std::string subject{};
    std::string message{};  // It is the full name of a decoded Protobuf message of Kafka's registry.
  };
  // It chooses a schema of Kafka's registry for Cluster::write.
  struct Encoding {
    std::string subject{};  // An empty one stands for TOPIC-value or TOPIC-key.
    int version = -1;       // -1 stands for the latest one.
    std::string message{};  // It names a Protobuf message; an empty name stands for the first one.
  };

  Bytes value{};  // With null, the record is a tombstone.
  detail::KeyNeedsItsName key_needs_its_name{};
  Bytes key{};
  Headers headers{};
  int partition = -1;              // When writing, -1 lets the key choose as in Kafka's Java producer.
  std::int64_t timestamp_ms = -1;  // When writing, -1 stands for the cluster's time.
  std::int64_t offset = -1;        // Writing ignores it. A Pulsar consumer gets `entry` instead.
  // These are the schemas that the value and the key name, if a registry has them. Writing ignores them.
  std::optional<Schema> schema{};
  std::optional<Schema> key_schema{};
  // records() gives the value and key as JSON text if their schemas decode them (docs/simulated/schemas.md).
  std::optional<std::string> value_json{};
  std::optional<std::string> key_json{};
  // With an encoding, Cluster::write encodes the JSON text instead of taking the bytes. A record that was
  // read keeps its bytes without one, and any other record with JSON text gets the default.
  std::optional<Encoding> encoding{};
  std::optional<Encoding> key_encoding{};

  // Only reading sets the rest. The first two say why what should have a schema was not decoded.
  std::string value_error{};
  std::string key_error{};
  std::string topic{};
  std::int64_t entry = -1;  // A Pulsar consumer gets these two.
  int batch_index = -1;
  int delivery_count = -1;  // Share and Pulsar consumers get it, and it starts at 1.
};

inline bool operator==(const TopicRecord& one, const TopicRecord& other) {
  // A record that is still to be encoded has only its JSON text.
  return one.value == other.value && (one.value || one.value_json == other.value_json) &&
         one.key == other.key && (one.key || one.key_json == other.key_json) && one.headers == other.headers;
}
inline bool operator!=(const TopicRecord& one, const TopicRecord& other) {
  return !(one == other);
}

}  // namespace v1
}  // namespace wavetank
