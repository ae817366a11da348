// A deletion or a loss excuses nothing that came before it, and a deletion nothing in the topic's successor.
// These parts of a history can each be judged like a whole one.
#pragma once

#include <vector>

#include "harness/check/history/history_check.h"

namespace wt::clients {

struct HistoryPart {
  History history;
  Audit audit;
};

// Returns what concerns the topics that exist at the end.
HistoryPart part_in_final_topics(const History& history, const Audit& audit);
// Returns what clients saw of each deleted topic before its first deletion.
HistoryPart part_before_deletions(const History& history, const Audit& audit);

// Returns the moments after which some partition lost committed records for the first time.
std::vector<History::Moment> moments_before_losses(const Audit& audit);
// Returns what clients knew at such a moment.
HistoryPart part_before_loss(const History& history, const Audit& audit, History::Moment moment);

}  // namespace wt::clients
