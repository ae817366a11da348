// Converts the structs of wavetank/api.h to and from the library. Programs include that header, not this one.
//
// Only the tree `Value` crosses the boundary of the library, so a new command or field changes no layout
// there.
#pragma once

#include <cmath>
#include <cstdint>
#include <map>
#include <optional>
#include <ostream>
#include <string>
#include <type_traits>
#include <vector>

#include "wavetank/cluster.h"

namespace wavetank {
inline namespace v1 {
namespace api {

// Any JSON value, as text.
struct Json {
  std::string text = "null";
};

namespace detail {

struct Value {
  // A literal is a number, a boolean or any other JSON text.
  enum class Kind { null, literal, string, list, map, object };
  Kind kind = Kind::null;
  std::string text{};
  std::vector<Value> items{};
  std::string name{};  // An item of a map or an object has this key.
};

WAVETANK_API std::string json_text(const Value& value);
// `verb` is "do" or "get". It throws Error when the cluster rejects the command.
WAVETANK_API Value run_command(Cluster& cluster, const char* verb, const char* name, const Value& request);

template <class Type, class = void>
struct Codec {
  static Value encode(const Type& from) {
    Value out{Value::Kind::object};
    Type::for_each_field(from, [&out](const char* name, const auto& member) {
      Value item = Codec<std::decay_t<decltype(member)>>::encode(member);
      const bool is_container = item.kind == Value::Kind::list || item.kind == Value::Kind::map;
      if (item.kind == Value::Kind::null || (is_container && item.items.empty())) return;
      item.name = name;
      out.items.push_back(std::move(item));
    });
    return out;
  }
  static Type decode(const Value& from) {
    Type out{};
    Type::for_each_field(out, [&from](const char* name, auto& member) {
      for (const Value& item : from.items) {
        if (item.name == name) member = Codec<std::decay_t<decltype(member)>>::decode(item);
      }
    });
    return out;
  }
};

template <>
struct Codec<bool> {
  static Value encode(bool from) { return {Value::Kind::literal, from ? "true" : "false"}; }
  static bool decode(const Value& from) { return from.text == "true"; }
};

template <class Integer>
struct Codec<Integer, std::enable_if_t<std::is_integral_v<Integer>>> {
  static Value encode(Integer from) { return {Value::Kind::literal, std::to_string(from)}; }
  static Integer decode(const Value& from) { return static_cast<Integer>(std::stoll(from.text)); }
};

// Only requests have fractions. They are written as millionths, which no locale can change.
template <>
struct Codec<double> {
  static Value encode(double from) {
    return {Value::Kind::literal, std::to_string(std::llround(from * 1e6)) + "e-6"};
  }
};

template <>
struct Codec<std::string> {
  static Value encode(const std::string& from) { return {Value::Kind::string, from}; }
  static std::string decode(const Value& from) { return from.text; }
};

template <>
struct Codec<Json> {
  static Value encode(const Json& from) { return {Value::Kind::literal, from.text}; }
  static Json decode(const Value& from) { return {json_text(from)}; }
};

template <class Item>
struct Codec<std::optional<Item>> {
  static Value encode(const std::optional<Item>& from) { return from ? Codec<Item>::encode(*from) : Value(); }
  static std::optional<Item> decode(const Value& from) {
    if (from.kind == Value::Kind::null) return std::nullopt;
    return Codec<Item>::decode(from);
  }
};

template <class Item>
struct Codec<std::vector<Item>> {
  static Value encode(const std::vector<Item>& from) {
    Value out{Value::Kind::list};
    for (const Item& item : from) out.items.push_back(Codec<Item>::encode(item));
    return out;
  }
  static std::vector<Item> decode(const Value& from) {
    std::vector<Item> out;
    out.reserve(from.items.size());
    for (const Value& item : from.items) out.push_back(Codec<Item>::decode(item));
    return out;
  }
};

template <class Item>
struct Codec<std::map<std::string, Item>> {
  static Value encode(const std::map<std::string, Item>& from) {
    Value out{Value::Kind::map};
    for (const auto& [key, item] : from) out.items.emplace_back(Codec<Item>::encode(item)).name = key;
    return out;
  }
  static std::map<std::string, Item> decode(const Value& from) {
    std::map<std::string, Item> out;
    for (const Value& item : from.items) out[item.name] = Codec<Item>::decode(item);
    return out;
  }
};

template <class Response, class Request>
Response call(Cluster& cluster, const char* verb, const char* name, const Request& request) {
  [[maybe_unused]] const Value response = run_command(cluster, verb, name, Codec<Request>::encode(request));
  if constexpr (!std::is_void_v<Response>) return Codec<Response>::decode(response);
}

struct IgnoreField {
  template <class Member>
  void operator()(const char* /*name*/, const Member& /*member*/) const {}
};

}  // namespace detail

// Prints a request or a response as JSON.
template <class Struct,
          class = decltype(Struct::for_each_field(std::declval<const Struct&>(), detail::IgnoreField()))>
std::ostream& operator<<(std::ostream& out, const Struct& value) {
  return out << detail::json_text(detail::Codec<Struct>::encode(value));
}
inline std::ostream& operator<<(std::ostream& out, const Json& value) {
  return out << value.text;
}

}  // namespace api
}  // namespace v1
}  // namespace wavetank
