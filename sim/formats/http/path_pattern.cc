#include "sim/formats/http/path_pattern.h"

#include <algorithm>

namespace wt::http {

bool match_path(std::string_view pattern, std::span<const std::string> path, PathCaptures& captures,
                const SegmentAlias& alias) {
  constexpr std::string_view kRest = "**";
  captures.clear();
  if (pattern.starts_with('/')) pattern.remove_prefix(1);
  for (const std::string& segment : path) {
    if (pattern.empty()) return false;
    const std::string_view wanted = pattern.substr(0, pattern.find('/'));
    pattern.remove_prefix(std::min(wanted.size() + 1, pattern.size()));
    if (wanted == kRest) return true;
    if (wanted.starts_with('{')) {
      captures.emplace_back(wanted.substr(1, wanted.size() - 2), segment);
    } else if (wanted.starts_with('*')) {
      captures.emplace_back(wanted.substr(1), segment);
    } else if (wanted.ends_with('*')) {
      if (!segment.starts_with(wanted.substr(0, wanted.size() - 1))) return false;
    } else if (wanted != segment && (wanted != alias.literal || segment != alias.alias)) {
      return false;
    }
  }
  return pattern.empty() || pattern == kRest;
}

}  // namespace wt::http
