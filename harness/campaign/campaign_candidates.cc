#include "harness/campaign/campaign_candidates.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

class Candidates {
 public:
  explicit Candidates(std::uint64_t passes) : passes_(passes) {}

  void add(const std::vector<faults::Fault>& more) {
    for (const faults::Fault& fault : more) all_.push_back(published(fault));
  }

  void add_named(const std::string& name, std::uint64_t last, std::uint64_t count) {
    if (!names_.insert(name).second) return;
    for (const std::uint64_t nth : faults::spread(last, count))
      all_.push_back(published(faults::own_fault(name).at(nth)));
  }

  // The faults of a process depend on which record is in work, so they need more passes than the cluster's.
  void add_passed(const search::Played& played) {
    constexpr std::uint64_t kProcessPassFactor = 3;
    for (const auto& [name, last] : played.own_passes) add_named(name, last, passes_);
    for (const search::Step& step : played.steps)
      add_named(step.fault.stem, step.occurrences.size(), passes_ * kProcessPassFactor);
  }

  void add_calls(const search::Played& played) {
    const std::set<std::string> known = names_;
    for (const faults::Fault& fault : call_faults(played, passes_)) {
      names_.insert(fault.stem);
      if (!known.contains(fault.stem)) all_.push_back(published(fault));
    }
  }

  // The failed requests come first, because a program may have any number of points.
  std::vector<Fault> probes() const {
    constexpr std::size_t kMostProbes = 40;
    std::vector<Fault> probes;
    for (auto fault = all_.rbegin(); fault != all_.rend() && probes.size() < kMostProbes; ++fault) {
      if (!needs_recovery(*fault) || (fault->action.empty() && fault->nth > 1)) continue;
      probes.push_back(*fault);
      // The first and the last write may both be those of the test, and not of the code that it tests.
      if (!fault->error.empty() && fault->nth > 2) probes.emplace_back(*fault).nth = fault->nth / 2 + 1;
      if (!fault->error.empty() && fault->nth == 1) probes.emplace_back(*fault).nth = 2;
    }
    return probes;
  }

  std::vector<Fault> take() {
    for (Fault& fault : all_) fault.is_drawn = true;
    return std::move(all_);
  }

 private:
  const std::uint64_t passes_;
  std::vector<Fault> all_;
  std::set<std::string> names_;
};

}  // namespace

// A function makes few calls, and those of several clients count together, so they get more passes.
std::vector<faults::Fault> call_faults(const search::Played& played, std::uint64_t passes) {
  std::vector<faults::Fault> all;
  if (played.baseline != nullptr) return all;
  for (const auto& [name, occurrences] : played.call_occurrences) {
    for (const std::uint64_t place : faults::spread(occurrences.size(), passes == 1 ? 1 : 3 * passes))
      all.push_back(calls::find_call_fault(name)->at(occurrences[place - 1]));
  }
  return all;
}

UntriedWork untried_work(const search::Played& baseline_run) {
  const auto is_work = [](const auto& counted) {
    const wt::requests::Purpose purpose = wt::requests::traits_of(counted.first).purpose;
    return purpose != wt::requests::Purpose::lookup && purpose != wt::requests::Purpose::session;
  };
  // These counters include the requests of simulated clients.
  const auto is_counted_work = [&baseline_run](const faults::RequestRow& request) {
    const auto passes = baseline_run.passes.find(faults::counter_name(request));
    return request.role != faults::Role::lookup && passes != baseline_run.passes.end() && passes->second > 0;
  };
  const bool has_tried_work = !baseline_run.own_passes.empty() ||
                              std::ranges::any_of(baseline_run.early_requests, is_work) ||
                              std::ranges::any_of(faults::kRequests, is_counted_work);
  std::vector<std::string> named;
  for (const auto& late : baseline_run.late_requests) {
    // A function often reads its result after it has healed the cluster.
    if (has_tried_work ? faults::changes_state(late.first) : is_work(late))
      named.push_back(absl::StrCat(late.second, " ", late.first));
  }
  if (named.empty()) return {};
  return {"These requests come after run.heal(), so they get no faults: " + absl::StrJoin(named, ", ") +
              ". If they are the work under test, wait for it before you heal the cluster.",
          !has_tried_work};
}

std::vector<Fault> candidate_faults(const search::Played& baseline_run, const search::Catalogue& catalogue,
                                    std::uint64_t passes,
                                    const std::function<search::Played(const Fault&)>& probe) {
  Candidates candidates(passes);
  for (const faults::Fault& fault : catalogue.listed) {
    if (fault.kind == faults::Kind::point) candidates.add({fault});
  }
  candidates.add_passed(baseline_run);
  candidates.add(faults::request_faults(baseline_run.passes, passes));
  std::vector<Fault> probes = candidates.probes();
  candidates.add_calls(baseline_run);
  if (baseline_run.has_real_clients) candidates.add(faults::lasting_faults(baseline_run.passes, passes));
  for (const faults::Fault& fault : call_faults(baseline_run, 1)) probes.push_back(published(fault));
  for (const Fault& fault : probes) {
    const search::Played played = probe(fault);
    candidates.add_passed(played);
    candidates.add_calls(played);
    if (played.ends_search) break;
  }
  for (const search::Step& step : catalogue.steps) {
    for (const faults::Fault& sequel : step.sequels) candidates.add_named(sequel.stem, 1, 1);
    // A list may have several faults of replication, which no setting protects against.
    if (step.fault.subject() == faults::Subject::request && !faults::is_plain(step.fault.kind) &&
        !faults::kOutageStage.has(step.fault.kind))
      candidates.add_named(step.fault.stem, step.occurrences.size(), passes);
  }
  return candidates.take();
}

bool needs_catalogue(const faults::Fault& fault) {
  if (fault.stem.ends_with(" " + faults::Moment::under_load("").what)) return true;
  const auto has_kind = [&fault](const faults::KindRow& row) {
    if (row.subject > faults::Subject::replicas || !fault.stem.starts_with(std::string(row.name) + " "))
      return false;
    const std::string rest = fault.stem.substr(row.name.size() + 1);
    return faults::find_request(rest.substr(0, rest.find(' '))) != nullptr;
  };
  return !fault.has_rule() && !CampaignPlayer::names_ever_passed().contains(fault.stem) &&
         std::ranges::any_of(faults::kKinds, has_kind);
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
