#include "sim/traffic/writes.h"

#include <algorithm>

#include "sim/broker/events.h"
#include "sim/traffic/events.h"

namespace wt::traffic {

Placement Placement::of(const broker::Partition& leader, const formats::EntryHeader& entry) {
  return {leader.identity().topic_id, leader.identity().index, entry.leader_epoch, entry.base_offset};
}

bool Placement::belongs_to(const broker::Partition& log) const {
  return offset >= 0 && partition == log.identity().index && topic_id == log.identity().topic_id;
}

bool Placement::is_displaced_by(const broker::Partition& leader, const formats::EntryHeader& later) const {
  return later.base_offset <= offset && later.leader_epoch >= leader_epoch && belongs_to(leader);
}

bool Placement::is_among(const broker::Partition& leader, std::int64_t first, std::size_t entries) const {
  return (entries == 1 ? offset == first : offset >= first && offset < leader.log_end_offset()) &&
         leader_epoch == leader.leader_epoch() && belongs_to(leader);
}

bool Placement::is_in(const broker::Partition& log) const {
  return belongs_to(log) &&
         (offset < log.log_start_offset() || log.epochs().epoch_at(offset) == leader_epoch);
}

Writes::Log& Writes::log_of(const broker::Partition& leader) {
  return logs_[{leader.identity().topic_id, leader.identity().index}];
}

void Writes::on_append(const events::Append& append) {
  constexpr std::size_t kMostOpen = 10'000;
  const formats::EntryHeader& entry = append.entry.header;
  Log& log = log_of(append.leader);
  std::erase_if(log.open, [&](const Open& one) { return one.place.is_displaced_by(append.leader, entry); });
  if (log.open.size() >= kMostOpen)
    std::erase_if(log.open, [](const Open& one) { return one.is_superseded; });
  if (log.open.size() < kMostOpen)
    log.open.push_back({Placement::of(append.leader, entry), append.entry, append.sender.connection,
                        append.sender.correlation_id, entry.leader_epoch < log.leader_epoch});
}

void Writes::confirm(const broker::Partition& leader, Log& log, const auto& is_stored) {
  std::erase_if(log.open, [&](const Open& one) {
    if (!is_stored(one)) return false;
    observe(leader.kernel(), events::Stored{leader, one.entry, one.connection, one.correlation_id});
    return true;
  });
}

void Writes::on_append_stored(const events::AppendStored& stored) {
  confirm(stored.leader, log_of(stored.leader),
          [&](const Open& one) { return one.place.is_among(stored.leader, stored.offset, stored.entries); });
}

// The leader that has appended an entry may die or lose its log before it learns the outcome. A trimmed
// offset has no epoch any more, so it must not vouch for the refused append of a deposed leader.
void Writes::on_log_change(const events::LogChange& change) {
  const broker::Partition& leader = change.leader;
  Log& log = log_of(leader);
  confirm(leader, log, [&leader](const Open& one) {
    return one.place.offset < leader.high_watermark() && one.place.is_in(leader) &&
           (!one.is_superseded || one.place.offset >= leader.log_start_offset());
  });
  log.leader_epoch = std::max(log.leader_epoch, leader.leader_epoch());
  for (Open& one : log.open) one.is_superseded = one.place.leader_epoch < log.leader_epoch;
}

}  // namespace wt::traffic
