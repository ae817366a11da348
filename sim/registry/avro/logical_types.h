// The logical types of Avro whose JSON differs from that of their underlying types: times and decimals.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/formats/text/calendar.h"
#include "sim/registry/avro/definition.h"

namespace wt::registry::avro {

struct TimeType {
  std::string_view name;
  Kind kind;
  TimeForm form;
  int digits;

  // Returns nothing for a number that lies outside the calendar or the day.
  std::optional<std::string> text_of(std::int64_t number) const;
  std::optional<std::int64_t> number_of(std::string_view text) const;
};

// The conversion of a decimal takes quadratic time.
inline constexpr std::size_t kMaxDecimal_bytes = 128;

struct DecimalType {
  std::int64_t precision = 0;
  std::int64_t scale = 0;

  // The bytes are a big-endian integer in two's complement.
  std::string text_of(std::string_view bytes) const;
  // Returns the fewest such bytes, or nothing unless the text is a number that fits exactly.
  std::optional<std::string> bytes_of(std::string_view text) const;
};

// As in Avro's specification, a logical type that is unknown or invalid is ignored.
const TimeType* time_type_of(const Type& type);
std::optional<DecimalType> decimal_type_of(const Type& type);

}  // namespace wt::registry::avro
