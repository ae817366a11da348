// Writes the input of a campaign's function as C++ code, for the line that repeats a failure. Programs
// include wavetank/campaign.h, not this header.
#pragma once

#include <functional>
#include <iterator>
#include <limits>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <typeinfo>
#include <utility>

#include "wavetank/records.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

WAVETANK_API std::string text_literal(std::string_view bytes);
WAVETANK_API std::string type_name(const std::type_info& type);

template <template <class> class Probe, class Value, class = void>
inline constexpr bool kHas = false;
template <template <class> class Probe, class Value>
inline constexpr bool kHas<Probe, Value, std::void_t<Probe<Value>>> = true;

template <class Value>
using Range = decltype(std::begin(std::declval<const Value&>()));
template <class Value>
using Tuple = decltype(std::tuple_size<Value>::value);
template <class Value>
using Nullable = decltype(std::declval<const Value&>().has_value() ? *std::declval<const Value&>() : throw);
template <class Value>
using Printable = decltype(std::declval<std::ostream&>() << std::declval<const Value&>());

template <class Value>
void write_literal(std::ostream& out, const Value& value) {
  [[maybe_unused]] const auto write_item = [&out, separator = ""](const auto& item) mutable {
    write_literal(out << std::exchange(separator, ", "), item);
  };
  if constexpr (kHas<Nullable, Value>) {
    value ? write_literal(out, *value) : void(out << "std::nullopt");
  } else if constexpr (std::is_convertible_v<const Value&, std::string_view>) {
    out << text_literal(value);
  } else if constexpr (std::is_same_v<Value, bool>) {
    out << (value ? "true" : "false");
  } else if constexpr (std::is_arithmetic_v<Value>) {
    out.precision(std::numeric_limits<Value>::max_digits10);
    out << +value << (std::is_unsigned_v<Value> && sizeof(Value) > sizeof(int) ? "U" : "");
  } else if constexpr (std::is_enum_v<Value>) {
    out << type_name(typeid(Value)) << '(' << +static_cast<std::underlying_type_t<Value>>(value) << ')';
  } else if constexpr (std::is_same_v<Value, Header>) {
    write_literal(out, std::tie(value.name, value.value));
  } else if constexpr (std::is_same_v<Value, TopicRecord>) {
    write_literal(out << "{.value = ", value.value);
    if (value.key) write_literal(out << ", .key = ", value.key);
    if (!value.headers.empty()) write_literal(out << ", .headers = ", value.headers);
    if (value.partition != -1) out << ", .partition = " << value.partition;
    if (value.timestamp_ms != -1) out << ", .timestamp_ms = " << value.timestamp_ms;
    out << '}';
  } else if constexpr (kHas<Range, Value>) {
    auto write = write_item;
    out << '{';
    for (const auto& item : value) write(item);
    out << '}';
  } else if constexpr (kHas<Tuple, Value>) {
    out << '{';
    std::apply([write = write_item](const auto&... items) mutable { (write(items), ...); }, value);
    out << '}';
  } else if constexpr (kHas<Printable, Value>) {
    out << value;
  } else {
    out << "/* the drawn " << type_name(typeid(Value)) << ", which has no operator<< */";
  }
}

template <class Value>
std::string literal(const Value& value) {
  std::ostringstream out;
  write_literal(out, value);
  return out.str();
}

template <class Result, class First, class Input>
std::decay_t<Input> second_parameter(const std::function<Result(First, Input)>&);
template <class Program>
using InputOf = decltype(second_parameter(std::function(std::declval<const Program&>())));

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
