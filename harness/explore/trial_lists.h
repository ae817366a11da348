// The trials of a search in virtual time: every fault at every occurrence, then pairs, then random lists.
#pragma once

#include <functional>

#include "harness/explore/plan.h"

namespace wt::harness::explore {

class TrialLists {
 public:
  using Passes = std::map<std::string, std::uint64_t>;
  using Sequels = std::map<std::string, std::vector<std::string>>;

  // The maps have the faults that the processes have offered in a run without faults.
  TrialLists(const Baseline& baseline, const Passes& passes, const Sequels& sequels);

  // Applies --only, --without and --pairs. NotFound if one of them names no fault.
  Status choose(const std::vector<std::string>& only, const std::vector<std::string>& without, bool pairs);
  const std::vector<Trial>& planned() const noexcept { return planned_; }
  // Beyond the planned trials, the number is the seed of a random list.
  Trial at(std::size_t number) const;
  // Returns a trial that fails, and does not when it loses a fault or one of them comes at its first
  // occurrence.
  Trial shrink(Trial trial, const std::function<bool(const Trial&)>& fails) const;

 private:
  StatusOr<Trial> find(const std::string& name) const;

  std::vector<Baseline> baselines_;
  std::set<std::string> process_faults_;
  std::vector<Trial> planned_;
  std::size_t first_pair_ = 0;
};

}  // namespace wt::harness::explore
