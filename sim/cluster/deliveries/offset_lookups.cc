#include "sim/cluster/deliveries/offset_lookups.h"

#include <algorithm>

#include "sim/kernel/refusals.h"

namespace wt::cluster::deliveries {
namespace {

template <class Event>
std::pair<std::uint64_t, std::uint64_t> lookup_key(const Event& event) {
  return {subject_key(event.topic, event.partition), hash_text(event.client)};
}

}  // namespace

void OffsetLookups::add(const events::OffsetLookup& lookup, TimeNs now_ns) {
  constexpr std::size_t kMostKeys = 10'000;
  constexpr std::size_t kMostOfKey = 64;
  const auto key = lookup_key(lookup);
  if (lookups_.size() >= kMostKeys && !lookups_.contains(key)) lookups_.clear();
  std::vector<Lookup>& lookups = lookups_[key];
  std::erase_if(lookups, [&lookup](const Lookup& one) { return one.group == lookup.group; });
  if (lookups.size() == kMostOfKey) lookups.erase(lookups.begin());
  lookups.push_back({std::string(lookup.group), lookup.offset, now_ns});
}

std::optional<OffsetLookups::Lookup> OffsetLookups::take(const events::FetchedRange& fetch, TimeNs now_ns) {
  constexpr DurationNs kLife_ns = 10 * kSecond_ns;
  const auto found = lookups_.find(lookup_key(fetch));
  if (found == lookups_.end()) return std::nullopt;
  std::vector<Lookup>& lookups = found->second;
  std::erase_if(lookups, [now_ns](const Lookup& one) { return now_ns - one.time_ns > kLife_ns; });
  for (const std::int64_t commit : {fetch.offset, std::int64_t{-1}}) {
    const auto first = std::ranges::find(lookups, commit, &Lookup::commit);
    if (first == lookups.end()) continue;
    if (std::ranges::count(lookups, commit, &Lookup::commit) > 1) {
      Lookup unclear{"", commit};
      for (const Lookup& one : lookups) {
        if (one.commit == commit) unclear.rivals.push_back(one.group);
      }
      return unclear;
    }
    Lookup taken = std::move(*first);
    lookups.erase(first);
    if (lookups.empty()) lookups_.erase(found);
    return taken;
  }
  return std::nullopt;
}

void OffsetLookups::drop(const events::FetchedRange& fetch, std::string_view group) {
  const auto found = lookups_.empty() ? lookups_.end() : lookups_.find(lookup_key(fetch));
  if (found == lookups_.end()) return;
  std::erase_if(found->second, [group](const Lookup& one) { return one.group == group; });
  if (found->second.empty()) lookups_.erase(found);
}

}  // namespace wt::cluster::deliveries
