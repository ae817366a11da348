// Draws and shrinks lists of faults. Most candidates are steps inside the cluster, of which a program notices
// little, so an even draw would rarely meet the few faults that break programs.
#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/campaign/campaign_faults.h"
#include "sim/faults/points.h"
#include "sim/kernel/random.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

// A fault with the range of its passes.
struct FaultRange {
  const Fault* fault = nullptr;
  std::uint64_t first = 0;
  std::uint64_t last = 0;
};

// The candidates fall into three sources: the program's own faults, those of requests, and all others.
constexpr std::size_t kSources = 3;
constexpr std::size_t kOwnSource = 0;
constexpr std::size_t kRequestSource = 1;
constexpr std::size_t kClusterSource = 2;

// A list draws from only some sources, because faults can hide each other: a crash of the program also resets
// the state that a failed request has corrupted.
struct SourceMix {
  std::uint64_t weight;
  std::array<std::uint64_t, kSources> sources;
};
constexpr auto kSourceMixes = std::to_array<SourceMix>({
    {4, {1, 0, 0}},
    {3, {0, 1, 0}},
    {6, {1, 1, 0}},
    {1, {1, 1, 2}},
    {1, {0, 0, 1}},
});

// A moment is a fraction of a run, in parts per million.
constexpr std::uint64_t kWholeRun_ppm = wt::kPpmAlways;

bool is_refusal(const Fault& fault) {
  return fault.error == faults::kKafkaRefusal || fault.error == faults::kPulsarRefusal ||
         fault.error == faults::kPulsarCppRefusal;
}

// Returns how often a fault with an API is drawn, relative to the others with an API.
std::uint64_t request_weight(const Fault& fault) {
  const faults::RequestRow* const row = faults::find_request(fault.api);
  if (row == nullptr || row->role >= faults::Role::heartbeat) return 1;
  const bool writes = row->role == faults::Role::write;
  const std::uint64_t of_api = writes ? 6 : 3;
  if (is_refusal(fault)) return 6 * of_api;
  // A client that sends a write again can duplicate or reorder records, and a commit that is fenced leaves
  // work to be done again. The other faults mostly take time.
  const bool matters = writes ? fault.action == "answer" : needs_recovery(fault);
  return matters || fault.action == "close_after" ? 3 * of_api : of_api;
}

// The weights must not all be 0.
std::size_t draw_index(wt::RandomStream& random, const std::vector<std::uint64_t>& weights) {
  std::uint64_t total = 0;
  for (const std::uint64_t weight : weights) total += weight;
  std::size_t index = 0;
  for (std::uint64_t left = random.below(total); left >= weights[index]; ++index) left -= weights[index];
  return index;
}

// Such a process stays down until Run::heal().
bool takes_process_down(const Fault& fault) {
  return fault.action == "pause" || fault.action.starts_with("crash") ||
         (fault.action.empty() && faults::kBrokerFailures.has(typed(fault).kind));
}

bool takes_controller_down(const Fault& fault) {
  return takes_process_down(fault) && wt::holds_at(fault.point, &wt::FaultPoint::involves_controller);
}

// A program cannot be expected to make progress without two brokers, or to recover without the controller.
bool can_join(const std::vector<Fault>& list, const Fault& fault) {
  return std::ranges::none_of(list, [&fault](const Fault& other) {
    return (is_same_kind(other, fault) && other.nth == fault.nth) || takes_controller_down(other) ||
           takes_controller_down(fault) || (takes_process_down(other) && takes_process_down(fault));
  });
}

class FaultDrawer {
 public:
  FaultDrawer(const std::vector<Fault>& candidates, std::uint64_t seed) : random_(seed) {
    using Key =
        std::tuple<std::string_view, std::string_view, std::string_view, std::string_view, std::int64_t>;
    std::map<Key, FaultRange> ranges;
    for (const Fault& fault : candidates) {
      const Key key(fault.point, fault.action, fault.api, fault.error, fault.delay_ms);
      FaultRange& range = ranges.try_emplace(key, FaultRange{&fault, fault.nth, fault.nth}).first->second;
      range.first = std::min(range.first, fault.nth);
      range.last = std::max(range.last, fault.nth);
    }
    for (const auto& entry : ranges) add(entry.second);
  }

  // There must be a candidate. A call that fails keeps the later ones from their outcomes, and so do most
  // long lists. A list therefore has one outage of a call at most, and in a third of the lists it stands
  // alone.
  std::vector<Fault> draw_list(std::uint64_t most) {
    if (calls_.families.empty()) return draw_others(most);
    const bool has_others =
        std::ranges::any_of(sources_, [](const Source& one) { return !one.families.empty(); });
    const std::uint64_t form = has_others ? random_.below(3) : 0;
    std::vector<Fault> list = form == 0 ? std::vector<Fault>() : draw_others(most);
    if (form == 1) return list;
    const FaultRange& range = draw_range(calls_);
    if (!can_join(list, *range.fault)) return list;
    if (list.size() == most) list.pop_back();
    list.emplace_back(*range.fault).nth = range.first + random_.below(range.last - range.first + 1);
    return list;
  }

 private:
  struct Source {
    std::vector<std::vector<FaultRange>> families;
    std::vector<std::uint64_t> weights;  // There is one for each family.
  };

  std::vector<Fault> draw_others(std::uint64_t most) {
    const std::vector<std::uint64_t> sources = draw_sources();
    const std::uint64_t moment_ppm = draw_moment();
    // Long lists try more pairs of faults, and shrinking removes what is needless.
    const std::uint64_t first_length = random_.below(most);
    const std::uint64_t length = 1 + std::max(first_length, random_.below(most));
    std::vector<Fault> list;
    for (std::uint64_t i = 0; i < length; ++i) {
      const FaultRange& range = draw_range(sources_.at(draw_index(random_, sources)));
      // Faults interact when one meets the recovery from another, so half of them share their moment.
      const std::uint64_t at_ppm = random_.below(2) == 0 ? moment_ppm : draw_moment();
      const std::uint64_t count = range.last - range.first + 1;
      Fault fault = *range.fault;
      fault.nth =
          range.first + count / kWholeRun_ppm * at_ppm + count % kWholeRun_ppm * at_ppm / kWholeRun_ppm;
      // Some bugs show only before the program has saved any state.
      if (fault.action.empty() && random_.below(3) == 0) fault.nth = range.first;
      if (can_join(list, fault)) list.push_back(std::move(fault));
    }
    return list;
  }

  // Other faults also make calls fail, but hardly ever with their effect.
  void add_call(const FaultRange& range) {
    calls_.families.push_back({range});
    const faults::Fault outage = typed(*range.fault);
    const bool has_effect = faults::row_of(outage.kind).has(faults::loses_response) &&
                            !faults::row_of(outage.kind).has(faults::loses_request);
    const bool changes_state = !outage.has_rule() || faults::changes_state(outage.site.api);
    // A real client has dozens of other outages, and a simulated one only a few.
    const std::uint64_t with_effect = outage.has_rule() ? 9 : 3;
    calls_.weights.push_back(!changes_state ? 1 : has_effect ? with_effect : 2);
  }

  // The ranges arrive in the order of their points. Inside the cluster, the points that share the first word
  // of their names form a family, so that a path with many steps does not crowd out the others.
  void add(const FaultRange& range) {
    const Fault& fault = *range.fault;
    if (is_outage(fault)) return add_call(range);
    std::size_t index = fault.api.empty() ? kClusterSource : kRequestSource;
    if (fault.action.empty()) index = kOwnSource;
    Source& source = sources_.at(index);
    const std::string word = fault.point.substr(0, fault.point.find('.')) + ".";
    if (index != kClusterSource || source.families.empty() ||
        !source.families.back().front().fault->point.starts_with(word)) {
      source.families.emplace_back();
      source.weights.push_back(index == kRequestSource ? request_weight(fault) : 1);
    }
    source.families.back().push_back(range);
  }

  // Returns the weight of each source in one list.
  std::vector<std::uint64_t> draw_sources() {
    std::vector<std::vector<std::uint64_t>> mixes;
    std::vector<std::uint64_t> weights;
    for (const SourceMix& mix : kSourceMixes) {
      std::vector<std::uint64_t> present;
      present.reserve(kSources);
      for (std::size_t i = 0; i < kSources; ++i)
        present.push_back(sources_.at(i).families.empty() ? 0 : mix.sources.at(i));
      weights.push_back(std::ranges::max(present) > 0 ? mix.weight : 0);
      mixes.push_back(std::move(present));
    }
    return mixes[draw_index(random_, weights)];
  }

  const FaultRange& draw_range(const Source& source) {
    const std::vector<FaultRange>& family = source.families[draw_index(random_, source.weights)];
    return family[random_.below(family.size())];
  }

  // Many programs do their work first and then idle, so one moment in four leans towards the start.
  std::uint64_t draw_moment() {
    const std::uint64_t moment_ppm = random_.below(kWholeRun_ppm);
    return random_.below(4) == 0 ? moment_ppm * moment_ppm / kWholeRun_ppm : moment_ppm;
  }

  wt::RandomStream random_;
  std::array<Source, kSources> sources_;
  Source calls_;
};

using FaultLists = std::vector<std::vector<Fault>>;

std::vector<Fault> without_fault(std::vector<Fault> faults, std::size_t index) {
  faults.erase(faults.begin() + static_cast<std::ptrdiff_t>(index));
  return faults;
}

void add_sublists(const std::vector<Fault>& faults, FaultLists& out) {
  constexpr std::size_t kMostPaired = 8;
  const std::size_t count = faults.size();
  if (count > 0) out.emplace_back();
  for (std::size_t i = 0; count > 2 && i < count; ++i) out.push_back({faults[i]});
  for (std::size_t i = 0; count > 1 && i < count; ++i) out.push_back(without_fault(faults, i));
  // Faults shift each other's passes, so a pair may fail although no list with one fault less does.
  for (std::size_t i = 0; count > 3 && count <= kMostPaired && i < count; ++i) {
    for (std::size_t j = i + 1; j < count; ++j) out.push_back({faults[i], faults[j]});
  }
}

void add_earlier_passes(const std::vector<Fault>& faults, FaultLists& out) {
  for (std::size_t i = 0; i < faults.size(); ++i) {
    for (std::uint64_t step = std::max<std::uint64_t>(faults[i].nth, 1) - 1; step > 0; step /= 2)
      out.emplace_back(faults)[i].nth -= step;
  }
  // Faults that must meet can only move together.
  if (faults.size() < 2 || std::ranges::any_of(faults, [](const Fault& fault) { return fault.nth < 2; }))
    return;
  for (Fault& fault : out.emplace_back(faults)) --fault.nth;
}

// A fault may be needed only because it shifts the passes of another one, which then does as well elsewhere.
void add_shifted_sublists(const std::vector<Fault>& faults, FaultLists& out) {
  constexpr std::uint64_t kFarthestShift = 3;
  for (std::size_t removed = 0; faults.size() > 1 && removed < faults.size(); ++removed) {
    const std::vector<Fault> rest = without_fault(faults, removed);
    for (std::size_t i = 0; i < rest.size(); ++i) {
      for (std::uint64_t shift = 1; shift <= kFarthestShift; ++shift) {
        if (rest[i].nth > shift) out.emplace_back(rest)[i].nth -= shift;
        out.emplace_back(rest)[i].nth += shift;
      }
    }
  }
}

bool is_named_without_rule(const Fault& fault) {
  return fault.action.empty() && !typed(fault).has_rule();
}

// A long list may have reached its bug by a detour, so this searches for a pair of one of its faults and
// either another of them or a fault of the program's own, each at an early pass.
void add_related_pairs(const std::vector<Fault>& faults, const std::vector<Fault>& candidates,
                       FaultLists& out) {
  constexpr std::size_t kMostPairs = 300;
  constexpr std::array<std::pair<int, int>, 10> kPasses = {
      {{1, 1}, {2, 1}, {1, 2}, {2, 2}, {3, 1}, {1, 3}, {4, 1}, {1, 4}, {3, 2}, {2, 3}}};
  std::vector<Fault> kinds;
  const auto add_kind = [&kinds](const Fault& fault) {
    if (std::ranges::none_of(kinds, [&fault](const Fault& kind) { return is_same_kind(kind, fault); }))
      kinds.push_back(fault);
  };
  for (const Fault& fault : faults) add_kind(fault);
  const std::size_t listed = kinds.size();
  for (const Fault& fault : candidates) {
    if (is_named_without_rule(fault) && kinds.size() < kMostPairs) add_kind(fault);
  }
  const std::size_t limit = out.size() + kMostPairs;
  for (const auto& [first, second] : kPasses) {
    for (std::size_t i = 0; i < listed; ++i) {
      for (std::size_t j = i + 1; j < kinds.size() && out.size() < limit; ++j) {
        if (!can_join({kinds[i]}, kinds[j])) continue;
        out.push_back({kinds[i], kinds[j]});
        out.back()[0].nth = static_cast<std::uint64_t>(first);
        out.back()[1].nth = static_cast<std::uint64_t>(second);
      }
    }
  }
}

// Both faults of a pair may be needed on a detour to a bug that one fault of the program's own reaches too.
void add_own_faults(const std::vector<Fault>& candidates, FaultLists& out) {
  constexpr std::size_t kMostFaults = 30;
  const std::size_t limit = out.size() + kMostFaults;
  for (const Fault& fault : candidates) {
    if (is_named_without_rule(fault) && fault.nth == 1 && out.size() < limit) out.push_back({fault});
  }
}

}  // namespace

bool needs_recovery(const Fault& fault) {
  return fault.action.empty() || fault.action == "expire_member" || fault.action == "abort_transaction" ||
         is_refusal(fault);
}

bool is_same_kind(const Fault& a, const Fault& b) {
  return a.point == b.point && a.action == b.action && a.api == b.api && a.error == b.error &&
         a.delay_ms == b.delay_ms;
}

std::vector<Fault> draw_faults(const std::vector<Fault>& candidates, std::uint64_t seed, int most) {
  if (candidates.empty() || most < 1) return {};
  std::vector<Fault> list = FaultDrawer(candidates, seed).draw_list(static_cast<std::uint64_t>(most));
  for (Fault& fault : list) fault.is_drawn = true;
  return list;
}

std::vector<std::vector<Fault>> shrink_faults(const std::vector<Fault>& faults,
                                              const std::vector<Fault>& candidates) {
  constexpr std::size_t kMostShifted = 5;
  FaultLists simpler;
  add_sublists(faults, simpler);
  add_earlier_passes(faults, simpler);
  if (faults.size() <= kMostShifted) add_shifted_sublists(faults, simpler);
  if (faults.size() == 2) add_own_faults(candidates, simpler);
  if (faults.size() > 2) add_related_pairs(faults, candidates, simpler);
  for (std::vector<Fault>& list : simpler) {
    for (Fault& fault : list) fault.is_drawn = true;
  }
  return simpler;
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
