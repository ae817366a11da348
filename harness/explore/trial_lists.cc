#include "harness/explore/trial_lists.h"

#include <absl/strings/match.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <utility>

#include "sim/kernel/random.h"

namespace wt::harness::explore {
namespace {

Trial process_trial(const std::string& name, std::uint64_t nth) {
  Trial trial;
  PlannedFault& fault = trial.faults.emplace_back();
  fault.kind = FaultKind::of_process;
  fault.point = name;
  fault.nth = nth;
  fault.restartable = true;
  trial.name = name + " #" + std::to_string(nth);
  return trial;
}

// A crash at a request is the catalogue's kill.
bool repeats_a_kill(const std::string& name) {
  return absl::StrContains(name, ": crash ") && changes_state(name.substr(name.rfind(' ') + 1));
}

}  // namespace

TrialLists::TrialLists(const Baseline& baseline, const Passes& passes, const Sequels& sequels)
    : baselines_{baseline}, planned_(every_single_trial(baseline)) {
  for (const auto& [name, count] : passes) {
    process_faults_.insert(name);
    for (std::uint64_t nth = 1; nth <= count && !repeats_a_kill(name); ++nth) {
      planned_.push_back(process_trial(name, nth));
      for (const std::string& sequel : sequels.at(name)) {
        process_faults_.insert(sequel);
        planned_.push_back(combined(process_trial(name, nth), process_trial(sequel, 1)));
      }
    }
  }
  std::ranges::stable_sort(
      planned_, {}, [](const Trial& trial) { return std::pair(!trial.is_essential(), trial.faults[0].nth); });
}

Status TrialLists::choose(const std::vector<std::string>& only, const std::vector<std::string>& without,
                          bool pairs) {
  if (!only.empty()) planned_.clear();
  for (const std::string& name : only) {
    StatusOr<Trial> trial = find(name);
    if (!trial.ok()) return trial.status();
    planned_.push_back(*std::move(trial));
  }
  for (Trial& trial : plan_trials(baselines_, pairs && only.empty())) {
    if (trial.faults.size() > 1) planned_.push_back(std::move(trial));
  }
  Status left = leave_out(without, planned_);
  first_pair_ = static_cast<std::size_t>(std::ranges::count_if(planned_, [](const Trial& trial) {
    return trial.faults.size() == 1 || trial.has(FaultKind::of_process);
  }));
  return left;
}

StatusOr<Trial> TrialLists::find(const std::string& name) const {
  Trial all;
  for (const std::string& part : std::vector<std::string>(absl::StrSplit(name, " + "))) {
    const std::size_t mark = part.rfind(" #");
    std::uint64_t nth = 1;
    const bool is_of_process =
        process_faults_.contains(part.substr(0, mark)) &&
        (mark == std::string::npos || (absl::SimpleAtoi(part.substr(mark + 2), &nth) && nth > 0));
    const StatusOr<Trial> one =
        is_of_process ? process_trial(part.substr(0, mark), nth) : find_trial(baselines_, part);
    if (!one.ok()) return one.status();
    all = combined(std::move(all), *one);
  }
  return all;
}

Trial TrialLists::at(std::size_t number) const {
  if (number < planned_.size()) return planned_[number];
  RandomStream random(number);
  std::set<std::uint64_t> drawn;
  for (std::uint64_t left = 2 + random.below(3); left > 0; --left) drawn.insert(random.below(first_pair_));
  Trial trial;
  bool stops_replicas = false;
  for (const std::uint64_t index : drawn) {
    // No setting protects a replicated log from several brokers that fail together.
    if (!baselines_[0].replication.empty() && planned_[index].fails_broker() &&
        std::exchange(stops_replicas, true))
      continue;
    trial = combined(std::move(trial), planned_[index]);
  }
  return trial;
}

Trial TrialLists::shrink(Trial trial, const std::function<bool(const Trial&)>& fails) const {
  const std::vector<std::string> parts = absl::StrSplit(trial.name, " + ");
  for (const bool drops : {true, false}) {
    for (std::size_t i = 0; i < parts.size() && parts.size() > 1; ++i) {
      std::vector<std::string> simpler = parts;
      simpler[i] = parts[i].substr(0, parts[i].rfind(" #")) + " #1";
      if (drops) simpler.erase(simpler.begin() + static_cast<std::ptrdiff_t>(i));
      const StatusOr<Trial> next = find(absl::StrJoin(simpler, " + "));
      if (simpler != parts && next.ok() && fails(*next)) return shrink(*next, fails);
    }
  }
  return trial;
}

}  // namespace wt::harness::explore
