#include "harness/check/history/history_losses.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "harness/check/history/history_writes.h"
#include "sim/controller/names.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/share/state.h"
#include "sim/kafka/transactions/settings.h"

namespace wt::clients {
namespace {

using Place = History::Place;

bool loses_committed(const std::vector<LostRange>& ranges) {
  return std::ranges::any_of(ranges,
                             [](const LostRange& range) { return range.committed_end > range.begin; });
}

// Whether the partition of the internal `topic` that holds a group or a transactional id has lost committed
// records.
bool has_lost_state(const Audit& audit, std::string_view topic, const std::string& key) {
  const auto count = audit.coordinator_partitions.find(std::string(topic));
  if (key.empty() || count == audit.coordinator_partitions.end()) return false;
  const auto ranges = audit.losses.find({count->first, kafka::group_partition(key, count->second)});
  return ranges != audit.losses.end() && loses_committed(ranges->second);
}

// A consumer may wait at a hanging transaction or for records that are gone, and so may its producer.
void note_stalled_readers(const History& history, LossEffects& effects) {
  std::set<std::string> topics;
  for (const Place& place : effects.truncated) topics.insert(place.first);
  for (const Place& place : effects.undecided) topics.insert(place.first);
  for (const History::Client& client : history.clients) {
    const auto is_touched = [&](const std::string& topic) { return topics.contains(topic); };
    if (std::ranges::any_of(client.topics, is_touched)) effects.stalled_clients.insert(client.name);
  }
  for (const History::Read& read : history.reads) {
    if (!effects.is_intact(read.place)) effects.stalled_clients.insert(history.clients[read.client].name);
  }
}

// The reader of committed records may have stopped at a hanging transaction, so it takes over what the reader
// of all records has seen outside of transactions.
void forget_transactions(History& history, const Audit& audit, const LossEffects& effects) {
  std::set<std::pair<Place, RecordId>> records;
  for (History::Write& write : history.writes) {
    if (write.transaction != 0 && effects.may_hang(write.place))
      records.emplace(write.place, record_of(write));
  }
  // Where records are known by their values, a write outside transactions goes with its twin inside one.
  for (History::Write& write : history.writes) {
    if (!records.contains({write.place, record_of(write)})) continue;
    write.transaction = 0;
    write.fate = Fate::unknown;
    write.offset = -1;
  }
  const WriteIndex index(history, audit);
  std::erase_if(history.reads, [&](const History::Read& read) {
    return effects.may_hang(read.place) && (history.clients[read.client].name == audit.committed ||
                                            records.contains({read.place, record_of(read)}));
  });
  if (index.reader_of_committed() < 0) return;
  for (std::size_t i = 0, count = history.reads.size(); i < count; ++i) {
    if (!effects.may_hang(history.reads[i].place) || history.reads[i].client != index.reader_of_all())
      continue;
    History::Read copy = history.reads[i];
    copy.client = static_cast<std::uint32_t>(index.reader_of_committed());
    history.reads.push_back(std::move(copy));
  }
}

void forget_groups(History& history, Audit& audit, const LossEffects& effects) {
  std::erase_if(history.commits, [&](const History::Commit& commit) {
    return effects.truncated.contains(commit.place) ||
           effects.groups.contains(history.clients[commit.client].group);
  });
  for (const std::string& group : effects.groups) audit.drained.erase(group);
  for (auto& [group, ends] : audit.drained)
    std::erase_if(ends, [&effects](const auto& end) { return !effects.is_intact(end.first); });
}

std::string partition_list(const std::set<Place>& places) {
  std::set<std::string> names;
  for (const Place& place : places) names.insert(place.first + "-" + std::to_string(place.second));
  return name_list(names);
}

}  // namespace

bool may_be_lost(const Audit& audit, const Place& place, std::int64_t offset, bool was_committed) {
  const auto ranges = audit.losses.find(place);
  return ranges != audit.losses.end() && std::ranges::any_of(ranges->second, [&](const LostRange& range) {
           return offset >= range.begin && offset < (was_committed ? range.committed_end : range.end);
         });
}

LossEffects effects_of_losses(const History& history, const Audit& audit) {
  LossEffects effects;
  bool any = false;
  bool lost_share_state = false;
  bool lost_any_transaction = false;
  for (const auto& [place, ranges] : audit.losses) {
    if (!loses_committed(ranges)) continue;
    any = true;
    if (place.first == kafka::kShareStateTopic) lost_share_state = true;
    if (!controller::is_internal_topic(place.first)) effects.truncated.insert(place);
    if (place.first == kafka::kTransactionsTopic) lost_any_transaction = true;
  }
  if (!any) return effects;
  for (std::uint32_t i = 0; i < history.clients.size(); ++i) {
    const History::Client& client = history.clients[i];
    const bool lost_group = has_lost_state(audit, kafka::kOffsetsTopic, client.group);
    // An append does not name its transactional id.
    const bool lost_transactions =
        client.origin != History::Origin::simulated
            ? lost_any_transaction
            : has_lost_state(audit, kafka::kTransactionsTopic, client.transactional_id);
    if (lost_group) effects.groups.insert(client.group);
    if (lost_transactions) effects.forgotten_producers.insert(i);
    if (lost_group || lost_transactions) effects.stalled_clients.insert(client.name);
    if (client.share &&
        (lost_share_state || has_lost_state(audit, kafka::kOffsetsTopic, client.share->group)))
      effects.share_groups.insert(client.share->group);
  }
  for (const auto& [group, starts] : audit.moved_share_groups) {
    if (lost_share_state || has_lost_state(audit, kafka::kOffsetsTopic, group))
      effects.share_groups.insert(group);
  }
  for (const History::Write& write : history.writes) {
    if (write.transaction == 0) continue;
    if (effects.truncated.contains(write.place) || effects.forgotten_producers.contains(write.client))
      effects.undecided.insert(write.place);
  }
  for (const History::OffsetWrite& write : history.offset_writes) {
    if (has_lost_state(audit, kafka::kOffsetsTopic, write.group) ||
        (write.transaction != 0 && effects.forgotten_producers.contains(write.commit.client)))
      effects.groups.insert(write.group);
  }
  for (const History::Client& client : history.clients) {
    if (effects.groups.contains(client.group)) effects.stalled_clients.insert(client.name);
  }
  note_stalled_readers(history, effects);
  return effects;
}

std::string name_list(const std::set<std::string>& names) {
  constexpr std::size_t kMost = 8;
  std::string out;
  std::size_t listed = 0;
  for (const std::string& name : names) {
    if (listed == kMost) return out + " and " + std::to_string(names.size() - kMost) + " more";
    out += (listed++ == 0 ? "'" : ", '") + name + "'";
  }
  return out;
}

std::vector<Omission> describe_effects(const LossEffects& effects) {
  std::vector<Omission> out;
  if (!effects.truncated.empty()) {
    out.emplace_back(Gap::lost_records, "The order of reads and the offsets of groups are not judged in " +
                                            partition_list(effects.truncated) +
                                            ", which lost committed records.");
  }
  if (!effects.undecided.empty()) {
    out.emplace_back(Gap::undecided_transactions,
                     "Transactional records and the progress of groups are not judged in " +
                         partition_list(effects.undecided) +
                         ", because a marker or a coordinator's decision may have been lost.");
  }
  if (!effects.groups.empty()) {
    out.emplace_back(Gap::lost_group_state, "The offsets and the progress of groups are not judged for " +
                                                name_list(effects.groups) +
                                                ", because their coordinator's log lost committed records.");
  }
  if (!effects.share_groups.empty()) {
    out.emplace_back(Gap::lost_share_state, "The deliveries of share groups are not judged for " +
                                                name_list(effects.share_groups) +
                                                ", because a coordinator's log lost committed records.");
  }
  return out;
}

void excuse_losses(History& history, Audit& audit) {
  const LossEffects effects = effects_of_losses(history, audit);
  std::map<std::pair<Place, std::int64_t>, std::pair<std::uint32_t, std::string>> kept;
  // The readers of an earlier judge have had the same names.
  const std::int64_t final_reader = WriteIndex(history, audit).reader_of_all();
  for (const History::Read& read : history.reads) {
    if (read.client == final_reader) kept[{read.place, read.offset}] = {read.send, read.value};
  }
  // The record that has taken a lost offset may have the same value, as tombstones do.
  std::map<std::pair<Place, RecordId>, int> sends;
  for (const History::Write& write : history.writes) ++sends[{write.place, record_of(write)}];
  const auto is_lost = [&](const auto& record, bool was_committed) {
    const auto there = kept.find({record.place, record.offset});
    bool is_gone =
        there == kept.end() || RecordId{there->second.first, there->second.second} != record_of(record);
    if constexpr (requires { record.fate; })
      is_gone = is_gone || sends[{record.place, record_of(record)}] > 1;
    return is_gone && may_be_lost(audit, record.place, record.offset, was_committed);
  };
  for (History::Write& write : history.writes) {
    if (write.fate != Fate::done || !is_lost(write, !history.clients[write.client].leader_acks)) continue;
    write.fate = Fate::unknown;
    write.offset = -1;
  }
  std::erase_if(history.reads, [&is_lost](const History::Read& read) { return is_lost(read, true); });
  forget_transactions(history, audit, effects);
  forget_groups(history, audit, effects);
  audit.incomplete = effects.truncated;
  for (const History::Write& write : history.writes) {
    if (effects.may_hang(write.place)) audit.incomplete.insert(write.place);
  }
  forget_order_of_reads(
      history, [&effects](const History::Read& read) { return effects.truncated.contains(read.place); });
}

}  // namespace wt::clients
