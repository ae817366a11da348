#include "harness/check/history/history_parts.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "harness/check/history/history_writes.h"

namespace wt::clients {
namespace {

template <class Predicate>
History without_events(History history, const Predicate& is_dropped) {
  std::erase_if(history.writes, [&](const auto& one) { return is_dropped(one.place, one.begun); });
  std::erase_if(history.reads, [&](const auto& one) { return is_dropped(one.place, one.seen); });
  std::erase_if(history.deliveries, [&](const auto& one) { return is_dropped(one.place, one.seen); });
  std::erase_if(history.commits, [&](const auto& one) { return is_dropped(one.place, one.ended); });
  return history;
}

// A broker that has not heard of a deletion goes on serving the former topic, and a response does not say
// which one it comes from. So whoever has got a value of the former topic may have read both.
void forget_readers_of_former_topics(History& history, const Audit& audit) {
  std::set<std::pair<History::Place, std::string_view>> values;
  std::set<std::uint32_t> sends;  // Pulsar's view of a real client's value may differ from the witness's.
  for (const History::Write& write : history.writes) {
    if (!write.is_in_deleted_topic) continue;
    values.emplace(write.place, write.value);
    sends.insert(write.send);
  }
  const auto is_doubtful = [&](const auto& seen) {
    const std::string& reader = history.clients[seen.client].name;
    return reader != audit.all && reader != audit.committed &&
           (sends.contains(seen.send) || values.contains({seen.place, seen.value}));
  };
  std::set<std::pair<std::uint32_t, History::Place>> readers;
  for (const History::Read& read : history.reads) {
    if (is_doubtful(read)) readers.emplace(read.client, read.place);
  }
  std::erase_if(history.reads, is_doubtful);
  std::erase_if(history.deliveries, is_doubtful);
  forget_order_of_reads(history, [&readers](const History::Read& read) {
    return readers.contains({read.client, read.place});
  });
}

}  // namespace

HistoryPart part_in_final_topics(const History& history, const Audit& audit) {
  const auto is_replaced = [&audit](const History::Place& place) {
    return audit.first_deletions.contains(place.first);
  };
  const auto is_unobserved = [&](const History::Place& place, History::Moment) {
    return audit.deleted.contains(place.first) && !is_replaced(place);
  };
  HistoryPart part{without_events(history, is_unobserved), audit};
  if (audit.first_deletions.empty()) return part;
  forget_readers_of_former_topics(part.history, audit);
  for (History::Write& write : part.history.writes) {
    if (write.is_in_deleted_topic) forget_result(write);
  }
  // A member can carry its position from one topic into the next.
  std::erase_if(part.history.commits, [&](const auto& one) { return is_replaced(one.place); });
  for (auto& [group, ends] : part.audit.drained)
    std::erase_if(ends, [&](const auto& end) { return is_replaced(end.first); });
  std::erase_if(part.history.compactions, [&](const auto& one) { return is_replaced(one.place); });
  return part;
}

HistoryPart part_before_deletions(const History& history, const Audit& audit) {
  const auto is_other = [&audit](const History::Place& place, History::Moment at) {
    return !audit.first_deletions.contains(place.first) || audit.is_deleted_at(place.first, at);
  };
  HistoryPart part{without_events(history, is_other), audit};
  for (History::Write& write : part.history.writes) {
    if (audit.is_deleted_at(write.place.first, write.ended)) forget_result(write);
  }
  part.audit.forget_final_logs();
  return part;
}

std::vector<History::Moment> moments_before_losses(const Audit& audit) {
  constexpr std::size_t kMostParts = 8;  // Each takes a pass over the whole history.
  std::set<History::Moment> moments;
  for (const auto& [place, moment] : audit.intact_until) moments.insert(moment);
  std::vector<History::Moment> first(moments.begin(), moments.end());
  first.resize(std::min(first.size(), kMostParts));
  return first;
}

HistoryPart part_before_loss(const History& history, const Audit& audit, History::Moment moment) {
  HistoryPart part{history, audit};
  History& before = part.history;
  std::erase_if(before.reads, [moment](const auto& one) { return one.seen > moment; });
  std::erase_if(before.offset_reads, [moment](const auto& one) { return one.ended > moment; });
  std::erase_if(before.acquisitions, [moment](const auto& one) { return one.confirmed > moment; });
  for (History::Write& write : before.writes) {
    if (write.ended > moment) forget_result(write);
  }
  for (History::Commit& commit : before.commits) {
    if (commit.ended > moment) commit.fate = Fate::unknown;
  }
  for (History::Transaction& one : before.transactions) {
    if (one.ending != 0 && (one.confirmed == 0 || one.confirmed > moment)) one.fate = Fate::unknown;
  }
  part.audit.forget_final_logs();
  // The ranges stay, because a deposed leader acknowledges with acks=1 before anybody knows of a loss.
  for (const auto& [place, until] : audit.intact_until) {
    if (until < moment) continue;
    for (LostRange& range : part.audit.losses[place]) range.committed_end = range.begin;
  }
  return part;
}

}  // namespace wt::clients
