#include "sim/cluster/dump/console_captures.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/str_cat.h"
#include "sim/cluster/dump/lines.h"

namespace wt::cluster::dump {
namespace {

constexpr const char* kCaptureAdvice = " An export of kcat -J leaves no doubt.";

bool consume_start(std::string_view& text, std::string_view start) {
  const bool is_there = text.starts_with(start);
  if (is_there) text.remove_prefix(start.size());
  return is_there;
}

// The console consumer prints this word for an absent key, value or header value.
std::optional<std::string_view> unless_null(std::string_view text) {
  return text == "null" ? std::nullopt : std::optional(text);
}

}  // namespace

std::optional<ConsoleCapture> ConsoleCapture::of(std::string_view line,
                                                 const std::optional<std::string>& key_separator) {
  const ConsoleCapture capture(key_separator);
  RecordLine unused;
  const bool is_labelled =
      capture.take_label(line, unused) || line.starts_with("NO_HEADERS" + capture.separator_);
  return is_labelled ? std::optional(capture) : std::nullopt;
}

bool ConsoleCapture::take_label(std::string_view& rest, RecordLine& out) const {
  if (consume_start(rest, "NO_TIMESTAMP" + separator_)) return true;
  for (const std::string_view label :
       {"CreateTime:", "LogAppendTime:", "Partition:", "Offset:", "Delivery:", "Epoch:"}) {
    std::string_view after = rest;
    if (!consume_start(after, label)) continue;
    std::int64_t number = -1;
    const auto [end, error] = std::from_chars(after.data(), after.data() + after.size(), number);
    after.remove_prefix(static_cast<std::size_t>(end - after.data()));
    if ((error != std::errc() && !consume_start(after, "NOT_PRESENT")) || !consume_start(after, separator_))
      return false;
    if (label.ends_with("Time:")) {
      out.record.timestamp_ms = number;
      out.has_timestamp = true;
      if (label == "LogAppendTime:") out.timestamp_type = formats::TimestampType::kLogAppendTime;
    }
    if (label == "Partition:" && (number < 0 || number >= kMaxPartitions)) return false;
    if (label == "Partition:") out.partition = static_cast<std::int32_t>(number);
    if (label == "Offset:" && (number < 0 || number >= kMaxOffset)) return false;
    // Without their partitions, the offsets of several would collide.
    if (label == "Offset:" && out.partition) out.offset = number;
    rest = after;
    return true;
  }
  return false;
}

// Takes a field such as "trace:7,via:web", if the key and the value can still follow it.
bool ConsoleCapture::take_headers(std::string_view& rest, RecordLine& out) const {
  const std::size_t end = rest.find(separator_);
  if (end == std::string_view::npos) return false;
  const std::string_view after = rest.substr(end + separator_.size());
  if (has_keys_ && after.find(separator_) == std::string_view::npos) return false;
  for (std::size_t begin = 0; begin <= end;) {
    const std::string_view header = rest.substr(begin, std::min(rest.find(',', begin), end) - begin);
    const std::size_t colon = header.find(':');
    if (colon == std::string_view::npos) {
      out.record.headers.clear();
      return false;
    }
    out.record.headers.emplace_back(header.substr(0, colon), unless_null(header.substr(colon + 1)));
    begin += header.size() + 1;
  }
  rest = after;
  return true;
}

Status ConsoleCapture::read(std::string_view line, std::int64_t number, RecordLine& out) {
  const auto unreadable = [](const char* sentence) {
    return make_status(StatusCode::kInvalidArgument, absl::StrCat(sentence, kCaptureAdvice));
  };
  out.clear();
  std::string_view rest = line;
  while (take_label(rest, out)) {
  }
  const bool has_no_headers = consume_start(rest, "NO_HEADERS" + separator_);
  if (!has_no_headers && take_headers(rest, out)) {
    if (!first_with_headers_) first_with_headers_ = number;
    const auto is_rest_of_value = [](const auto& header) {
      return header.first.find_first_of("\"{}[] ") != std::string_view::npos;
    };
    if (std::ranges::any_of(out.record.headers, is_rest_of_value))
      return unreadable("A comma may end a header here, or be a part of its value.");
  } else if (rest.size() == line.size()) {
    return unreadable(
        "The line lacks the console consumer's fields, so it may be a message of that tool or the rest of a "
        "value.");
  } else if (!has_no_headers && !first_without_field_) {
    first_without_field_ = number;
  }
  proves_headers_ = proves_headers_ || has_no_headers;
  const std::size_t end = rest.find(separator_);
  if (has_keys_ && end == std::string_view::npos)
    return unreadable("The line has no key. Leave out --key-separator.");
  if (!has_keys_ && end != std::string_view::npos)
    return unreadable(
        "The line has a tab behind the console consumer's fields. If that ends a key, pass --key-separator "
        "'\\t'.");
  if (has_keys_) out.record.key = unless_null(rest.substr(0, end));
  out.record.value = unless_null(has_keys_ ? rest.substr(end + separator_.size()) : rest);
  return ok_status();
}

Status ConsoleCapture::finish() const {
  if (proves_headers_ && first_without_field_)
    return refuse_line(*first_without_field_,
                       absl::StrCat("The headers of this record cannot be read.", kCaptureAdvice));
  // With keys, three fields in every line leave no other reading.
  if (proves_headers_ || !first_with_headers_ || (has_keys_ && !first_without_field_)) return ok_status();
  return refuse_line(
      *first_with_headers_,
      absl::StrCat("The field behind the console consumer's labels may be headers or a key, because no "
                   "line has NO_HEADERS. For a key, pass --key-separator '\\t'.",
                   kCaptureAdvice));
}

}  // namespace wt::cluster::dump
