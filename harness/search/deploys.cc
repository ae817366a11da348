#include "harness/search/deploys.h"

#include <algorithm>

namespace wt::harness::search {
namespace {

// Returns one fault for each action. The middle is the earlier of two, so that work is left.
std::vector<Fault> deploy_carriers(const Catalogue& catalogue) {
  std::map<std::tuple<Kind, std::string, std::uint64_t>, std::vector<std::pair<const Step*, std::uint64_t>>>
      by_action;
  for (const Step& step : catalogue.steps) {
    const Fault& fault = step.fault;
    if (!faults::row_of(fault.kind).has(faults::carries_deploy) ||
        (fault.has_rule() && !faults::changes_state(fault.site.api)))
      continue;
    for (std::uint64_t nth = 1; nth <= step.occurrences.size(); ++nth) {
      const Occurrence& one = step.occurrences[nth - 1];
      if (one.is_alias || one.is_spared || one.purpose != faults::Purpose::work ||
          one.time_ns < catalogue.work.begin_ns)
        continue;
      // The names of one action can differ in their data.
      const bool has_action = !fault.has_rule() && one.action != 0;
      by_action[{fault.kind, has_action ? fault.service() : fault.stem, has_action ? one.action : 0}]
          .emplace_back(&step, nth);
    }
  }
  std::vector<Fault> carriers;
  for (const auto& [action, all] : by_action) {
    const auto& [step, nth] = all[(all.size() - 1) / 2];
    carriers.push_back(step->at(nth));
  }
  return carriers;
}

}  // namespace

void add_deploy_steps(Catalogue& catalogue) {
  std::set<std::pair<std::string, Kind>> deploys;
  for (const Step& step : catalogue.steps) {
    if (faults::kHandovers.has(step.fault.kind) || step.fault.kind == Kind::crash)
      deploys.emplace(step.fault.service(), step.fault.kind);
  }
  for (const auto& [service, kind] : deploys)
    catalogue.steps.push_back({faults::process_fault(kind, faults::Moment::under_load(service))});
}

std::vector<Trial> deploy_trials(const Catalogue& catalogue) {
  std::vector<Trial> trials;
  for (const Fault& carrier : deploy_carriers(catalogue.flowing ? *catalogue.flowing : catalogue)) {
    for (const Step& step : catalogue.steps) {
      if (step.fault.is_deploy() && step.fault.service() == carrier.service())
        trials.push_back(
            {.faults = {carrier, step.fault}, .has_flowing_input = catalogue.flowing != nullptr});
    }
  }
  // See Sweep::next().
  std::ranges::stable_partition(trials, [](const Trial& one) { return one.has({Kind::sigterm}); });
  return trials;
}

}  // namespace wt::harness::search
