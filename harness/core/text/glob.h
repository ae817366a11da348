// The patterns of a shell, which Windows has no function for.
#pragma once

#include <string_view>

namespace wt::harness {

// Like fnmatch without flags in the C locale: *, ?, [a-z], [!a-z], [[:digit:]], and a backslash that quotes.
bool matches_glob(std::string_view pattern, std::string_view text);

}  // namespace wt::harness
