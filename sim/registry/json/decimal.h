// An exact decimal number, so that the numbers of a schema are compared without floating point.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace wt::registry {

class Decimal {
 public:
  // Returns nothing unless `text` is a number in JSON's syntax whose exponent has at most nine digits.
  static std::optional<Decimal> parse(std::string_view text);

  // Returns -1, 0 or 1.
  int sign() const;
  // Returns nothing if the value has a fraction or does not fit. Both 1.0 and 1e2 are integers here.
  std::optional<std::int64_t> to_int64() const;
  // Tells whether this is `divisor` times an integer. Nothing is a multiple of zero.
  bool is_multiple_of(const Decimal& divisor) const;

  // Returns one text for each value: 100, 100.0 and 1e2 all give "1e2".
  std::string canonical_text() const;
  // Returns what Java's BigDecimal prints, which keeps trailing zeros: "1.50", "1E+3", "1E-7".
  std::string big_decimal_text() const;
  // Returns the notation of Java's Double: "1.5", "1000.0", "1.0E-7". Unlike Java, it rounds no digit away.
  std::string double_text() const;

  // Values are compared, not notations: 1.0 equals 1.
  std::strong_ordering operator<=>(const Decimal& other) const;
  bool operator==(const Decimal& other) const;

 private:
  // Returns the power of ten of the first digit.
  std::int64_t magnitude() const;

  // The value is `digits_` times ten to the power of `exponent_`.
  bool negative_ = false;
  std::string digits_;  // It has no leading or trailing zeros, and is empty for zero.
  std::int64_t exponent_ = 0;
  std::int64_t written_exponent_ = 0;  // The power of ten of the last digit that was written.
};

}  // namespace wt::registry
