#include "sim/cluster/dump/bare_lines.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "sim/cluster/dump/lines.h"

namespace wt::cluster::dump {
namespace {

std::string_view without_blanks(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t");
  return first == std::string_view::npos ? "" : text.substr(first, text.find_last_not_of(" \t") + 1 - first);
}

// Unlike "[INFO] started" or "{name}".
bool begins_like_json(std::string_view text) {
  if (text.empty() || (text.front() != '{' && text.front() != '[')) return false;
  const std::string_view rest = without_blanks(text.substr(1));
  return rest.empty() || rest.front() == '"' || (text.front() == '[' && rest.front() == '{');
}

bool has_console_prefix(std::string_view line) {
  constexpr auto kPrefixes = std::to_array<std::string_view>(
      {"CreateTime:", "LogAppendTime:", "NO_TIMESTAMP", "Partition:", "Offset:", "NO_HEADERS", "null\t"});
  return std::ranges::any_of(kPrefixes, [line](std::string_view prefix) { return line.starts_with(prefix); });
}

struct CsvRow {
  std::vector<std::string_view> columns;
  bool ends_in_quotes = false;
};

CsvRow split_csv_row(std::string_view text, char separator) {
  constexpr std::size_t kMostColumns = 1000;
  CsvRow row;
  std::size_t begin = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '"' && text[begin] == '"') row.ends_in_quotes = !row.ends_in_quotes;
    if (text[at] != separator || row.ends_in_quotes) continue;
    if (row.columns.size() < kMostColumns) row.columns.push_back(text.substr(begin, at - begin));
    begin = at + 1;
  }
  row.columns.push_back(text.substr(begin));
  return row;
}

// Returns the column in lower case if it could stand in a heading, and else an empty text.
std::string column_name(std::string_view column) {
  column = without_blanks(column);
  if (column.size() > 1 && column.front() == '"') column = column.substr(1, column.size() - 2);
  const std::string name = absl::AsciiStrToLower(std::string(column));
  const bool is_name = name.find_first_not_of("abcdefghijklmnopqrstuvwxyz_.- ") == std::string::npos;
  return is_name ? name : "";
}

bool has_only_names(const CsvRow& row) {
  return std::ranges::none_of(row.columns,
                              [](std::string_view column) { return column_name(column).empty(); });
}

}  // namespace

bool begins_with_tag(std::string_view line) {
  const std::string_view text = without_blanks(line);
  const std::size_t end = text.find_first_of("[]{\"", 1);
  if (!text.starts_with('[') || end >= text.size() - 1 || text[end] != ']') return false;
  boost::system::error_code error;
  json::parse(json_view(text.substr(0, end + 1)), error);
  return error.failed();
}

Status check_pulsar_client_line(std::string_view line, std::int64_t number) {
  const std::string_view text = without_blanks(line);
  const bool has_fields = (text.starts_with("key:[") || text.starts_with("publishTime:[")) &&
                          text.find("], content:") != std::string_view::npos;
  if (!has_fields && text != "----- got message -----") return ok_status();
  return refuse_line(
      number,
      absl::StrCat("The file is the output of pulsar-client consume, in which log lines and the "
                   "lines of a message cannot be told apart. Keep only the contents, one in each line.",
                   kRecordForm));
}

void BareLines::look_for_csv(std::string_view text, std::int64_t number) {
  static constexpr auto kUsualNames =
      std::to_array<std::string_view>({"id", "name", "key", "value", "payload", "offset"});
  const bool is_first = number == first_line_;
  if (!doubt_.empty() || (!is_first && !may_follow_heading_ && text.find('"') == std::string_view::npos))
    return;
  if (const std::size_t first = text.find_first_of(",;|"); is_first && first != std::string_view::npos)
    separator_ = text[first];
  const CsvRow row = split_csv_row(text, separator_);
  if (std::exchange(may_follow_heading_, false) && row.columns.size() > 1 &&
      (has_usual_heading_ || !has_only_names(row)))
    suspect(first_line_,
            "looks like the heading of a CSV, whose columns and quoted line breaks are not read");
  if (row.ends_in_quotes)
    suspect(number, "ends inside quotes, like a row of a CSV that goes on in the next line");
  if (!is_first || !has_only_names(row)) return;
  may_follow_heading_ = row.columns.size() > 1;
  has_usual_heading_ = std::ranges::any_of(row.columns, [](std::string_view column) {
    return std::ranges::count(kUsualNames, column_name(column)) > 0;
  });
}

bool looks_like_comment(std::string_view line) {
  constexpr auto kMarks = std::to_array<std::string_view>({"#", "//", "/*", "--", "%", ";", "<!--"});
  return std::ranges::any_of(
      kMarks, [text = without_blanks(line)](std::string_view mark) { return text.starts_with(mark); });
}

void BareLines::suspect(std::int64_t number, std::string_view what) {
  if (!doubt_.empty()) return;
  doubt_ =
      absl::StrCat("line ", number, ": The line ", std::string(what),
                   ". For keys, pass --key-separator, or load the output of kcat -J.", kWholeValuesAdvice);
}

Status BareLines::check(std::string_view line, std::int64_t number) {
  const std::string_view text = without_blanks(line);
  const bool is_first = first_line_ == 0;
  if (is_first) {
    first_line_ = number;
    begins_with_comment_ = looks_like_comment(line);
    if (begins_with_comment_) suspect(number, "looks like a comment");
  } else if (begins_like_json(text)) {
    if (begins_with_comment_)
      return refuse_line(first_line_, absl::StrCat("The file begins with a comment, and line ", number,
                                                   " is JSON, which has no comments. Remove the comment."));
    suspect(number, "looks like JSON, unlike the first");
    return ok_status();
  }
  const std::size_t tab = text.rfind('\t');
  if (tab != std::string_view::npos && !begins_with_comment_) {
    const bool ends_with_json =
        begins_like_json(text.substr(tab + 1)) && (text.ends_with('}') || text.ends_with(']'));
    if (ends_with_json || has_console_prefix(text))
      return refuse_line(
          number, absl::StrCat(
                      "The line has a key or other fields before a tab, as the console consumer prints them.",
                      kKeyAdvice));
  }
  if (tab != std::string_view::npos)
    suspect(number, "has a tab, which the console consumer prints between a key and a value");
  if (is_first && text.ends_with('}') && text.find("{\"") != std::string_view::npos)
    suspect(number, "has text before a JSON object, which may be a key");
  look_for_csv(text, number);
  return ok_status();
}

}  // namespace wt::cluster::dump
