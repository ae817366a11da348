// Adds to Protobuf's complaints what the author of a scenario needs in order to repair it.
#pragma once

#include <string>
#include <string_view>

namespace wt::harness::scenario {

// `complaint` is an error of parse_file() about `text`. The result begins with a line and a column too.
std::string explain_syntax_error(std::string_view text, const std::string& complaint);

}  // namespace wt::harness::scenario
