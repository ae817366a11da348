#include "sim/cluster/incident_list.h"

#include <algorithm>
#include <utility>

namespace wt::cluster {

const IncidentKindRow& row_of(IncidentKind kind) {
  return *std::ranges::find(kIncidentKinds, kind, &IncidentKindRow::kind);
}

void IncidentList::add(Incident incident, TimeNs now_ns, std::set<std::string> topics) {
  for (std::string* const name :
       {&incident.topic, &incident.client_id, &incident.group, &incident.transaction}) {
    if (name->size() > kLongestName_bytes) *name = name->substr(0, kLongestName_bytes);
  }
  OfKind& kept = kinds_[incident.kind];
  const auto same = row_of(incident.kind).folds_repeats ? kept.entries.find(incident) : kept.entries.end();
  if (same != kept.entries.end()) {
    same->second.last_ns = now_ns;
    ++same->second.count;
    same->second.topics.merge(topics);
    return;
  }
  Occurrences first{.number = ++last_number_,
                    .first_ns = now_ns,
                    .last_ns = now_ns,
                    .count = 1,
                    .topics = std::move(topics)};
  kept.oldest_first.push_back(kept.entries.emplace(std::move(incident), std::move(first)));
  if (kept.oldest_first.size() <= kMostOfKind) return;
  kept.entries.erase(kept.oldest_first.front());
  kept.oldest_first.pop_front();
  ++kept.dropped;
}

FoundIncidents IncidentList::find(const IncidentFilter& filter) const {
  FoundIncidents found;
  for (const auto& [kind, kept] : kinds_) {
    if (filter.kind && kind != *filter.kind) continue;
    found.dropped += kept.dropped;
    for (const auto& [incident, occurrences] : kept.entries) {
      if (!filter.client_id.empty() && incident.client_id != filter.client_id) continue;
      const bool is_own = filter.topic.empty() || incident.topic == filter.topic;
      if (!is_own && !occurrences.topics.contains(filter.topic)) continue;
      Incident& listed = found.entries.emplace_back(FoundIncidents::Entry{incident, occurrences}).incident;
      if (is_own) continue;
      listed.topic = filter.topic;
      listed.partition = -1;
    }
  }
  std::ranges::stable_sort(found.entries, {},
                           [](const FoundIncidents::Entry& entry) { return entry.occurrences.number; });
  return found;
}

}  // namespace wt::cluster
