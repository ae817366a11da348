#include "harness/check/history/equal_values.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

namespace wt::clients {
namespace {

using EqualSends = std::vector<const History::Write*>;

// Pulsar responds to a duplicate with -1 as the ledger and the entry, which is below the id of no receipt.
bool has_receipt_of_duplicate(const History::Write& write) {
  return write.id.first < History::Write().id.first;
}

// Returns one of the sends for each position, and all those without one. A response without a `send` may
// repeat another one.
EqualSends distinct_sends(const EqualSends& all, Findings& findings) {
  std::map<std::pair<std::int64_t, History::MessageId>, const History::Write*> positions;
  EqualSends distinct;
  for (const History::Write* const write : all) {
    if (write->offset < 0 && write->id.first < 0) {
      if (write->begun != 0 && !has_receipt_of_duplicate(*write)) distinct.push_back(write);
      continue;
    }
    const auto [known, is_new] = positions.try_emplace({write->offset, write->id}, write);
    if (is_new) distinct.push_back(write);
    if (is_new || write->begun == 0 || known->second->begun == 0) continue;
    findings.add(AnomalyKind::inconsistent, {write->place, std::max(write->ended, known->second->ended)},
                 absl::StrCat("Two sends of '", write->value, "' were acknowledged with ",
                              write->offset < 0 ? "entry " : "offset ",
                              write->offset < 0 ? write->id.first : write->offset, " of ", write->place.first,
                              "-", write->place.second, "."));
  }
  if (distinct.empty() && has_receipt_of_duplicate(*all.front())) distinct.push_back(all.front());
  return distinct;
}

// Returns the sends that a subscription must have delivered before a history file has declared it drained.
std::vector<const History::Write*> sends_owed_by(const Audit& audit, const WriteIndex& writes,
                                                 const Removals& removals, const std::string& name,
                                                 const History::Place& place) {
  std::vector<const History::Write*> owed;
  const auto emptied = audit.emptied.find({name, place.first});
  if (emptied == audit.emptied.end()) return owed;
  for (const History::Write* const write : writes.writes_in(place)) {
    if (writes.fate_of(*write) == Fate::done && write->ended < emptied->second && write->transaction == 0 &&
        !removals.may_be_missing(*write))
      owed.push_back(write);
  }
  return owed;
}

}  // namespace

std::vector<RecordId> find_undelivered_sends(const Audit& audit, const WriteIndex& writes,
                                             const Removals& removals, const std::string& name,
                                             const History::Place& place,
                                             const std::vector<const History::Delivery*>& got) {
  const std::vector<const History::Write*> owed = sends_owed_by(audit, writes, removals, name, place);
  if (owed.empty()) return {};
  std::set<History::MessageId> ids;
  std::set<RecordId> delivered;
  std::map<RecordId, std::int64_t> spare;
  for (const History::Delivery* const one : got) {
    const History::Write* const told = writes.write_of(*one);
    delivered.insert(record_of(*one));
    if (ids.insert(one->id).second && (told == nullptr || told->id != one->id)) ++spare[record_of(*one)];
  }
  std::vector<RecordId> missing;
  std::set<std::int64_t> offsets;  // A response may have been written twice.
  for (const History::Write* const write : owed) {
    const RecordId record = record_of(*write);
    if (write->offset >= 0 && !offsets.insert(write->offset).second) continue;
    if (write->id.first >= 0 && ids.contains(write->id)) continue;
    if (has_receipt_of_duplicate(*write) && delivered.contains(record)) continue;
    const bool needs_its_id = write->id.first >= 0 && writes.only_write(place, record) == nullptr;
    if (needs_its_id || --spare[record] < 0) missing.push_back(record);
  }
  return missing;
}

void check_equal_values(const History& history, const Audit& audit, const WriteIndex& writes,
                        const Removals& removals,
                        const std::map<History::Place, std::map<std::int64_t, RecordId>>& logs,
                        Findings& findings) {
  std::map<std::pair<History::Place, RecordId>, EqualSends> classes;
  for (const History::Write& write : history.writes) {
    if (write.send == 0 && write.fate == Fate::done &&
        writes.only_write(write.place, record_of(write)) == nullptr)
      classes[{write.place, record_of(write)}].push_back(&write);
  }
  if (classes.empty()) return;
  std::map<std::pair<History::Place, RecordId>, std::int64_t> stored;
  for (const auto& [place, log] : logs) {
    for (const auto& [offset, record] : log) ++stored[{place, record}];
  }
  const auto must_be_stored = [&](const History::Write* write) {
    return writes.fate_of(*write) == Fate::done && !removals.may_be_missing(*write);
  };
  for (const auto& [key, all] : classes) {
    const auto due = std::ranges::count_if(distinct_sends(all, findings), must_be_stored);
    if ((audit.all.empty() && audit.committed.empty()) || stored[key] >= due) continue;
    findings.add(
        AnomalyKind::lost, {key.first},
        absl::StrCat("'", key.second.text(), "' was acknowledged ", due, " times, and ", key.first.first, "-",
                     key.first.second, " has only ", stored[key], " of these records."));
  }
}

}  // namespace wt::clients
