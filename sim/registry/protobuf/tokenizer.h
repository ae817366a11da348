// Splits .proto text into tokens, and reads names, numbers and strings from them.
//
// The first error is kept. After it the tokenizer is at the end of the text and every read returns an empty
// value, so a parser needs to check the status only once.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "sim/kernel/status.h"

namespace wt::registry::proto {

class Tokenizer {
 public:
  enum class Kind : std::uint8_t { end, identifier, number, string, symbol };

  explicit Tokenizer(std::string_view text);

  Kind kind() const { return kind_; }
  const Status& status() const { return status_; }

  // Returns whether the current token is this keyword or symbol.
  bool at(std::string_view token) const { return token_ == token; }
  // Skips the current token if it is this keyword or symbol, and returns whether it was.
  bool accept(std::string_view token);
  void expect(std::string_view token);
  // Returns whether a block or list goes on. If it does not, this skips the symbol that closes it.
  bool continues_until(std::string_view closing);

  // Returns the current token as it is written, and skips it.
  std::string take();
  // In each of the following functions, `what` describes the expected token for the error message.
  std::string identifier(std::string_view what);
  std::string dotted_name(std::string_view what);
  // Reads a dotted name that may begin with a dot.
  std::string type_name(std::string_view what);
  std::int32_t integer(std::string_view what);
  // Reads and joins adjacent string literals.
  std::string string_literal(std::string_view what);

  // Fails with the line and column of the current token in front of `problem`.
  void fail(std::string_view problem);
  void fail_expecting(std::string_view what);
  void fail_with(Status status);

 private:
  void advance();
  void skip_space_and_comments();
  std::size_t end_of_number() const;
  std::size_t end_of_string() const;

  std::string_view text_;
  std::size_t start_ = 0;  // The position of the current token.
  std::string_view token_;
  Kind kind_ = Kind::end;
  Status status_;
};

}  // namespace wt::registry::proto
