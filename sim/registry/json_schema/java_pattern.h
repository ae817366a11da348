// The syntax of java.util.regex, with which Confluent's registry compiles the patterns of a JSON Schema.
//
// It is stricter than ECMAScript's and RE2's: a brace must be escaped, for example.
#pragma once

#include <string_view>

namespace wt::registry::json_schema {

// Returns why Java cannot compile `pattern`, or an empty text. The length of a lookbehind, the names of
// scripts, blocks and characters, and whatever follows the flag x or U are not checked.
std::string_view mistake_in_java_pattern(std::string_view pattern);

}  // namespace wt::registry::json_schema
