#include "harness/host/config/named_options.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "sim/broker/border.h"
#include "sim/cluster/option_table.h"

namespace wt::harness {
namespace {

constexpr std::int64_t kTwoCenturies_s = std::int64_t{200} * 365 * 86'400;

// Ports and other configs are derived from these before the first config is read.
constexpr auto kEarlyOptions = std::to_array<std::string_view>(
    {"brokers", "first_broker_id", "controllers", "single_replica", "start_stopped", "strict"});

Status refused_option(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

// Returns 0 for a text that is no date.
std::int64_t seconds_of_date(std::string text) {
  if (text.size() <= 10) text += "T00:00:00Z";
  int year = 0, length = 0;
  unsigned month = 0, day = 0, hour = 0, minute = 0, second = 0;
  std::sscanf(text.c_str(), "%4d-%2u-%2uT%2u:%2u:%2uZ%n", &year, &month, &day, &hour, &minute, &second,
              &length);
  const auto date = std::chrono::year(year) / std::chrono::month(month) / std::chrono::day(day);
  if (length != std::ssize(text) || !date.ok() || hour > 23 || minute > 59 || second > 61) return 0;
  return std::chrono::sys_seconds(std::chrono::sys_days(date)).time_since_epoch().count() +
         (hour * 60 + minute) * 60 + second;
}

}  // namespace

Status set_schema_rules(cluster::ClusterOptions& options, std::string_view name) {
  options.apache_schema_rules = name == "apache";
  options.documented_schema_rules = name == "documented";
  if (options.apache_schema_rules || options.documented_schema_rules || name == "streamnative")
    return ok_status();
  return refused_option("'pulsar_schema_rules' is streamnative, apache or documented, not '" +
                        std::string(name) + "'.");
}

StatusOr<TimeNs> parse_date(const std::string& text) {
  const std::int64_t seconds = seconds_of_date(text);
  if (seconds > 0 && seconds < kTwoCenturies_s) return seconds * kSecond_ns;
  return refused_option("'" + text +
                        "' is not a date such as 2026-05-01 or 2026-05-01T12:00:00Z, from 1971 to 2168");
}

std::string date_text(TimeNs date_ns) {
  const std::chrono::sys_seconds time(std::chrono::seconds(date_ns / kSecond_ns));
  const std::chrono::sys_days midnight = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(midnight);
  const std::chrono::hh_mm_ss clock(time - midnight);
  const auto padded = [](auto number) { return absl::Dec(number, absl::kZeroPad2); };
  return absl::StrCat(int{date.year()}, "-", padded(unsigned{date.month()}), "-",
                      padded(unsigned{date.day()}), "T", padded(clock.hours().count()), ":",
                      padded(clock.minutes().count()), ":", padded(clock.seconds().count()), "Z");
}

Status set_date(CoreOptions& options, TimeNs date_ns) {
  if (date_ns < kSecond_ns || date_ns / kSecond_ns >= kTwoCenturies_s)
    return refused_option("The date must be from 1971 to 2168.");
  options.date_ns = date_ns - date_ns % kMillisecond_ns;  // A flowing clock moves in whole milliseconds.
  return ok_status();
}

StatusOr<bool> set_table_option(cluster::ClusterOptions& options, const std::string& name,
                                const std::string& value) {
  if (name == "pulsar" || name == "registry") return false;  // They follow from the clock and the log kind.
  if (name == "interop") {
    options.interop = absl::AsciiStrToLower(value);
    if (Status known = broker::check_interop(options.interop); !known.ok()) return known;
    return true;
  }
  if (name == "epoch_ns" || name == "date" || name == "pulsar_schema_rules" ||
      std::ranges::count(kEarlyOptions, name) > 0) {
    const std::string own = name == "epoch_ns" ? "date" : name;
    std::string flag = own;
    std::ranges::replace(flag, '_', '-');
    return refused_option("'" + name + "' is no broker config. Use the option '" + own + "' or the flag --" +
                          flag + ".");
  }
  return cluster::take_named_option(options, name, absl::AsciiStrToLower(value));
}

}  // namespace wt::harness
