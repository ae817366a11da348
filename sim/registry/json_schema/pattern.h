// The regular expressions of "pattern" and "patternProperties".
//
// RE2 matches in linear time, which client input calls for, but it has no lookaround and no backreferences.
// A pattern that uses them is valid, and only a comparison that has to match it against a name is refused.
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>

namespace re2 {
class RE2;
}  // namespace re2

namespace wt::registry::json_schema {

class Pattern {
 public:
  explicit Pattern(std::string_view pattern);

  bool is_supported() const;
  // Returns the number of instructions, with which the cost of compiling and of matching grows.
  std::size_t size() const;
  // A pattern is not anchored: it may match any part of the text.
  bool matches(std::string_view text) const;

 private:
  std::shared_ptr<const re2::RE2> regex_;
};

}  // namespace wt::registry::json_schema
