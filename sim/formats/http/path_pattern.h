// Matches the path of a request against the pattern of a route, for every HTTP interface of the project.
//
// A pattern is a list of segments that are separated by slashes, with an optional slash in front:
//
//   topics          matches this segment;
//   {name}, *name   match any segment and capture it under the name, which may be empty;
//   0x*             matches a segment that begins with "0x";
//   **              matches all remaining segments, or none.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace wt::http {

// The name and the segment of each capture, from left to right. They refer to the pattern and the path.
using PathCaptures = std::vector<std::pair<std::string_view, std::string_view>>;

// Lets the segment `literal` of a pattern match `alias` too.
struct SegmentAlias {
  std::string_view literal;
  std::string_view alias;
};

// `path` holds decoded segments. `captures` is overwritten, and is meaningful only after a match.
bool match_path(std::string_view pattern, std::span<const std::string> path, PathCaptures& captures,
                const SegmentAlias& alias = {});

}  // namespace wt::http
