#include "sim/traffic/offset_lookups.h"

#include <algorithm>

#include "sim/broker/partition.h"

namespace wt::traffic {
namespace {

constexpr DurationNs kLookupLife_ns = 10 * kSecond_ns;

}  // namespace

void OffsetLookups::make_room(TimeNs now_ns) {
  constexpr std::size_t kMostKeys = 100'000;
  if (by_key_.size() < kMostKeys) return;
  std::erase_if(by_key_, [now_ns](const auto& one) {
    const auto& [lookups, doubt_end_ns] = one.second;
    return doubt_end_ns < now_ns && (lookups.empty() || now_ns - lookups.back().time_ns > kLookupLife_ns);
  });
  if (by_key_.size() < kMostKeys / 2) return;
  by_key_.clear();
  doubt_end_ns_ = now_ns + kLookupLife_ns;
}

void OffsetLookups::add(const Key& key, Lookup lookup) {
  constexpr std::size_t kMostOfKey = 64;
  make_room(lookup.time_ns);
  auto& [lookups, doubt_end_ns] = by_key_[key];
  std::erase_if(lookups, [&lookup](const Lookup& one) { return one.group == lookup.group; });
  if (lookups.size() == kMostOfKey) {
    if (lookups.front().reader == nullptr) doubt_end_ns = lookups.front().time_ns + kLookupLife_ns;
    lookups.erase(lookups.begin());
  }
  lookups.push_back(std::move(lookup));
}

std::vector<OffsetLookups::Lookup*> OffsetLookups::fitting(const Key& key, const events::FetchedRange& fetch,
                                                           TimeNs now_ns, bool with_reader) {
  const auto found = by_key_.find(key);
  std::vector<Lookup*> fit;
  if (!with_reader &&
      (now_ns <= doubt_end_ns_ || (found != by_key_.end() && now_ns <= found->second.doubt_end_ns)))
    fit.push_back(&(displaced_ = {std::string(kAnyGroup)}));
  if (found == by_key_.end()) return fit;
  std::vector<Lookup>& lookups = found->second.lookups;
  std::erase_if(lookups, [now_ns](const Lookup& one) { return now_ns - one.time_ns > kLookupLife_ns; });
  for (Lookup& one : lookups) {
    if ((one.reader != nullptr) == with_reader && (one.commit == fetch.offset || one.commit < 0))
      fit.push_back(&one);
  }
  // Without a commit, a consumer starts at either end of the log, unless its application chooses the offset.
  if (std::ranges::any_of(fit, [](const Lookup* one) { return one->commit >= 0; })) {
    std::erase_if(fit, [&fetch](const Lookup* one) {
      return one->commit < 0 && fetch.offset > fetch.log->log_start_offset() && fetch.offset < one->log_end;
    });
  }
  return fit;
}

bool OffsetLookups::is_open(const Key& key, std::string_view group) const {
  const auto found = by_key_.find(key);
  return found != by_key_.end() && std::ranges::any_of(found->second.lookups, [group](const Lookup& one) {
           return one.reader == nullptr && one.group == group;
         });
}

void OffsetLookups::drop(const Key& key, std::string_view group, TimeNs fetch_ns) {
  const auto found = by_key_.find(key);
  if (found == by_key_.end()) return;
  std::erase_if(found->second.lookups, [&](const Lookup& one) {
    return one.reader == nullptr && one.group == group && one.time_ns <= fetch_ns;
  });
}

}  // namespace wt::traffic
