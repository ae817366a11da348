#include "sim/registry/avro/names.h"

#include <re2/re2.h>

#include <algorithm>

namespace wt::registry::avro {
namespace {

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_ascii_name_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || is_digit(c) || c == '_' || c == '$';
}

}  // namespace

bool is_valid_name(std::string_view name, Dialect dialect) {
  if (name.empty() || is_digit(name.front())) return false;
  if (dialect == Dialect::registry && name.find('$') != std::string_view::npos) return false;
  if (std::ranges::all_of(name, is_ascii_name_character)) return true;
  // Avro's Java library takes the letters and digits of every script.
  static const RE2 kUnicodeName(R"([\p{L}_$][\p{L}\p{Nd}_$]*)");
  return RE2::FullMatch(re2::StringPiece(name.data(), name.size()), kUnicodeName);
}

bool is_valid_namespace(std::string_view space, Dialect dialect) {
  if (space.empty()) return true;
  for (std::size_t dot = space.find('.'); dot != std::string_view::npos; dot = space.find('.')) {
    if (!is_valid_name(space.substr(0, dot), dialect)) return false;
    space.remove_prefix(dot + 1);
  }
  return is_valid_name(space, dialect);
}

Name qualify(std::string_view name, std::string_view enclosing_space) {
  const std::size_t dot = name.rfind('.');
  if (dot == std::string_view::npos) return {std::string(enclosing_space), std::string(name)};
  return {std::string(name.substr(0, dot)), std::string(name.substr(dot + 1))};
}

std::string in_quotes(std::string_view name) {
  constexpr std::size_t kMaxShown_bytes = 200;
  if (name.size() <= kMaxShown_bytes) return "'" + std::string(name) + "'";
  // The cut must not split a UTF-8 sequence.
  std::size_t end = kMaxShown_bytes;
  while (end > 0 && (static_cast<unsigned char>(name[end]) & 0xC0U) == 0x80U) --end;
  return "'" + std::string(name.substr(0, end)) + "...'";
}

}  // namespace wt::registry::avro
