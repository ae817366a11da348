// When the Kafka consumers of a history were at work. A group has one reader of a partition at a time, so
// readers that have worked side by side belong to different groups, even if it is unknown to which.
#pragma once

#include <algorithm>
#include <map>
#include <set>

#include "harness/check/traffic/history.h"

namespace wt::harness::oracle {

// It knows each reader by its origin.
class ReaderLives {
 public:
  explicit ReaderLives(const traffic::History& history) {
    for (std::size_t index = 0; index < history.requests.size(); ++index) {
      const traffic::ClientRequest& request = history.requests[index];
      if (const wt::traffic::Reader* const reader =
              request.api == "Fetch" ? history.reader_of(request) : nullptr)
        lives_.try_emplace(reader->origin, Life{index, index}).first->second.last = index;
    }
  }

  std::size_t most_at_once(const std::set<std::uint64_t>& origins) const {
    std::ptrdiff_t most = 0;
    for (const std::uint64_t origin : origins) {
      const auto sees_its_start = [&](std::uint64_t other) {
        return lives_.contains(origin) && lives_.contains(other) &&
               lives_.at(other).first <= lives_.at(origin).first &&
               lives_.at(origin).first <= lives_.at(other).last;
      };
      most = std::max(most, std::ranges::count_if(origins, sees_its_start));
    }
    return static_cast<std::size_t>(most);
  }

 private:
  // The first and the last Fetch of a reader.
  struct Life {
    std::size_t first;
    std::size_t last;
  };

  std::map<std::uint64_t, Life> lives_;
};

}  // namespace wt::harness::oracle
