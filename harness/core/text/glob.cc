#include "harness/core/text/glob.h"

#include <absl/strings/ascii.h>

#include <optional>
#include <utility>

namespace wt::harness {
namespace {

bool take_prefix(std::string_view& pattern, std::string_view prefix) {
  const bool has_prefix = pattern.starts_with(prefix);
  if (has_prefix) pattern.remove_prefix(prefix.size());
  return has_prefix;
}

// Returns -1 for a backslash that quotes nothing.
int take_literal(std::string_view& pattern) {
  if (take_prefix(pattern, "\\") && pattern.empty()) return -1;
  return static_cast<unsigned char>(std::exchange(pattern, pattern.substr(1)).front());
}

// Takes a class, a range or a letter from a bracket expression, and returns whether that has the letter.
bool take_member(std::string_view& pattern, unsigned char letter) {
  static constexpr std::pair<std::string_view, bool (*)(unsigned char)> kClasses[] = {
      {"[:alnum:]", absl::ascii_isalnum}, {"[:alpha:]", absl::ascii_isalpha},
      {"[:blank:]", absl::ascii_isblank}, {"[:cntrl:]", absl::ascii_iscntrl},
      {"[:digit:]", absl::ascii_isdigit}, {"[:graph:]", absl::ascii_isgraph},
      {"[:lower:]", absl::ascii_islower}, {"[:print:]", absl::ascii_isprint},
      {"[:punct:]", absl::ascii_ispunct}, {"[:space:]", absl::ascii_isspace},
      {"[:upper:]", absl::ascii_isupper}, {"[:xdigit:]", absl::ascii_isxdigit}};
  for (const auto& [name, has] : kClasses) {
    if (take_prefix(pattern, name)) return has(letter);
  }
  const int first = take_literal(pattern);
  const bool is_range = pattern.size() > 1 && pattern[1] != ']' && take_prefix(pattern, "-");
  const int last = is_range ? take_literal(pattern) : first;
  return first <= letter && letter <= last;
}

// Takes what stands for one letter, and returns whether it matches. A bracket that is never closed is a
// letter.
bool take_element(std::string_view& pattern, unsigned char letter) {
  if (take_prefix(pattern, "?")) return true;
  if (std::string_view rest = pattern; take_prefix(rest, "[")) {
    const bool is_negated = take_prefix(rest, "!") || take_prefix(rest, "^");
    for (bool is_member = false; !rest.empty();) {
      is_member = take_member(rest, letter) || is_member;
      if (!take_prefix(rest, "]")) continue;
      pattern = rest;
      return is_member != is_negated;
    }
  }
  return take_literal(pattern) == letter;
}

}  // namespace

bool matches_glob(std::string_view pattern, std::string_view text) {
  // After a mismatch only the latest star needs to take more, because it can also take what an earlier one
  // would.
  std::optional<std::string_view> after_star;
  std::string_view left_by_star;
  while (!text.empty()) {
    if (take_prefix(pattern, "*")) {
      after_star = pattern;
      left_by_star = text;
    } else if (!pattern.empty() && take_element(pattern, static_cast<unsigned char>(text.front()))) {
      text.remove_prefix(1);
    } else if (after_star) {
      pattern = *after_star;
      text = left_by_star = left_by_star.substr(1);
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*') == std::string_view::npos;
}

}  // namespace wt::harness
