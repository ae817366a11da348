// The runs of `wavetank explore --virtual-time`. Each job is a process that keeps its snapshots between runs.
#pragma once

#include "harness/cli/explore_runs.h"
#include "harness/explore/trial_lists.h"

namespace wt::harness::cli {

class VirtualPlayer;

class VirtualSearch {
 public:
  explicit VirtualSearch(const ExploreArguments& arguments) : arguments_(arguments) {}

  // Takes the input, runs the services twice without faults, and fills in the introduction.
  std::optional<ExploreError> learn(explore::Summary& summary);
  // Returns the planned trials of this shard.
  std::vector<explore::Trial> trials() const;
  // Returns false when it was interrupted.
  bool perform(explore::Summary& summary);

 private:
  std::optional<ExploreError> take_input(explore::Summary& summary);
  std::optional<ExploreError> learn_services(explore::Summary& summary);
  bool is_of_shard(const explore::Trial& trial) const;
  void keep_input(explore::Summary& summary) const;
  void work(std::size_t job) const;
  explore::Outcome attempt(VirtualPlayer& player, const explore::Trial& trial,
                           const std::string& recording) const;
  explore::Finding confirm(VirtualPlayer& player, const explore::Trial& trial,
                           const explore::Outcome& outcome) const;
  std::string results_of(std::size_t job) const { return scratch_.folder_of(job) + ".jsonl"; }

  const ExploreArguments& arguments_;
  const explore::Scratch scratch_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  std::optional<explore::RunPool> pool_;
  std::vector<std::string> input_;
  std::map<std::string, std::size_t> real_counts_;  // The service's records in the test's run, by topic.
  explore::Baseline baseline_;
  TimeNs work_end_ns_ = 0;
  std::optional<explore::TrialLists> lists_;
};

}  // namespace wt::harness::cli
