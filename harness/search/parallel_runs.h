// Plays some runs without faults side by side.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "harness/host/system/worker_pool.h"
#include "harness/search/player.h"

namespace wt::harness::search {

class ParallelRuns {
 public:
  using Play = std::function<Played(std::size_t run)>;

  // This process plays the runs in `order` once they are needed, and always the first. With further jobs,
  // other processes begin at once from the end of the order. Their runs return only what the oracle and an
  // error message need.
  ParallelRuns(Player& player, Play play, std::vector<std::size_t> order, std::size_t jobs,
               const Settings& settings);

  Played take(std::size_t run);

 private:
  // Returns false if another process has been first.
  bool claim(std::size_t run) { return (claimed_->fetch_or(1U << run) & 1U << run) == 0; }
  json::value play_from_end(const json::value& request);

  Player& player_;
  const Play play_;
  const std::vector<std::size_t> order_;
  const Settings& settings_;
  std::shared_ptr<std::atomic<unsigned>> claimed_;  // All processes share it. With one job it is null.
  std::map<std::size_t, Played> played_;
  std::size_t next_own_ = 0;
  WorkerPool workers_;
};

}  // namespace wt::harness::search
