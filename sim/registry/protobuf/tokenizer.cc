#include "sim/registry/protobuf/tokenizer.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "sim/formats/text/utf8.h"
#include "sim/registry/json/value.h"
#include "sim/registry/protobuf/literals.h"

namespace wt::registry::proto {
namespace {

constexpr std::size_t kMaxQuotedToken_bytes = 40;

bool has_hex_prefix(std::string_view number) {
  return number.starts_with("0x") || number.starts_with("0X");
}

}  // namespace

Tokenizer::Tokenizer(std::string_view text) : text_(text) {
  if (text_.starts_with(kUtf8Mark)) fail("the text begins with an invisible byte order mark (U+FEFF)");
  advance();
}

bool Tokenizer::accept(std::string_view token) {
  if (!at(token)) return false;
  advance();
  return true;
}

void Tokenizer::expect(std::string_view token) {
  if (!accept(token)) fail_expecting("'" + std::string(token) + "'");
}

bool Tokenizer::continues_until(std::string_view closing) {
  if (kind_ != Kind::end && !at(closing)) return true;
  expect(closing);
  return false;
}

std::string Tokenizer::take() {
  std::string token(token_);
  advance();
  return token;
}

std::string Tokenizer::identifier(std::string_view what) {
  if (kind_ != Kind::identifier) fail_expecting(what);
  return take();
}

std::string Tokenizer::dotted_name(std::string_view what) {
  std::string name = identifier(what);
  while (accept(".")) {
    name += '.';
    name += identifier(what);
  }
  return name;
}

std::string Tokenizer::type_name(std::string_view what) {
  const std::string root = accept(".") ? "." : "";
  return root + dotted_name(what);
}

std::int32_t Tokenizer::integer(std::string_view what) {
  const bool negative = accept("-");
  // protoc reads a leading zero as octal, but the registry reads such a number as decimal.
  const std::optional<std::uint64_t> magnitude =
      has_hex_prefix(token_) ? parse_digits(token_.substr(2), 16) : parse_digits(token_, 10);
  const std::uint64_t most = std::uint64_t{std::numeric_limits<std::int32_t>::max()} + (negative ? 1 : 0);
  if (!magnitude || *magnitude > most) {
    fail_expecting(std::string(what) + " of at most 32 bits");
    return 0;
  }
  advance();
  const auto value = static_cast<std::int64_t>(*magnitude);
  return static_cast<std::int32_t>(negative ? -value : value);
}

std::string Tokenizer::string_literal(std::string_view what) {
  if (kind_ != Kind::string) fail_expecting(what);
  std::string bytes;
  while (kind_ == Kind::string) {
    const std::optional<std::string> part = unescape(token_.substr(1, token_.size() - 2));
    if (!part) fail("the string has a malformed escape sequence");
    bytes += part.value_or("");
    advance();
  }
  return bytes;
}

void Tokenizer::fail(std::string_view problem) {
  if (!status_.ok()) return;
  const std::string_view before = text_.substr(0, start_);
  const auto line = std::count(before.begin(), before.end(), '\n') + 1;
  const std::size_t newline = before.rfind('\n');
  const std::size_t column = newline == std::string_view::npos ? start_ + 1 : start_ - newline;
  fail_with(make_status(StatusCode::kInvalidArgument, "Line " + std::to_string(line) + ", column " +
                                                          std::to_string(column) + ": " +
                                                          std::string(problem) + "."));
}

void Tokenizer::fail_expecting(std::string_view what) {
  const std::string found =
      kind_ == Kind::end ? "the end of the text"
                         : "'" + escape(token_.substr(0, kMaxQuotedToken_bytes), NonAscii::keep_utf8) + "'";
  fail("expected " + std::string(what) + ", but found " + found);
}

void Tokenizer::fail_with(Status status) {
  if (status_.ok()) status_ = std::move(status);
  start_ = text_.size();
  token_ = {};
  kind_ = Kind::end;
}

void Tokenizer::advance() {
  start_ += token_.size();
  token_ = {};
  kind_ = Kind::end;
  skip_space_and_comments();
  if (start_ == text_.size()) return;
  const char first = text_[start_];
  std::size_t end = start_ + 1;
  if (is_decimal_digit(first) || (first == '.' && end < text_.size() && is_decimal_digit(text_[end]))) {
    kind_ = Kind::number;
    end = end_of_number();
  } else if (is_identifier_character(first)) {
    kind_ = Kind::identifier;
    while (end < text_.size() && is_identifier_character(text_[end])) ++end;
  } else if (first == '"' || first == '\'') {
    kind_ = Kind::string;
    end = end_of_string();
    if (end == std::string_view::npos) return fail("the string is not closed");
  } else {
    kind_ = Kind::symbol;
  }
  token_ = text_.substr(start_, end - start_);
}

void Tokenizer::skip_space_and_comments() {
  while (true) {
    start_ = std::min(text_.find_first_not_of(" \t\n\r\f\v", start_), text_.size());
    const std::string_view rest = text_.substr(start_);
    if (rest.starts_with("//")) {
      start_ += std::min(rest.find('\n'), rest.size());
    } else if (rest.starts_with("/*")) {
      const std::size_t closing = rest.find("*/", 2);
      if (closing == std::string_view::npos) return fail("the comment is not closed");
      start_ += closing + 2;
    } else {
      return;
    }
  }
}

std::size_t Tokenizer::end_of_number() const {
  std::size_t end = start_ + 1;
  for (; end < text_.size(); ++end) {
    const char c = text_[end];
    const bool signs_exponent = (c == '+' || c == '-') && (text_[end - 1] == 'e' || text_[end - 1] == 'E');
    if (!is_identifier_character(c) && c != '.' && !signs_exponent) break;
  }
  return end;
}

std::size_t Tokenizer::end_of_string() const {
  for (std::size_t index = start_ + 1; index < text_.size(); ++index) {
    if (text_[index] == text_[start_]) return index + 1;
    if (text_[index] == '\\') ++index;
  }
  return std::string_view::npos;
}

}  // namespace wt::registry::proto
