#include "harness/search/command_output.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <re2/re2.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>
#include <utility>

#include "harness/core/text/text.h"

namespace wt::harness::search {
namespace {

using Lines = std::vector<std::string>;

constexpr std::size_t kExcerptLines = 8;
constexpr std::size_t kServiceLines = 5;
constexpr std::size_t kMaxLine_bytes = 200;

// Some loggers colour their lines even when no terminal shows them.
std::string without_colours(std::string_view text) {
  std::string plain;
  for (std::size_t begin = 0; (begin = text.find("\x1b[")) != std::string_view::npos;) {
    const std::size_t end = std::min(text.find_first_not_of("0123456789;", begin + 2), text.size() - 1);
    plain += text.substr(0, text[end] == 'm' ? begin : end + 1);
    text.remove_prefix(end + 1);
  }
  return plain += text;
}

Lines lines_of(const std::string& text) {
  return absl::StrSplit(without_colours(text), '\n', absl::SkipWhitespace());
}

Lines shortened_lines(Lines lines) {
  for (std::string& line : lines) line = shortened(std::move(line), kMaxLine_bytes);
  return lines;
}

bool has_any(const std::string& text, std::initializer_list<const char*> lower_case_words) {
  const std::string lower = absl::AsciiStrToLower(text);
  return std::any_of(lower_case_words.begin(), lower_case_words.end(),
                     [&lower](const char* word) { return absl::StrContains(lower, word); });
}

bool is_stack_frame(const std::string& line) {
  const auto text = absl::StripLeadingAsciiWhitespace(line);
  return absl::StartsWith(text, "at ") || absl::StartsWith(text, "File \"") ||
         absl::StartsWith(text, "node:") || absl::StartsWith(text, "throw ") ||
         line.find_first_not_of(" ^~") == std::string::npos;
}

// pytest marks the failed statement with '>' and the explanation with 'E'.
Lines pytest_failure(const Lines& lines) {
  const auto is_explanation = [](const std::string& line) { return line == "E" || line.starts_with("E  "); };
  const auto first = std::find_if(lines.begin(), lines.end(), is_explanation);
  if (first == lines.end()) return {};
  const auto statement = std::find_if(std::make_reverse_iterator(first), lines.rend(),
                                      [](const std::string& line) { return line.starts_with(">  "); });
  Lines excerpt(first, std::find_if_not(first, lines.end(), is_explanation));
  if (statement != lines.rend()) excerpt.insert(excerpt.begin(), *statement);
  return excerpt;
}

// A service that the test has started may have printed a traceback earlier, so the last one counts.
Lines python_failure(const Lines& lines) {
  const auto heading = std::find(lines.rbegin(), lines.rend(), "Traceback (most recent call last):");
  if (heading == lines.rend()) return {};
  const auto error = std::find_if(heading.base(), lines.end(),
                                  [](const std::string& line) { return !line.starts_with(' '); });
  if (error == lines.end()) return {};
  const auto statement = std::find_if_not(std::make_reverse_iterator(error), heading, is_stack_frame);
  return statement == heading ? Lines{*error} : Lines{*statement, *error};
}

Lines other_failure(const Lines& lines) {
  const auto first = std::find_if(lines.begin(), lines.end(), [](const std::string& line) {
    return !is_stack_frame(line) && has_any(line, {"assert", "expected:", "expect(", "--- fail:", "panic:"});
  });
  Lines excerpt;
  std::remove_copy_if(first, lines.end(), std::back_inserter(excerpt), is_stack_frame);
  // node:test prints the two values last, each over many lines.
  const auto labelled = [&excerpt](const char* label) {
    return std::find_if(excerpt.begin(), excerpt.end(), [label](const std::string& line) {
      return absl::StartsWith(absl::StripLeadingAsciiWhitespace(line), label);
    });
  };
  const auto expected = labelled("expected:");
  const auto actual = labelled("actual:");
  if (expected >= actual || actual == excerpt.end()) return excerpt;
  const auto end = std::max(actual + 1, labelled("operator:"));
  const auto joined = [](auto from, auto to) {
    std::string line = absl::StrJoin(from, to, " ");
    absl::RemoveExtraAsciiWhitespace(&line);
    return line;
  };
  Lines brief(excerpt.begin(), excerpt.begin() + std::min<std::ptrdiff_t>(4, expected - excerpt.begin()));
  brief.insert(brief.end(), {joined(expected, actual), joined(actual, end)});
  return brief;
}

Lines recognised_failure(const std::string& output) {
  const Lines lines = lines_of(output);
  Lines excerpt = pytest_failure(lines);
  if (excerpt.empty()) excerpt = python_failure(lines);
  if (excerpt.empty()) excerpt = other_failure(lines);
  excerpt.resize(std::min(excerpt.size(), kExcerptLines));
  return shortened_lines(std::move(excerpt));
}

enum class TraceLine : std::uint8_t { none, filler, own_frame, own_python_frame };

// It knows the stack traces of Python, Go, Java and Node.
TraceLine trace_line_of(const std::string& line, bool is_in_python_trace) {
  static const RE2 kGoFrame(R"(\s+\S+\.(go|s):\d+( \+0x\w+)?)");
  static const RE2 kFiller(
      R"(Traceback \(most recent.*|During handling of .*|The above exception .*|goroutine \d+ .*|created by .*|\s*\.\.\. \d+ .*|)"
      R"((\S+/|main\.|runtime\.)\S+(\(.*\))?)");
  const bool is_python = absl::StartsWith(absl::StripLeadingAsciiWhitespace(line), "File \"");
  const bool is_frame = is_python || absl::StartsWith(absl::StripLeadingAsciiWhitespace(line), "at ") ||
                        RE2::FullMatch(line, kGoFrame);
  if (is_frame && !has_any(line, {"/lib/", "-packages/", "<frozen", "node_modules", "node:", "/pkg/mod/",
                                  "/go/src/", "at java", "at org."}))
    return is_python ? TraceLine::own_python_frame : TraceLine::own_frame;
  const bool is_filler = is_frame || is_stack_frame(line) ||
                         (is_in_python_trace && line.starts_with("    ")) || RE2::FullMatch(line, kFiller);
  return is_filler ? TraceLine::filler : TraceLine::none;
}

}  // namespace

Lines last_lines(const std::string& text, std::size_t count) {
  Lines lines = lines_of(text);
  if (lines.size() > count) lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(count));
  return shortened_lines(std::move(lines));
}

Lines failure_excerpt(const std::string& output) {
  Lines excerpt = recognised_failure(output);
  return excerpt.empty() ? last_lines(output, kExcerptLines) : excerpt;
}

// psql prints "ERROR:", and the clients of MySQL and MariaDB "ERROR 1064".
std::string first_sql_error(const std::string& output) {
  for (const std::string& line : lines_of(output)) {
    if (absl::StrContains(line, "ERROR:  ") || line.starts_with("ERROR 1")) return line;
  }
  return "";
}

std::string plain_line(std::string line) {
  static const RE2 kColour(R"(\\x1b\[[0-9;]*m)");
  static const RE2 kTab(R"(\\t|\\r$)");
  RE2::GlobalReplace(&line, kColour, "");
  RE2::GlobalReplace(&line, kTab, " ");
  return line;
}

std::string essence_of_line(const std::string& line) {
  static const RE2 kDate(
      R"re((^\[?|^time=|"@?t(ime|s|imestamp)": ?)"?\d{4}[-/]\d\d[-/]\d\d[T ][\d:.,]+(Z| UTC|[-+][\d:]+)?(\]|",?)?)re");
  static const RE2 kFolders(R"((^|[\s"(])/(?:[^\s/]+/){2,}([^\s/]+/[^\s/]+\.\w+(?:", line|:\d)))");
  std::string essence = plain_line(line);
  RE2::Replace(&essence, kDate, "");
  RE2::Replace(&essence, kFolders, R"(\1…/\2)");
  absl::RemoveExtraAsciiWhitespace(&essence);
  return essence;
}

std::vector<std::size_t> first_unusual(const Lines& lines, const Lines& usual) {
  const auto pattern_of = [](std::string line) {
    std::erase_if(line, [](char c) { return absl::ascii_isxdigit(static_cast<unsigned char>(c)); });
    return line;
  };
  std::set<std::string> seen;
  for (const std::string& line : usual) seen.insert(pattern_of(line));
  std::vector<std::size_t> found;
  bool has_frame = false;
  bool ends_with_frame = false;
  bool is_in_python_trace = false;
  for (std::size_t index = 0; index < lines.size() && found.size() < kServiceLines; ++index) {
    is_in_python_trace =
        lines[index].starts_with("  File \"") || (is_in_python_trace && lines[index].starts_with(' '));
    if (!seen.insert(pattern_of(lines[index])).second) continue;
    const TraceLine kind = trace_line_of(plain_line(lines[index]), is_in_python_trace);
    // Python prints the innermost frame last.
    if (kind == TraceLine::own_python_frame && ends_with_frame) found.back() = index;
    if (kind == TraceLine::filler || (kind != TraceLine::none && std::exchange(has_frame, true))) continue;
    found.push_back(index);
    ends_with_frame = kind != TraceLine::none;
  }
  return found;
}

Lines unusual_lines(const std::string& output, const std::string& usual) {
  const Lines lines = lines_of(output);
  Lines unusual;
  for (const std::size_t index : first_unusual(lines, lines_of(usual))) unusual.push_back(lines[index]);
  return shortened_lines(std::move(unusual));
}

std::string quoted_lines(const std::string& heading, const std::string& output, std::size_t count) {
  const Lines lines = last_lines(output, count);
  return lines.empty() ? "" : heading + "\n  | " + absl::StrJoin(lines, "\n  | ");
}

}  // namespace wt::harness::search
