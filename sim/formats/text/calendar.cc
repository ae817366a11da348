#include "sim/formats/text/calendar.h"

#include <algorithm>
#include <chrono>  // clock-ok: only its calendar is used
#include <cstddef>

namespace wt {
namespace {

constexpr std::int64_t kStartOfYear1_s = -62'135'596'800;
constexpr std::int64_t kStartOfYear10000_s = 253'402'300'800;

std::int64_t power_of_ten(int exponent) {
  std::int64_t power = 1;
  for (int i = 0; i < exponent; ++i) power *= 10;
  return power;
}

std::int64_t floor_quotient(std::int64_t number, std::int64_t divisor) {
  return number / divisor - (number % divisor < 0 ? 1 : 0);
}

std::int64_t floor_remainder(std::int64_t number, std::int64_t divisor) {
  return (number % divisor + divisor) % divisor;
}

std::string zero_padded(std::int64_t number, std::size_t digits) {
  std::string text = std::to_string(number);
  if (text.size() < digits) text.insert(0, digits - text.size(), '0');
  return text;
}

std::string date_text(std::int64_t days) {
  const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(days))};
  return zero_padded(int{date.year()}, 4) + "-" + zero_padded(unsigned{date.month()}, 2) + "-" +
         zero_padded(unsigned{date.day()}, 2);
}

// Tells whether the text begins like the pattern, in which 0 stands for any digit.
bool begins_like(std::string_view text, std::string_view pattern) {
  return std::ranges::equal(text.substr(0, pattern.size()), pattern, [](char given, char wanted) {
    return wanted == '0' ? given >= '0' && given <= '9' : given == wanted;
  });
}

std::int64_t number_of_digits(std::string_view digits) {
  std::int64_t number = 0;
  for (const char digit : digits) number = number * 10 + (digit - '0');
  return number;
}

// Returns the days since 1970.
std::optional<std::int64_t> take_date(std::string_view& rest) {
  constexpr std::string_view kPattern = "0000-00-00";
  if (!begins_like(rest, kPattern)) return std::nullopt;
  const auto number_at = [rest](std::size_t at, std::size_t digits) {
    return static_cast<int>(number_of_digits(rest.substr(at, digits)));
  };
  const std::chrono::year_month_day date =
      std::chrono::year(number_at(0, 4)) / number_at(5, 2) / number_at(8, 2);
  if (!date.ok()) return std::nullopt;
  rest.remove_prefix(kPattern.size());
  return std::chrono::sys_days(date).time_since_epoch().count();
}

// Returns the seconds of a text such as 12:39.
std::optional<std::int64_t> take_hours_and_minutes(std::string_view& rest) {
  if (!begins_like(rest, "00:00")) return std::nullopt;
  const std::int64_t hours = number_of_digits(rest.substr(0, 2));
  const std::int64_t minutes = number_of_digits(rest.substr(3, 2));
  rest.remove_prefix(5);
  if (hours > 23 || minutes > 59) return std::nullopt;
  return hours * 3600 + minutes * 60;
}

std::optional<Moment> take_time_of_day(std::string_view& rest) {
  const std::optional<std::int64_t> start_s = take_hours_and_minutes(rest);
  if (!start_s || !begins_like(rest, ":00")) return std::nullopt;
  const std::int64_t seconds = number_of_digits(rest.substr(1, 2));
  rest.remove_prefix(3);
  const std::optional<std::int64_t> nanos = take_fraction(rest);
  if (seconds > 59 || !nanos) return std::nullopt;
  return Moment{*start_s + seconds, *nanos};
}

// Returns the seconds by which the zone is ahead of UTC.
std::optional<std::int64_t> take_zone(std::string_view& rest) {
  if (rest.empty()) return std::nullopt;
  const char sign = rest.front();
  rest.remove_prefix(1);
  if (sign == 'Z') return 0;
  const std::optional<std::int64_t> offset_s = take_hours_and_minutes(rest);
  if (!offset_s || (sign != '+' && sign != '-')) return std::nullopt;
  return sign == '+' ? *offset_s : -*offset_s;
}

}  // namespace

Moment moment_of_ticks(std::int64_t ticks, int digits) {
  const std::int64_t per_second = power_of_ten(digits);
  return {floor_quotient(ticks, per_second),
          floor_remainder(ticks, per_second) * power_of_ten(kNanosecondDigits - digits)};
}

std::optional<std::int64_t> ticks_of_moment(const Moment& moment, int digits) {
  const std::int64_t tick_ns = power_of_ten(kNanosecondDigits - digits);
  const std::int64_t per_second = power_of_ten(digits);
  // Both parts get the same sign, because the whole seconds alone may lie beyond the smallest number.
  const std::int64_t borrowed = moment.seconds < 0 ? 1 : 0;
  std::int64_t ticks = 0;
  if (moment.nanos % tick_ns != 0 || __builtin_mul_overflow(moment.seconds + borrowed, per_second, &ticks) ||
      __builtin_add_overflow(ticks, moment.nanos / tick_ns - borrowed * per_second, &ticks))
    return std::nullopt;
  return ticks;
}

int exact_digits(std::int64_t nanos) {
  int digits = 0;
  while (nanos % power_of_ten(kNanosecondDigits - digits) != 0) digits += 3;
  return digits;
}

std::string fraction_text(std::int64_t nanos, int digits) {
  if (digits == 0) return "";
  return "." + zero_padded(nanos, kNanosecondDigits).substr(0, static_cast<std::size_t>(digits));
}

std::optional<std::int64_t> take_fraction(std::string_view& rest) {
  if (!rest.starts_with('.')) return 0;
  rest.remove_prefix(1);
  const std::string_view digits = rest.substr(0, rest.find_first_not_of("0123456789"));
  rest.remove_prefix(digits.size());
  if (digits.empty() || std::ssize(digits) > kNanosecondDigits) return std::nullopt;
  return number_of_digits(digits) * power_of_ten(kNanosecondDigits - static_cast<int>(digits.size()));
}

bool fits_form(const Moment& moment, TimeForm form) {
  if (moment.nanos < 0 || moment.nanos >= power_of_ten(kNanosecondDigits)) return false;
  if (form == TimeForm::time) return moment.seconds >= 0 && moment.seconds < kSecondsOfDay;
  return moment.seconds >= kStartOfYear1_s && moment.seconds < kStartOfYear10000_s;
}

std::string moment_text(const Moment& moment, TimeForm form, int digits) {
  std::string text = form == TimeForm::time ? "" : date_text(floor_quotient(moment.seconds, kSecondsOfDay));
  if (form == TimeForm::date) return text;
  if (form != TimeForm::time) text += 'T';
  const std::int64_t in_day_s = floor_remainder(moment.seconds, kSecondsOfDay);
  text += zero_padded(in_day_s / 3600, 2) + ":" + zero_padded(in_day_s / 60 % 60, 2) + ":" +
          zero_padded(in_day_s % 60, 2) + fraction_text(moment.nanos, digits);
  if (form == TimeForm::instant) text += 'Z';
  return text;
}

std::optional<Moment> parse_moment(std::string_view text, TimeForm form) {
  const std::optional<std::int64_t> days = form == TimeForm::time ? 0 : take_date(text);
  if (form == TimeForm::local || form == TimeForm::instant) {
    if (!text.starts_with('T')) return std::nullopt;
    text.remove_prefix(1);
  }
  const std::optional<Moment> in_day = form == TimeForm::date ? Moment() : take_time_of_day(text);
  const std::optional<std::int64_t> zone_s = form == TimeForm::instant ? take_zone(text) : 0;
  if (!days || !in_day || !zone_s || !text.empty()) return std::nullopt;
  const Moment moment{*days * kSecondsOfDay + in_day->seconds - *zone_s, in_day->nanos};
  return fits_form(moment, form) ? std::optional(moment) : std::nullopt;
}

}  // namespace wt
