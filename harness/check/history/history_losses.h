// Takes out of a history what the permitted losses of replicated logs explain, so that the rest can be
// judged.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/check/history/history_check.h"

namespace wt::clients {

// The guarantees that Kafka no longer gives after logs have lost committed records. All others still hold.
struct LossEffects {
  // Readers of these partitions may go back or miss records, and so may the offsets of their groups.
  std::set<History::Place> truncated;
  // In these partitions a transaction may hang, or end otherwise than its producer was told.
  std::set<History::Place> undecided;
  std::set<std::uint32_t> forgotten_producers;  // The coordinator's log of these clients has lost records.
  std::set<std::string> groups;                 // Their coordinator's log has lost committed records.
  std::set<std::string> share_groups;           // A log with their members or their delivery state has.
  std::set<std::string> stalled_clients;        // These may wait forever.

  bool may_hang(const History::Place& place) const { return undecided.contains(place); }
  bool is_intact(const History::Place& place) const { return !may_hang(place) && !truncated.contains(place); }
};

// Whether a lost range has this offset. Only some of a range may have been committed.
bool may_be_lost(const Audit& audit, const History::Place& place, std::int64_t offset, bool was_committed);
LossEffects effects_of_losses(const History& history, const Audit& audit);
// Returns one sentence for each kind of check that is left out.
std::vector<Omission> describe_effects(const LossEffects& effects);
// Returns the first few names in quotes, and the number of the others.
std::string name_list(const std::set<std::string>& names);

// A write with acks=1 may vanish in any lost range. Other writes, and reads, may vanish only where committed
// records were lost. What effects_of_losses() names is taken out too.
void excuse_losses(History& history, Audit& audit);

}  // namespace wt::clients
