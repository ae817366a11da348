#include "harness/check/oracle/parts.h"

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>

#include "harness/core/text/text.h"
#include "sim/formats/text/calendar.h"
#include "sim/formats/text/utf8.h"
#include "sim/registry/protobuf/literals.h"
#include "sim/registry/values/codec.h"

namespace wt::harness::oracle {
namespace {

using registry::JsonValue;

// A time may be rounded down to the minute, or be read a little after the last request.
constexpr double kClockSlack_s = 60;
constexpr double kTenYears_s = 3653.0 * kSecondsOfDay;

Part text_part(std::string path, std::string place, std::string text) {
  const Part::Type type = text.empty() ? Part::Type::nothing : Part::Type::text;
  return {std::move(path), std::move(place), type, std::move(text)};
}

void add_json(const JsonValue& value, const std::string& path, const std::string& place, Parts& parts) {
  if (!value.members().empty()) {
    std::vector<const registry::JsonMember*> members;
    for (const registry::JsonMember& member : value.members()) members.push_back(&member);
    std::ranges::stable_sort(members, {}, &registry::JsonMember::key);
    for (const auto* member : members) add_json(member->value, path + "." + member->key, place + ".", parts);
  } else if (!value.items().empty()) {
    for (std::size_t i = 0; i < value.items().size(); ++i)
      add_json(value.items()[i], path + "[]", place + "[" + std::to_string(i) + "]", parts);
  } else if (value.is_string()) {
    parts.push_back(text_part(path, place, value.text()));
  } else {
    const Part::Type other = value.is_boolean() ? Part::Type::boolean : Part::Type::nothing;
    parts.push_back(
        {path, place, value.is_number() ? Part::Type::number : other, registry::print_json(value)});
  }
}

void add_field(const std::optional<std::string>& bytes, const std::optional<std::string>& decoded,
               const std::string& path, const std::string& place, Parts& parts) {
  if (!bytes) return parts.push_back({path, place, Part::Type::nothing, "null"});
  if (decoded || bytes->starts_with('{') || bytes->starts_with('[')) {
    if (const StatusOr<JsonValue> json = registry::parse_value(decoded ? *decoded : *bytes); json.ok())
      return add_json(*json, path, place, parts);
  }
  parts.push_back(text_part(path, place, *bytes));
}

// In a shape, '0' stands for any digit.
bool has_shape(std::string_view text, std::string_view shape) {
  return text.size() >= shape.size() &&
         std::equal(shape.begin(), shape.end(), text.begin(), [](char a, char b) {
           return a == '0' ? absl::ascii_isdigit(static_cast<unsigned char>(b)) : a == b;
         });
}

// Returns the length of the time of day at the start of the text, with its fraction and zone, or 0.
std::size_t time_of_day_length(std::string_view text) {
  if (!has_shape(text, "00:00:00")) return 0;
  std::size_t end = 8;
  if (has_shape(text.substr(end), ".0") || has_shape(text.substr(end), ",0"))
    end = std::min(text.find_first_not_of("0123456789", end + 1), text.size());
  for (const std::string_view zone : {"Z", "+00:00", "-00:00", "+0000", "-0000", "+00", "-00"}) {
    if (has_shape(text.substr(end), zone)) return end + zone.size();
  }
  return end;
}

// Takes what follows '@' in the name of a part.
std::optional<ByteRange> parse_range(std::string_view text) {
  const std::size_t dash = text.find('-');
  const auto first = registry::proto::parse_digits(text.substr(0, dash), 10);
  const auto last =
      dash == std::string_view::npos ? first : registry::proto::parse_digits(text.substr(dash + 1), 10);
  if (!first || !last || *first > *last) return std::nullopt;
  return ByteRange{static_cast<std::size_t>(*first), static_cast<std::size_t>(*last)};
}

void add_ranges(Part whole, const std::vector<ByteRange>& ranges, Parts& parts) {
  if (!whole.path.ends_with('@')) whole.path += '@';
  std::size_t taken = 0;
  for (const auto& [first, last] : ranges) {
    if (first >= whole.text.size()) continue;
    const std::size_t size = std::min(last, whole.text.size() - 1) - first + 1;
    parts.push_back({absl::StrCat(whole.path, first, first == last ? "" : absl::StrCat("-", last)),
                     whole.place, Part::Type::bytes, whole.text.substr(first, size)});
    whole.text.replace(first, size, size, '\0');
    taken += size;
  }
  if (taken != whole.text.size()) parts.push_back(std::move(whole));
}

double start_s(const traffic::History& run) {
  return static_cast<double>(run.wall_start_ns) / kSecond_ns;
}

std::optional<double> seconds_of_number(double ticks, const traffic::History& run) {
  for (const double per_second : {1.0, 1e3, 1e6, 1e9}) {
    if (const double seconds = ticks / per_second - start_s(run); std::abs(seconds) < kTenYears_s)
      return seconds;
  }
  return std::nullopt;
}

std::vector<double> numbers_in_bytes(std::string_view bytes) {
  if (bytes.size() > 9) return {};
  std::uint64_t big = 0;
  std::uint64_t little = 0;
  std::uint64_t varint = 0;
  bool is_varint = true;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const std::uint64_t byte = static_cast<unsigned char>(bytes[i]);
    big = big << 8 | byte;
    little |= i < 8 ? byte << (8 * i) : 0;
    varint |= (byte & 0x7f) << (7 * i);
    is_varint = is_varint && (byte < 0x80) == (i + 1 == bytes.size());
  }
  std::vector<double> numbers;
  if (is_varint) numbers = {static_cast<double>(varint), static_cast<double>(varint >> 1)};
  for (const std::uint64_t bits : {big, little}) {
    if (bytes.size() == 4 || bytes.size() == 8) numbers.push_back(static_cast<double>(bits));
    if (bytes.size() == 8) numbers.push_back(std::bit_cast<double>(bits));
  }
  return numbers;
}

}  // namespace

Parts leaves_of(const traffic::WrittenRecord& record) {
  Parts parts;
  if (record.key) {
    add_field(record.key, record.key_json, "key", "", parts);
    parts.push_back({"partition", "", Part::Type::number, std::to_string(record.at.partition)});
  }
  std::vector<traffic::RecordHeader> headers = record.headers;
  std::ranges::stable_sort(headers, {}, &traffic::RecordHeader::name);
  for (std::size_t i = 0, repeat = 0; i < headers.size(); ++i) {
    repeat = i > 0 && headers[i].name == headers[i - 1].name ? repeat + 1 : 0;
    add_field(headers[i].value, std::nullopt, "headers." + headers[i].name, std::to_string(repeat), parts);
  }
  add_field(record.value, record.value_json, "value", "", parts);
  return parts;
}

std::vector<std::string_view> words_of(std::string_view text) {
  constexpr std::string_view kSeparators = " \t\r\n,;:=|&?\"'()[]{}<>";
  std::vector<std::string_view> words;
  for (std::size_t start = 0;;) {
    std::size_t end = start;
    while (end < text.size() && kSeparators.find(text[end]) == std::string_view::npos)
      end += std::max<std::size_t>(1, time_of_day_length(text.substr(end)));
    words.push_back(text.substr(start, end - start));
    if (end == text.size()) return words;
    start = std::min(text.find_first_not_of(kSeparators, end), text.size());
    words.push_back(text.substr(end, start - end));
  }
}

bool is_binary(std::string_view text) {
  return !is_utf8(text) || std::ranges::any_of(text, [](unsigned char c) {
    return absl::ascii_iscntrl(c) && !absl::ascii_isspace(c);
  });
}

Parts cut_parts(Parts parts, const Cuts& cuts) {
  if (cuts.empty()) return parts;
  Parts pieces;
  for (Part& part : parts) {
    const auto cut = part.type == Part::Type::text ? cuts.find(part.path) : cuts.end();
    if (cut != cuts.end()) {
      auto ranges = cut->second.ranges.find(part.text.size());
      if (ranges == cut->second.ranges.end()) ranges = cut->second.ranges.find(Cut::kAnyLength);
      if (ranges != cut->second.ranges.end()) {
        add_ranges(std::move(part), ranges->second, pieces);
        continue;
      }
      if (const auto words = words_of(part.text); cut->second.into_words && words.size() > 1) {
        for (std::size_t i = 0; i < words.size(); ++i)
          pieces.push_back(text_part(absl::StrCat(part.path, "#", i), part.place, std::string(words[i])));
        continue;
      }
    }
    pieces.push_back(std::move(part));
  }
  return pieces;
}

void add_cut_for(const std::string& name, Cuts& cuts) {
  const std::size_t mark = name.find_last_of("#@");
  const auto range =
      mark == std::string::npos ? std::nullopt : parse_range(std::string_view(name).substr(mark + 1));
  if (!range) return;
  Cut& cut = cuts[name.substr(0, mark)];
  if (name[mark] == '#') cut.into_words = true;
  if (name[mark] == '@') cut.ranges[Cut::kAnyLength].push_back(*range);
}

bool is_part_name(const std::string& name) {
  if (name.starts_with("key@") || name.starts_with("value@"))
    return parse_range(std::string_view(name).substr(name.find('@') + 1)).has_value();
  return name == "partition" || is_below(name, "key") || is_below(name, "headers") || is_below(name, "value");
}

bool is_below(const std::string& path, const std::string& root) {
  return path.starts_with(root) &&
         (path.size() == root.size() ||
          std::string_view(".[#@").find(path[root.size()]) != std::string_view::npos);
}

std::optional<double> seconds_into_run(std::string_view text, const traffic::History& run) {
  if (double ticks = 0; absl::SimpleAtod(absl::string_view(text.data(), text.size()), &ticks))
    return seconds_of_number(ticks, run);
  const bool has_date = has_shape(text, "0000-00-00T") || has_shape(text, "0000-00-00 ");
  const std::string_view time = text.substr(has_date ? 11 : 0);
  if (time.empty() || time_of_day_length(time) != time.size()) return std::nullopt;
  // The offset of a mask takes the place of the zone.
  const std::optional<Moment> moment =
      has_date ? parse_moment(std::string(text.substr(0, 10)) + "T" + std::string(time.substr(0, 8)),
                              TimeForm::local)
               : parse_moment(time.substr(0, 8), TimeForm::time);
  if (!moment) return std::nullopt;
  const auto seconds = static_cast<double>(moment->seconds);
  return has_date ? seconds_of_number(seconds, run) : std::remainder(seconds - start_s(run), kSecondsOfDay);
}

bool is_time_of_run(const Part& part, const traffic::History& run, double offset_s) {
  const double length_s = static_cast<double>(run.wall_end_ns - run.wall_start_ns) / kSecond_ns;
  const auto fits = [&](const std::optional<double>& seconds) {
    return seconds && *seconds - offset_s >= -kClockSlack_s &&
           *seconds - offset_s <= length_s + kClockSlack_s;
  };
  if (part.type != Part::Type::bytes) return fits(seconds_into_run(part.text, run));
  return std::ranges::any_of(numbers_in_bytes(part.text),
                             [&](double ticks) { return fits(seconds_of_number(ticks, run)); });
}

std::string quote(const traffic::WrittenRecord& record, bool with_headers) {
  constexpr std::size_t kMost_bytes = 160;
  const auto shown = [](const std::string& text) {
    return "'" + printable(shortened(text, kMost_bytes)) + "'";
  };
  std::string details = record.key ? ", key " + shown(record.key_json.value_or(*record.key)) : "";
  if (with_headers) {
    std::string headers;
    for (const auto& [name, value] : record.headers) headers += " " + name + "=" + value.value_or("null");
    details += headers.empty() ? ", no headers" : ", headers " + shown(headers.substr(1));
  }
  if (!record.value_error.empty()) details += ", not decoded: " + printable(record.value_error);
  return (record.value ? shown(record.readable_value()) : "a tombstone") +
         (details.empty() ? "" : " (" + details.substr(2) + ")");
}

}  // namespace wt::harness::oracle
