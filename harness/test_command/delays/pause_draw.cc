#include "harness/test_command/delays/pause_draw.h"

#include <bit>

#include "sim/kernel/hash.h"

namespace wt::harness::launch {
namespace {

using faults::Fault;

// These are by PauseSite. A client speaks Kafka or Pulsar, so it has responses or messages.
constexpr std::array<std::uint64_t, kPauseSites> kSiteWeights = {6, 6, 6, 3, 4, 4, 2, 2, 2, 2, 1};

template <class Range, class Weight>
auto draw_weighted(RandomStream& random, const Range& range, Weight weight_of) {
  std::uint64_t sum = 0;
  for (const auto& one : range) sum += weight_of(one);
  std::uint64_t left = random.below(sum);
  auto chosen = range.begin();
  for (; left >= weight_of(*chosen); ++chosen) left -= weight_of(*chosen);
  return chosen;
}

// Each order of magnitude up to `most` is equally likely.
std::uint64_t draw_magnitude(RandomStream& random, std::uint64_t most) {
  const std::uint64_t least = std::uint64_t{1} << random.below(std::bit_width(most));
  return least + random.below(std::min(least, most - least + 1));
}

// The first passes mostly set something up, and polls make up the many later ones.
std::uint64_t draw_pass(RandomStream& random, std::uint64_t passes) {
  return random.below(2) == 0 ? 1 + random.below(passes) : draw_magnitude(random, passes);
}

// The longest pause breaks the most, but some races need an event to fall between two others.
std::int64_t draw_delay_ms(RandomStream& random, std::int64_t max_delay_ms) {
  return random.below(2) == 0
             ? max_delay_ms
             : static_cast<std::int64_t>(draw_pass(random, static_cast<std::uint64_t>(max_delay_ms)));
}

}  // namespace

bool outlasts_its_test(const Fault& pause) {
  return pause.place.site == site_metadata || pause.place.site >= site_opening;
}

void PauseDraw::add(const process::PauseLog& log) {
  for (const process::PauseLog::Section& section : log.sections) known_.insert(section.name);
  for (const process::PauseLog::Site& site : log.sites) {
    const Fault& pause = site.last_pass;
    Fault& known = sections_[pause.place.section]
                       .at(pause.place.site)
                       .try_emplace(pause.stem, site)
                       .first->second.last_pass;
    known.nth = std::max(known.nth, pause.nth);
    has_requests_ = has_requests_ || pause.place.site == site_request;
  }
}

Fault PauseDraw::draw(RandomStream& random, std::span<const Sites> kinds, std::size_t first_kind,
                      std::int64_t max_delay_ms) {
  const Sites& sites = *draw_weighted(random, kinds, [&](const Sites& one) {
    return one.empty() ? 0 : kSiteWeights.at(first_kind + static_cast<std::size_t>(&one - kinds.data()));
  });
  // A client has many threads of its own, which mostly pass on what a late request would delay too.
  const auto weight_of = [](const auto& one) -> std::uint64_t { return one.second.is_background ? 1 : 4; };
  const Fault& last_pass = draw_weighted(random, sites, weight_of)->second.last_pass;
  Fault pause = last_pass.at(draw_pass(random, last_pass.nth));
  pause.delay_ms = draw_delay_ms(random, max_delay_ms);
  return pause;
}

// A broker's own work is drawn last and only where there is room, so that a seed keeps its other pauses
// whether or not the cluster has such sites.
std::vector<Fault> PauseDraw::pauses(std::uint64_t seed, std::int64_t max_delay_ms) const {
  constexpr std::uint64_t kMaxPauses = 3;
  static_assert(kMaxPauses <= kShimPausesOfSite);
  const auto has_sites = [](std::span<const Sites> kinds) {
    return !std::ranges::all_of(kinds, [](const Sites& one) { return one.empty(); });
  };
  std::vector<Fault> all;
  for (const auto& [section, kinds] : sections_) {
    const std::span<const Sites> of_clients = std::span(kinds).first(site_opening);
    const std::span<const Sites> of_brokers = std::span(kinds).subspan(site_opening);
    RandomStream random(fold64(hash_text(section), seed));
    std::set<std::string> drawn;
    for (std::uint64_t left = std::min(1 + random.below(kMaxPauses + 1), kMaxPauses);
         left > 0 && has_sites(of_clients); --left) {
      Fault pause = draw(random, of_clients, 0, max_delay_ms);
      if (drawn.insert(pause.name()).second) all.push_back(std::move(pause));
    }
    if (drawn.size() < kMaxPauses && has_sites(of_brokers))
      all.push_back(draw(random, of_brokers, site_opening, max_delay_ms));
  }
  return all;
}

}  // namespace wt::harness::launch
