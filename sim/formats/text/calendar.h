// Dates and times in the notation of RFC 3339, in the Gregorian calendar and without leap seconds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace wt {

inline constexpr std::int64_t kSecondsOfDay = 86'400;
inline constexpr int kNanosecondDigits = 9;

// A time since 1970, or since midnight.
struct Moment {
  std::int64_t seconds = 0;
  std::int64_t nanos = 0;  // It is from 0 to 999,999,999, also before 1970.
};

enum class TimeForm : std::uint8_t {
  date,     // 2026-12-17
  time,     // 12:39:19.377
  local,    // 2026-12-17T12:39:19.377
  instant,  // 2026-12-17T12:39:19.377Z
};

// A tick is a second with 0 `digits`, a millisecond with 3, and so on.
Moment moment_of_ticks(std::int64_t ticks, int digits);
// Returns nothing if the moment lies between two ticks, or if their number does not fit.
std::optional<std::int64_t> ticks_of_moment(const Moment& moment, int digits);

// Returns the fewest of 0, 3, 6 and 9 digits that show the fraction exactly.
int exact_digits(std::int64_t nanos);
// Returns the point and the first `digits` digits of a fraction of a second, or an empty text for 0 digits.
std::string fraction_text(std::int64_t nanos, int digits);
// Takes such a fraction off the front of `rest` and returns its nanoseconds, which are 0 if it has none.
std::optional<std::int64_t> take_fraction(std::string_view& rest);

// Tells whether the moment is within the years 1 to 9999, or within a day for the form `time`.
bool fits_form(const Moment& moment, TimeForm form);
std::string moment_text(const Moment& moment, TimeForm form, int digits);
// An instant may end in an offset such as +01:00 instead of Z.
std::optional<Moment> parse_moment(std::string_view text, TimeForm form);

}  // namespace wt
