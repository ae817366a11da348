#include "harness/check/history/history_writes.h"

namespace wt::clients {

WriteIndex::WriteIndex(const History& history, const Audit& audit) : history_(history), audit_(audit) {
  for (const History::Write& write : history.writes) {
    Partition& partition = partitions_[write.place];
    partition.writes.push_back(&write);
    if (write.offset >= 0) partition.by_offset[write.offset] = &write;
    if (write.id.first >= 0) partition.by_id[write.id] = &write;
    Sends& sends = partition.by_record[record_of(write)];
    if (sends.count++ == 0) sends.first = &write;
    sends.all_kept_once = sends.all_kept_once && is_kept_once(write);
    sends.any_kept_once = sends.any_kept_once || is_kept_once(write);
    if (write.offset >= 0 && is_kept_once(write)) continue;
    ++sends.movable_count;
    sends.last_movable = &write;
  }
  // A name may have been used before, so its last client counts.
  for (std::uint32_t i = 0; i < history.clients.size(); ++i) {
    const std::string& name = history.clients[i].name;
    if (!name.empty() && name == audit.all) reader_of_all_ = i;
    if (!name.empty() && name == audit.committed) reader_of_committed_ = i;
  }
}

std::span<const History::Write* const> WriteIndex::writes_in(const History::Place& place) const {
  const auto partition = partitions_.find(place);
  if (partition == partitions_.end()) return {};
  return partition->second.writes;
}

const WriteIndex::Sends* WriteIndex::sends_of(const History::Place& place, RecordId record) const {
  const auto partition = partitions_.find(place);
  if (partition == partitions_.end()) return nullptr;
  const auto sends = partition->second.by_record.find(record);
  return sends == partition->second.by_record.end() ? nullptr : &sends->second;
}

const History::Write* WriteIndex::only_write(const History::Place& place, RecordId record) const {
  const Sends* const sends = sends_of(place, record);
  return sends != nullptr && sends->count == 1 ? sends->first : nullptr;
}

const History::Write* WriteIndex::write_at(const History::Place& place, std::int64_t offset,
                                           RecordId record) const {
  const Sends* const sends = sends_of(place, record);
  if (sends == nullptr) return nullptr;
  if (sends->count == 1) return sends->first;
  const std::map<std::int64_t, const History::Write*>& by_offset = partitions_.at(place).by_offset;
  const auto told = by_offset.find(offset);
  if (told != by_offset.end() && record_of(*told->second) == record) return told->second;
  return sends->movable_count == 1 ? sends->last_movable : nullptr;
}

const History::Write* WriteIndex::write_of(const History::Delivery& delivery) const {
  const Sends* const sends = sends_of(delivery.place, record_of(delivery));
  if (sends == nullptr) return nullptr;
  if (sends->count == 1) return sends->first;
  const auto& by_id = partitions_.at(delivery.place).by_id;
  const auto told = by_id.find(delivery.id);
  return told != by_id.end() && told->second->value == delivery.value ? told->second : nullptr;
}

bool WriteIndex::is_kept_once(const History::Write& write) const {
  const History::Client& client = history_.clients[write.client];
  // Each append of anybody else counts as a send of its own.
  if (client.origin != History::Origin::simulated) return true;
  if (write.may_be_copied) return false;
  return client.publishes ? audit_.deduplicated.contains(write.place.first) : client.once;
}

Fate WriteIndex::fate_of(const History::Write& write) const {
  if (write.transaction == 0 || write.fate == Fate::refused) return write.fate;
  const Fate whole = history_.transactions[write.transaction - 1].fate;
  return whole == Fate::done ? write.fate : whole;
}

}  // namespace wt::clients
