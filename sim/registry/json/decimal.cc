#include "sim/registry/json/decimal.h"

#include <algorithm>
#include <charconv>
#include <cstddef>

namespace wt::registry {
namespace {

constexpr std::size_t kMaxExponentDigits = 9;

bool take_character(std::string_view& text, char wanted) {
  if (!text.starts_with(wanted)) return false;
  text.remove_prefix(1);
  return true;
}

std::string_view take_digits(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

std::string_view without_leading_zeros(std::string_view digits) {
  return digits.substr(std::min(digits.find_first_not_of('0'), digits.size()));
}

std::optional<std::int64_t> take_exponent(std::string_view& text) {
  if (!take_character(text, 'e') && !take_character(text, 'E')) return 0;
  const bool negative = take_character(text, '-');
  if (!negative) take_character(text, '+');
  const std::string_view digits = take_digits(text);
  if (digits.empty() || without_leading_zeros(digits).size() > kMaxExponentDigits) return std::nullopt;
  std::int64_t exponent = 0;
  for (const char digit : digits) exponent = exponent * 10 + (digit - '0');
  return negative ? -exponent : exponent;
}

std::string zeros(std::int64_t count) {
  std::string text(static_cast<std::size_t>(count), '0');
  return text;
}

// Writes `digits`, of which the first has the power `magnitude`, without an exponent.
std::string plain_notation(const std::string& digits, std::int64_t magnitude) {
  if (magnitude < 0) return "0." + zeros(-magnitude - 1) + digits;
  if (magnitude + 1 >= std::ssize(digits)) return digits + zeros(magnitude + 1 - std::ssize(digits));
  const auto whole = static_cast<std::size_t>(magnitude + 1);
  return digits.substr(0, whole) + "." + digits.substr(whole);
}

// Tells whether one integer divides another, by long division. Both are strings of digits.
bool divides(const std::string& divisor, const std::string& dividend) {
  // With one more place than the divisor has, the remainder can be compared to it as a string.
  const std::string padded = "0" + divisor;
  std::string remainder(padded.size(), '0');
  for (const char digit : dividend) {
    remainder.erase(0, 1);
    remainder.push_back(digit);
    while (remainder >= padded) {
      int borrow = 0;
      for (std::size_t place = padded.size(); place-- > 0;) {
        const int difference = remainder[place] - padded[place] - borrow;
        borrow = difference < 0 ? 1 : 0;
        remainder[place] = static_cast<char>('0' + difference + 10 * borrow);
      }
    }
  }
  return without_leading_zeros(remainder).empty();
}

}  // namespace

std::optional<Decimal> Decimal::parse(std::string_view text) {
  Decimal result;
  result.negative_ = take_character(text, '-');
  const std::string_view whole = take_digits(text);
  if (whole.empty() || (whole.size() > 1 && whole.front() == '0')) return std::nullopt;
  std::string_view fraction;
  if (take_character(text, '.')) {
    fraction = take_digits(text);
    if (fraction.empty()) return std::nullopt;
  }
  const std::optional<std::int64_t> exponent = take_exponent(text);
  if (!exponent || !text.empty()) return std::nullopt;

  result.digits_ = without_leading_zeros(std::string(whole).append(fraction));
  result.written_exponent_ = *exponent - std::ssize(fraction);
  result.exponent_ = result.digits_.empty() ? 0 : result.written_exponent_;
  for (; result.digits_.ends_with('0'); result.digits_.pop_back()) ++result.exponent_;
  return result;
}

int Decimal::sign() const {
  if (digits_.empty()) return 0;
  return negative_ ? -1 : 1;
}

std::int64_t Decimal::magnitude() const {
  return exponent_ + std::ssize(digits_) - 1;
}

std::optional<std::int64_t> Decimal::to_int64() const {
  if (digits_.empty()) return 0;
  if (exponent_ < 0 || magnitude() > 18) return std::nullopt;
  const std::string text = (negative_ ? "-" : "") + digits_ + zeros(exponent_);
  std::int64_t value = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), value).ec != std::errc()) return std::nullopt;
  return value;
}

bool Decimal::is_multiple_of(const Decimal& divisor) const {
  if (divisor.digits_.empty()) return false;
  if (digits_.empty()) return true;
  // Our digits end in no zero, so they hold no factor of ten that could make up for a smaller exponent.
  if (exponent_ < divisor.exponent_) return false;
  // Zeros only add the factors two and five, of which the divisor has fewer than four for each digit.
  const std::int64_t useful_zeros =
      std::min<std::int64_t>(exponent_ - divisor.exponent_, 4 * std::ssize(divisor.digits_));
  return divides(divisor.digits_, digits_ + zeros(useful_zeros));
}

std::string Decimal::canonical_text() const {
  if (digits_.empty()) return "0";
  return (negative_ ? "-" : "") + digits_ + (exponent_ == 0 ? "" : "e" + std::to_string(exponent_));
}

std::string Decimal::big_decimal_text() const {
  const std::string written = digits_.empty() ? "0" : digits_ + zeros(exponent_ - written_exponent_);
  const std::int64_t first = written_exponent_ + std::ssize(written) - 1;
  const std::string minus = sign() < 0 ? "-" : "";
  if (written_exponent_ <= 0 && first >= -6) return minus + plain_notation(written, first);
  return minus + plain_notation(written, 0) + (first > 0 ? "E+" : "E") + std::to_string(first);
}

std::string Decimal::double_text() const {
  const std::string minus = negative_ ? "-" : "";
  if (digits_.empty()) return minus + "0.0";
  const bool is_plain = magnitude() >= -3 && magnitude() < 7;
  std::string text = minus + plain_notation(digits_, is_plain ? magnitude() : 0);
  if (text.find('.') == std::string::npos) text += ".0";
  return is_plain ? text : text + "E" + std::to_string(magnitude());
}

std::strong_ordering Decimal::operator<=>(const Decimal& other) const {
  if (sign() != other.sign()) return sign() <=> other.sign();
  if (magnitude() != other.magnitude()) return sign() * magnitude() <=> sign() * other.magnitude();
  return negative_ ? other.digits_ <=> digits_ : digits_ <=> other.digits_;
}

bool Decimal::operator==(const Decimal& other) const {
  return sign() == other.sign() && exponent_ == other.exponent_ && digits_ == other.digits_;
}

}  // namespace wt::registry
