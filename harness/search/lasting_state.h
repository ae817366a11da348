// Names the state of an outside server as the cause, when a later run without faults differs from the first.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "harness/search/player.h"

namespace wt::harness::search {

class LastingState {
 public:
  // The first run must have a history.
  LastingState(const Played& first, const Settings& settings);

  // Returns an error if a later run with the same input lacks the output of the first.
  std::optional<SearchError> object_to(const Played& later) const;
  // Takes an error that has come after the first run.
  SearchError explained(SearchError error) const;

 private:
  std::set<std::string> written_topics_;
  std::string advice_;  // It is empty if the processes reach no such server.
};

}  // namespace wt::harness::search
