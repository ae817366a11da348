#include "harness/core/text/text.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_replace.h>

#include <algorithm>
#include <array>
#include <cstdio>

#include "sim/formats/text/utf8.h"

namespace wt::harness {
namespace {

bool needs_escape(std::uint32_t point) {
  const bool is_control = point < 0x20 || (point >= 0x7F && point <= 0x9F);
  const bool is_illegal_in_xml = point == 0xFFFE || point == 0xFFFF;
  return is_control || is_illegal_in_xml || (point >= 0x2028 && point <= 0x202E) ||
         (point >= 0x2066 && point <= 0x2069);
}

// These forms differ in how they write a character that needs an escape.
enum class TextForm : std::uint8_t { line, lines, shell, literal };

std::string hex_escape(const char* format, std::uint32_t value) {
  std::array<char, 16> text{};
  std::snprintf(text.data(), text.size(), format, value);
  return text.data();
}

std::string escape_of(std::string_view character, TextForm form) {
  if (character == "\n") return form == TextForm::lines ? "\n" : "\\n";
  if (character == "\r") return "\\r";
  if (character == "\t") return "\\t";
  // What a shell makes of \u depends on its locale.
  if (form == TextForm::literal || (form != TextForm::shell && character.size() > 1))
    return hex_escape("\\u%04x", first_code_point(character));
  std::string out;
  for (const char byte : character) out += hex_escape("\\x%02x", static_cast<std::uint8_t>(byte));
  return out;
}

std::string escaped(std::string_view text, TextForm form) {
  // Nearly every text is plain ASCII, and the timeline of a busy cluster sees millions of them.
  if (std::ranges::all_of(text, [](char byte) { return byte >= ' ' && byte <= '~'; }))
    return std::string(text);
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const std::size_t length = utf8_length(text);
    const std::string_view character = text.substr(0, std::max<std::size_t>(length, 1));
    if (length == 0 || needs_escape(first_code_point(character))) {
      out += escape_of(character, form);
    } else {
      out += character;
    }
    text.remove_prefix(character.size());
  }
  return out;
}

}  // namespace

std::string printable(std::string_view text) {
  return escaped(text, TextForm::line);
}

std::string printable_lines(std::string_view text) {
  return escaped(text, TextForm::lines);
}

std::string xml_escaped(std::string_view text) {
  return absl::StrReplaceAll(printable_lines(text),
                             {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}});
}

std::string shell_quoted(std::string_view text) {
  const std::string word(text);
  if (printable(word) == word) return "'" + absl::StrReplaceAll(word, {{"'", R"('\'')"}}) + "'";
  return "$'" + escaped(absl::StrReplaceAll(word, {{"\\", "\\\\"}, {"'", "\\'"}}), TextForm::shell) + "'";
}

std::string shell_line(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) {
    const bool is_plain = !word.empty() && std::ranges::all_of(word, [](unsigned char letter) {
      return absl::ascii_isalnum(letter) ||
             std::string_view("_-./:=,").find(static_cast<char>(letter)) != std::string_view::npos;
    });
    line += (line.empty() ? "" : " ") + (is_plain ? word : shell_quoted(word));
  }
  return line;
}

std::string resume_command(std::string_view recording) {
  return shell_line({"wavetank", "serve", "--resume", std::string(recording)});
}

std::string string_literal(std::string_view text) {
  const std::string valid = as_utf8(std::string(text));
  return "\"" + escaped(absl::StrReplaceAll(valid, {{"\\", "\\\\"}, {"\"", "\\\""}}), TextForm::literal) +
         "\"";
}

std::string shortened(std::string text, std::size_t most_bytes) {
  if (text.size() <= most_bytes) return text;
  std::size_t end = most_bytes;
  while (end > 0 && most_bytes - end < 3 && (static_cast<std::uint8_t>(text[end]) & 0xC0U) == 0x80U) --end;
  text.resize(end);
  return text + " …";
}

std::string counted(std::int64_t count, std::string_view noun) {
  return std::to_string(count) + " " + std::string(noun) + (count == 1 ? "" : "s");
}

std::string offsets_text(std::int64_t first, std::int64_t count) {
  if (count <= 1) return "offset " + std::to_string(first);
  return "offsets " + std::to_string(first) + " to " + std::to_string(first + count - 1);
}

std::string seconds_text(DurationNs duration_ns) {
  const long long whole_ms = duration_ns / kMillisecond_ns;
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%lld.%03lld", whole_ms / 1000, whole_ms % 1000);
  return text.data();
}

}  // namespace wt::harness
