#include "harness/search/lasting_state.h"

#include <absl/strings/str_join.h>

#include "harness/core/text/text.h"

namespace wt::harness::search {
namespace {

// The first run lasts longer than the others, so only the time of its work counts.
std::set<std::string> topics_written_until(const History& history, TimeNs end_ns) {
  std::set<std::string> topics;
  for (const ClientRequest& request : history.requests) {
    if (request.pid != 0 && request.writes() && request.time_ns <= end_ns)
      topics.insert(request.topics.begin(), request.topics.end());
  }
  return topics;
}

}  // namespace

LastingState::LastingState(const Played& first, const Settings& settings)
    : written_topics_(topics_written_until(*first.history, first.history->work_end_ns)) {
  const std::set<std::string>& places = first.remarks.lasting_state;
  if (places.empty()) return;
  advice_ = "State survives a run in " + absl::StrJoin(places, " and ") +
            ", and every run must start from the same state. ";
  advice_ +=
      settings.front_end == FrontEnd::command
          ? "Run a server inside with --peer or --postgres, or reset it at the start of each run, as by "
            "naming its tables after WAVETANK_RUN."
          : "Run a server inside with sim::Peers, or reset it at the start of each run.";
}

std::optional<SearchError> LastingState::object_to(const Played& later) const {
  if (advice_.empty()) return std::nullopt;
  const std::set<std::string> written = topics_written_until(*later.history, kNever_ns);
  // A topic with a new name in each run takes the place of the first one's.
  if (written.size() >= written_topics_.size()) return std::nullopt;
  for (const std::string& topic : written_topics_) {
    if (written.contains(topic)) continue;
    return SearchError{SearchError::Reason::fails_without_faults,
                       "The first run without faults has written to '" + printable(topic) +
                           "', and a later one with the same input has not. " + advice_};
  }
  return std::nullopt;
}

SearchError LastingState::explained(SearchError error) const {
  const bool can_follow = error.reason == SearchError::Reason::fails_without_faults ||
                          error.reason == SearchError::Reason::inconclusive;
  if (can_follow && !advice_.empty()) error.message += "\nAn earlier run may be the cause. " + advice_;
  return error;
}

}  // namespace wt::harness::search
