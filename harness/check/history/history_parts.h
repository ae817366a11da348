// A deletion or a loss excuses nothing that came before it, and a deletion nothing in the topic's successor.
// These parts of a history can each be judged like a whole one.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "harness/check/history/history_check.h"

namespace wt::clients {

struct HistoryPart {
  History history;
  Audit audit;
};

// Returns what concerns the topics that exist at the end.
HistoryPart part_in_final_topics(const History& history, const Audit& audit);
// Returns how often the topics of one name were deleted at most.
std::size_t most_deletions(const Audit& audit);
// Returns what clients saw of the topics that the deletion with this number, from 0, has taken from each
// name.
HistoryPart part_before_deletion(const History& history, const Audit& audit, std::size_t number);

// A client can carry a position or an acknowledgement from a deleted topic into its successor. These return
// whether that is ruled out for all members.
bool group_knows_one_topic(const History& history, const Audit& audit, const std::string& group,
                           const std::string& topic);
bool share_group_knows_one_topic(const History& history, const Audit& audit, const std::string& group,
                                 const std::string& topic);
bool subscription_knows_one_topic(const History& history, const Audit& audit, const std::string& name,
                                  const std::string& topic);
// Returns the groups and subscriptions that read one of these topics, and for which it is not.
std::set<std::string> readers_across_deletions(const History& history, const Audit& audit,
                                               const std::set<std::string>& topics);

// Returns the moments after which some partition lost committed records for the first time.
std::vector<History::Moment> moments_before_losses(const Audit& audit);
// Returns what clients knew at such a moment.
HistoryPart part_before_loss(const History& history, const Audit& audit, History::Moment moment);

}  // namespace wt::clients
