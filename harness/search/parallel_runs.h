// Plays some runs without faults side by side.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "harness/search/player.h"
#include "harness/search/workers.h"

namespace wt::harness::search {

class ParallelRuns {
 public:
  using Play = std::function<Played(std::size_t run)>;

  // `lanes` has a number for each run. The runs of lane 0 are played in this process once they are needed,
  // and every other lane gets a process at once. Such a run returns only what the oracle and an error message
  // need.
  ParallelRuns(Player& player, Play play, std::vector<std::size_t> lanes, const Settings& settings);

  Played take(std::size_t run);

 private:
  json::value play_lane(const json::value& request);

  Player& player_;
  const Play play_;
  const std::vector<std::size_t> lanes_;
  const Settings& settings_;
  std::map<std::size_t, Played> played_;
  std::size_t next_own_ = 0;
  Workers workers_;
};

}  // namespace wt::harness::search
