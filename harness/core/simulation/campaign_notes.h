// The notes with which the recording of a campaign marks commands that the user's program has not given.
//
// They are recorded as calls, change nothing in the cluster, and are only read by the timeline and
// read_recording().
#pragma once

#include <string_view>

namespace wt::harness {

inline constexpr std::string_view kHealBeginsNote = R"({"note":"heal_begins"})";
inline constexpr std::string_view kHealEndsNote = R"({"note":"heal_ends"})";
// The next command removes a client whose object has left its scope.
inline constexpr std::string_view kClientLeavesNote = R"({"note":"client_leaves"})";

// The names of the injected faults follow as a JSON array, and then "}".
inline constexpr std::string_view kFaultsNoteStart = R"({"note":"faults","names":)";

constexpr bool is_campaign_note(std::string_view request) {
  return request == kHealBeginsNote || request == kHealEndsNote || request == kClientLeavesNote ||
         request.starts_with(kFaultsNoteStart);
}

}  // namespace wt::harness
