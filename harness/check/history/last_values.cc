#include "harness/check/history/last_values.h"

#include <map>
#include <string>
#include <string_view>

namespace wt::clients {
namespace {

// Returns the write that decides each key for Kafka's consumers, including tombstones that have expired. A
// key is left out if that write is unknown, was deleted, or came too late for a subscription.
std::map<std::string_view, const History::Write*> last_writes(const History& history, const Audit& audit,
                                                              const WriteIndex& writes,
                                                              const Removals& removals,
                                                              const History::Place& place, std::int64_t end) {
  const auto start = audit.log_starts.find(place);
  std::map<std::string_view, const History::Write*> last;
  for (const auto& [offset, stored] : removals.records_in(place)) {
    const History::Write* const write = stored.write;
    if (write == nullptr || write->is_opaque) last.clear();  // It may have any key.
    if (write == nullptr || write->is_opaque || !write->key) continue;
    if (!stored.audited_as_committed && writes.fate_of(*write) != Fate::done) continue;
    if (is_only_for_kafka(history, audit, *write)) continue;
    last[*write->key] = write;
    if (offset >= end || (start != audit.log_starts.end() && offset < start->second)) last.erase(*write->key);
  }
  for (const History::Write* const write : writes.writes_in(place)) {
    const bool may_have_expired_unseen = write->tombstone && write->offset < 0;
    // With interop=kop, a subscription may have got an aborted Kafka record before the cleaner removed it.
    const bool may_be_only_for_pulsar = audit.follows_kop && !history.clients[write->client].publishes &&
                                        write->transaction != 0 &&
                                        history.transactions[write->transaction - 1].fate != Fate::done;
    if (write->key && (may_have_expired_unseen || may_be_only_for_pulsar)) last.erase(*write->key);
  }
  return last;
}

// Pulsar's compaction removes a tombstone at once, and does not apply it to the other protocol's messages.
bool may_miss_deletion(const History& history, const Audit& audit, const WriteIndex& writes,
                       const History::Delivery& one, const History::Write& deletion) {
  const History::Write* const write = writes.write_of(one);
  if (write == nullptr ||
      history.clients[write->client].publishes != history.clients[deletion.client].publishes)
    return true;
  const auto until = audit.copies_change_until.find(one.place.first);
  return until != audit.copies_change_until.end() && (!one.by_owner || one.asked < until->second);
}

}  // namespace

void check_last_values(const History& history, const Audit& audit, const WriteIndex& writes,
                       const Removals& removals, const History::Subscription& subscription,
                       const History::Place& place, const std::vector<const History::Delivery*>& got,
                       Findings& findings) {
  const auto end = audit.acknowledged.find({subscription.name, place});
  if (end == audit.acknowledged.end() || !audit.compacted.contains(place.first)) return;
  std::map<std::string_view, const History::Delivery*> table;
  for (const History::Delivery* const one : got) {
    if (!one->own_key) continue;
    const History::Delivery*& last = table[*one->own_key];
    if (last == nullptr || last->id <= one->id) last = one;
  }
  for (const auto& [key, write] : last_writes(history, audit, writes, removals, place, end->second)) {
    const History::Delivery* const last = table[key];
    if (last == nullptr ? write->value.empty()
                        : (last->value == write->value || record_of(*last) == record_of(*write)))
      continue;
    if (subscription.compacted && write->value.empty() &&
        may_miss_deletion(history, audit, writes, *last, *write))
      continue;
    findings.add(AnomalyKind::stale, {place, kEndOfRun, subscription.name},
                 "The subscription '" + subscription.name + "' ends with " +
                     (last == nullptr ? "no value" : "'" + last->value + "'") + " for the key '" +
                     std::string(key) + "' of " + place.first + "-" + std::to_string(place.second) +
                     ", and Kafka's consumers with " +
                     (write->tombstone ? "none." : "'" + write->value + "'."));
  }
}

}  // namespace wt::clients
