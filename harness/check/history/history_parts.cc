#include "harness/check/history/history_parts.h"

#include <algorithm>
#include <set>
#include <span>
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
  const WriteIndex index(history, audit);
  const auto is_doubtful = [&](const auto& seen) {
    return seen.client != index.reader_of_all() && seen.client != index.reader_of_committed() &&
           !audit.knows_only_successor(seen.client, seen.place.first) &&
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

// Takes out what may stem from the topics that had the same names before.
void forget_former_topics(HistoryPart& part) {
  History& history = part.history;
  Audit& audit = part.audit;
  forget_readers_of_former_topics(history, audit);
  for (History::Write& write : history.writes) {
    if (write.is_in_deleted_topic) forget_result(write);
  }
  const auto is_carried = [&](const std::string& group, const History::Place& place) {
    return audit.deletions.contains(place.first) &&
           !group_knows_one_topic(history, audit, group, place.first);
  };
  std::erase_if(history.commits,
                [&](const auto& one) { return is_carried(history.clients[one.client].group, one.place); });
  for (auto& group : audit.drained)
    std::erase_if(group.second, [&](const auto& end) { return is_carried(group.first, end.first); });
  std::erase_if(audit.acknowledged, [&](const auto& end) {
    return !subscription_knows_one_topic(history, audit, end.first.first, end.first.second.first);
  });
  std::erase_if(history.compactions,
                [&](const auto& one) { return audit.deletions.contains(one.place.first); });
}

template <class Predicate>
bool members_know_one_topic(const History& history, const Audit& audit, const std::string& topic,
                            const Predicate& is_member) {
  if (!audit.deleted.contains(topic)) return true;
  const auto successor = audit.successors.find(topic);
  return successor != audit.successors.end() &&
         std::ranges::none_of(std::span(history.clients).first(successor->second.first_client), is_member);
}

}  // namespace

HistoryPart part_in_final_topics(const History& history, const Audit& audit) {
  const auto is_unobserved = [&audit](const History::Place& place, History::Moment) {
    return audit.deleted.contains(place.first) && !audit.deletions.contains(place.first);
  };
  HistoryPart part{without_events(history, is_unobserved), audit};
  if (!audit.deletions.empty()) forget_former_topics(part);
  return part;
}

std::size_t most_deletions(const Audit& audit) {
  std::size_t most = 0;
  for (const auto& [topic, moments] : audit.deletions) most = std::max(most, moments.size());
  return most;
}

HistoryPart part_before_deletion(const History& history, const Audit& audit, std::size_t number) {
  const auto is_other = [&](const History::Place& place, History::Moment at) {
    const auto moments = audit.deletions.find(place.first);
    return moments == audit.deletions.end() || moments->second.size() <= number ||
           moments->second[number] < at;
  };
  HistoryPart part{without_events(history, is_other), audit};
  for (History::Write& write : part.history.writes) {
    if (is_other(write.place, write.ended)) forget_result(write);
    const auto taken = audit.deleted_sends.find(write.send);
    write.is_in_deleted_topic =
        taken != audit.deleted_sends.end() && taken->second < audit.deletions.at(write.place.first)[number];
  }
  part.audit.forget_final_logs();
  if (number > 0) forget_former_topics(part);
  return part;
}

bool group_knows_one_topic(const History& history, const Audit& audit, const std::string& group,
                           const std::string& topic) {
  if (!audit.deleted.contains(topic)) return true;
  // A producer can commit for a group that has no member yet.
  const auto is_earlier = [&](const History::OffsetWrite& write) {
    return write.group == group && write.commit.place.first == topic &&
           write.commit.begun <= audit.successors.at(topic).since;
  };
  return members_know_one_topic(history, audit, topic,
                                [&group](const History::Client& one) { return one.group == group; }) &&
         std::ranges::none_of(history.offset_writes, is_earlier);
}

bool share_group_knows_one_topic(const History& history, const Audit& audit, const std::string& group,
                                 const std::string& topic) {
  return members_know_one_topic(history, audit, topic, [&group](const History::Client& one) {
    return one.share && one.share->group == group;
  });
}

bool subscription_knows_one_topic(const History& history, const Audit& audit, const std::string& name,
                                  const std::string& topic) {
  return members_know_one_topic(history, audit, topic, [&](const History::Client& one) {
    return one.subscription && one.subscription->name == name && one.subscription->topic == topic;
  });
}

std::set<std::string> readers_across_deletions(const History& history, const Audit& audit,
                                               const std::set<std::string>& topics) {
  std::set<std::string> names;
  for (const std::string& topic : topics) {
    for (const History::Client& one : history.clients) {
      if (one.subscription && one.subscription->topic == topic &&
          !subscription_knows_one_topic(history, audit, one.subscription->name, topic))
        names.insert(one.subscription->name);
      if (std::ranges::count(one.topics, topic) == 0) continue;
      if (one.share && !share_group_knows_one_topic(history, audit, one.share->group, topic))
        names.insert(one.share->group);
      if (!one.group.empty() && !group_knows_one_topic(history, audit, one.group, topic))
        names.insert(one.group);
    }
  }
  return names;
}

std::vector<History::Moment> moments_before_losses(const Audit& audit) {
  std::set<History::Moment> moments;
  for (const auto& [place, moment] : audit.intact_until) moments.insert(moment);
  return {moments.begin(), moments.end()};
}

HistoryPart part_before_loss(const History& history, const Audit& audit, History::Moment moment) {
  HistoryPart part{history, audit};
  History& before = part.history;
  std::erase_if(before.reads, [moment](const auto& one) { return one.seen > moment; });
  std::erase_if(before.offset_reads, [moment](const auto& one) { return one.ended > moment; });
  std::erase_if(before.exchanges, [moment](const auto& one) { return one.ended > moment; });
  std::erase_if(before.acquisitions,
                [moment](const auto& one) { return std::max(one.asked, one.confirmed) > moment; });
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
