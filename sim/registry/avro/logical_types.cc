#include "sim/registry/avro/logical_types.h"

#include <algorithm>
#include <array>

#include "absl/strings/numbers.h"

namespace wt::registry::avro {
namespace {

constexpr std::array<TimeType, 9> kTimeTypes = {{
    {"date", Kind::int32, TimeForm::date, 0},
    {"time-millis", Kind::int32, TimeForm::time, 3},
    {"time-micros", Kind::int64, TimeForm::time, 6},
    {"timestamp-millis", Kind::int64, TimeForm::instant, 3},
    {"timestamp-micros", Kind::int64, TimeForm::instant, 6},
    {"timestamp-nanos", Kind::int64, TimeForm::instant, 9},
    {"local-timestamp-millis", Kind::int64, TimeForm::local, 3},
    {"local-timestamp-micros", Kind::int64, TimeForm::local, 6},
    {"local-timestamp-nanos", Kind::int64, TimeForm::local, 9},
}};

// A number of so many digits fits into kMaxDecimal_bytes.
constexpr std::int64_t kMaxDecimalDigits = 300;

std::string_view logical_name(const Type& type) {
  const JsonValue* const name = type.properties.find("logicalType");
  return name == nullptr ? std::string_view() : name->text();
}

bool is_negative(std::string_view bytes) {
  return !bytes.empty() && static_cast<std::uint8_t>(bytes.front()) >= 0x80;
}

void negate(std::string& bytes) {
  unsigned carry = 1;
  for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte) {
    carry += 0xFFU - static_cast<std::uint8_t>(*byte);
    *byte = static_cast<char>(carry);
    carry >>= 8;
  }
}

// Both numbers are big-endian, with one digit of their base in each byte. Zero becomes the empty text.
std::string in_other_base(std::string_view digits, unsigned from, unsigned to) {
  std::string converted;
  for (const char digit : digits) {
    unsigned carry = static_cast<std::uint8_t>(digit);
    for (char& place : converted) {
      carry += static_cast<std::uint8_t>(place) * from;
      place = static_cast<char>(carry % to);
      carry /= to;
    }
    for (; carry != 0; carry /= to) converted += static_cast<char>(carry % to);
  }
  std::ranges::reverse(converted);
  return converted;
}

}  // namespace

std::optional<std::string> TimeType::text_of(std::int64_t number) const {
  const Moment moment = moment_of_ticks(form == TimeForm::date ? number * kSecondsOfDay : number, digits);
  if (!fits_form(moment, form)) return std::nullopt;
  return moment_text(moment, form, digits);
}

std::optional<std::int64_t> TimeType::number_of(std::string_view text) const {
  const std::optional<Moment> moment = parse_moment(text, form);
  if (!moment) return std::nullopt;
  return form == TimeForm::date ? moment->seconds / kSecondsOfDay : ticks_of_moment(*moment, digits);
}

std::string DecimalType::text_of(std::string_view bytes) const {
  std::string magnitude(bytes);
  if (is_negative(bytes)) negate(magnitude);
  std::string text = in_other_base(magnitude, 256, 10);
  for (char& digit : text) digit = static_cast<char>(digit + '0');
  const auto places = static_cast<std::size_t>(scale);
  if (text.size() <= places) text.insert(0, places + 1 - text.size(), '0');
  if (places > 0) text.insert(text.size() - places, 1, '.');
  return is_negative(bytes) ? "-" + text : text;
}

std::optional<std::string> DecimalType::bytes_of(std::string_view text) const {
  const std::optional<Decimal> number = Decimal::parse(text);
  if (!number) return std::nullopt;
  if (number->sign() == 0) return std::string(1, '\0');
  std::string digits = number->canonical_text().substr(number->sign() < 0 ? 1 : 0);
  std::int64_t exponent = 0;
  if (const std::size_t mark = digits.find('e'); mark != std::string::npos) {
    if (!absl::SimpleAtoi(digits.substr(mark + 1), &exponent)) return std::nullopt;
    digits.resize(mark);
  }
  const std::int64_t zeros = exponent + scale;
  if (zeros < 0 || std::ssize(digits) + zeros > std::min(precision, kMaxDecimalDigits)) return std::nullopt;
  for (char& digit : digits) digit = static_cast<char>(digit - '0');
  digits.append(static_cast<std::size_t>(zeros), '\0');
  std::string bytes = '\0' + in_other_base(digits, 10, 256);
  if (number->sign() < 0) negate(bytes);
  // The first byte is needed only if the next one suggests the other sign.
  return is_negative(bytes) == is_negative(bytes.substr(1)) ? bytes.substr(1) : bytes;
}

const TimeType* time_type_of(const Type& type) {
  const auto found = std::ranges::find(kTimeTypes, logical_name(type), &TimeType::name);
  return found != kTimeTypes.end() && found->kind == type.kind ? &*found : nullptr;
}

std::optional<DecimalType> decimal_type_of(const Type& type) {
  if (logical_name(type) != "decimal" || (type.kind != Kind::bytes && type.kind != Kind::fixed))
    return std::nullopt;
  const auto property = [&type](std::string_view name) -> std::int64_t {
    const JsonValue* const value = type.properties.find(name);
    return value == nullptr ? 0 : value->to_int64().value_or(-1);
  };
  const DecimalType decimal{property("precision"), property("scale")};
  if (decimal.precision < 1 || decimal.scale < 0 ||
      decimal.scale > std::min(decimal.precision, kMaxDecimalDigits))
    return std::nullopt;
  return decimal;
}

}  // namespace wt::registry::avro
