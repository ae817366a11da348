// The notes with which the recording of a campaign marks commands that the user's program has not given.
//
// They are recorded as calls, change nothing in the cluster, and are only read by the timeline.
#pragma once

#include <string_view>

namespace wt::harness {

inline constexpr std::string_view kHealBeginsNote = R"({"note":"heal_begins"})";
inline constexpr std::string_view kHealEndsNote = R"({"note":"heal_ends"})";
// The next command removes a client whose object has left its scope.
inline constexpr std::string_view kClientLeavesNote = R"({"note":"client_leaves"})";

constexpr bool is_campaign_note(std::string_view request) {
  return request == kHealBeginsNote || request == kHealEndsNote || request == kClientLeavesNote;
}

}  // namespace wt::harness
