#include "harness/replay/scenario/syntax_errors.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "harness/core/control/counterparts.h"
#include "harness/replay/scenario/schema.h"
#include "sim/formats/text/nearest_name.h"

namespace wt::harness::scenario {
namespace {

struct Lookalike {
  std::string_view bytes;
  const char* name;
  const char* plain;
};

constexpr const char* kQuoteName = "the typographic quote ";
constexpr auto kLookalikes = std::to_array<Lookalike>({
    {"“", kQuoteName, "\""},
    {"”", kQuoteName, "\""},
    {"„", kQuoteName, "\""},
    {"«", kQuoteName, "\""},
    {"»", kQuoteName, "\""},
    {"‘", kQuoteName, "'"},
    {"’", kQuoteName, "'"},
    {"–", "the dash ", "-"},
    {"—", "the dash ", "-"},
    {"−", "the minus sign ", "-"},
    {"\xC2\xA0", "a no-break space", "a plain space"},
    {"\xE2\x80\xAF", "a no-break space", "a plain space"},
});

// Returns the place of the first character that is not ASCII and stands outside strings and comments. If a
// string has no end, a typographic quote inside any string may have been meant as one.
std::size_t find_lookalike(std::string_view line) {
  char quote = 0;
  for (std::size_t at = 0; at < line.size() && (quote != 0 || line[at] != '#'); ++at) {
    const char letter = line[at];
    if (quote == 0 && static_cast<unsigned char>(letter) >= 0x80) return at;
    if (letter == '\\') {
      ++at;
    } else if (letter == quote) {
      quote = 0;
    } else if (quote == 0 && (letter == '"' || letter == '\'')) {
      quote = letter;
    }
  }
  std::size_t first = std::string_view::npos;
  for (const Lookalike& one : kLookalikes) {
    if (one.plain[0] == quote) first = std::min(first, line.find(one.bytes));
  }
  return first;
}

// Returns "COLUMN: SENTENCE", or nothing.
std::string lookalike_in(std::string_view line) {
  const std::size_t at = find_lookalike(line);
  if (at == std::string_view::npos) return "";
  for (const Lookalike& one : kLookalikes) {
    if (!line.substr(at).starts_with(one.bytes)) continue;
    const std::string shown(std::string_view(one.name).ends_with(' ') ? one.bytes : "");
    return absl::StrCat(at + 1, ": The line has ", one.name, shown, ". Write ", one.plain, " in its place.");
  }
  return absl::StrCat(at + 1, ": Only strings and comments may have characters that are not ASCII.");
}

// Returns "LINE:COLUMN" of the last brace that is never closed, or nothing.
std::string unclosed_brace(const std::vector<std::string>& lines) {
  std::vector<std::string> open;
  for (std::size_t number = 0; number < lines.size(); ++number) {
    const std::string& line = lines[number];
    char quote = 0;
    for (std::size_t at = 0; at < line.size() && (quote != 0 || line[at] != '#'); ++at) {
      const char letter = line[at];
      if (letter == '\\') {
        ++at;
      } else if (quote != 0) {
        quote = letter == quote ? '\0' : quote;
      } else if (letter == '"' || letter == '\'') {
        quote = letter;
      } else if (letter == '{') {
        open.push_back(absl::StrCat(number + 1, ":", at + 1));
      } else if (letter == '}' && !open.empty()) {
        open.pop_back();
      }
    }
  }
  return open.empty() ? "" : open.back();
}

std::string field_hint(const std::string& complaint) {
  constexpr int kMostListed = 16;
  // The complaint is: Message type "wavetank.scenario.Send" has no field named "values".
  const std::vector<std::string> parts = absl::StrSplit(complaint, '"');
  if (parts.size() != 5 || parts[2] != " has no field named ") return "";
  const google::protobuf::Descriptor* const type =
      message_type("Step")->file()->pool()->FindMessageTypeByName(parts[1]);
  if (type == nullptr) return "";
  NearestName nearest(parts[3]);
  std::vector<std::string> names;
  names.reserve(static_cast<std::size_t>(type->field_count()));
  for (int i = 0; i < type->field_count(); ++i) nearest.offer(names.emplace_back(type->field(i)->name()));
  if (parts[3] == "step") return " A closing brace may be missing before it.";
  if (!nearest.hint().empty()) return nearest.hint();
  if (names.empty()) return " It takes no fields.";
  if (type->field_count() > kMostListed) return " 'wavetank run --schema' lists its fields.";
  return " Its fields are " + absl::StrJoin(names, ", ") + ".";
}

}  // namespace

std::string explain_syntax_error(std::string_view text, const std::string& complaint) {
  std::size_t number = 0;
  std::from_chars(complaint.data(), complaint.data() + complaint.size(), number);
  const std::vector<std::string> lines = absl::StrSplit(std::string(text), '\n');
  if (number >= 1 && number <= lines.size()) {
    if (const std::string found = lookalike_in(lines[number - 1]); !found.empty())
      return absl::StrCat(number, ":", found);
  }
  // Protobuf has got an empty word if the file has ended.
  if (const std::string brace = complaint.ends_with("got: ") ? unclosed_brace(lines) : ""; !brace.empty())
    return brace + ": The file ends before this brace is closed.";
  const std::string counterpart = scenario_counterpart(complaint);
  return complaint + (counterpart.empty() ? field_hint(complaint) : counterpart);
}

}  // namespace wt::harness::scenario
