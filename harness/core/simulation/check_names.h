// The names of the history checker's anomalies, which are also those of explore's verdicts. Programs parse
// the identifier of a check from results and file names, so it stays the same when the name changes.
#pragma once

#include <string>

namespace wt::harness {

inline constexpr const char* kReorderedCheckId = "history.order";

// Takes what a user has written, such as "reordered", "history.reordered" or "history.order".
inline std::string check_id(const std::string& name) {
  const std::string full = name.find('.') == std::string::npos ? "history." + name : name;
  return full == "history.reordered" ? kReorderedCheckId : full;
}

// Returns what a report calls the check.
inline std::string check_title(const std::string& id) {
  return id == kReorderedCheckId ? "history.reordered (" + id + ")" : id;
}

}  // namespace wt::harness
