// Finds the write from which a record stems, and the clients that the audit names.
#pragma once

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <vector>

#include "harness/check/history/history_check.h"

namespace wt::clients {

// A record is known by its send. Only where that is unknown, as in a history file, does its value count.
struct RecordId {
  std::uint32_t send = 0;
  std::string_view value;

  std::string text() const { return std::string(value); }
  friend std::strong_ordering operator<=>(const RecordId& one, const RecordId& other) {
    return one.send != 0 || other.send != 0 ? one.send <=> other.send : one.value <=> other.value;
  }
  friend bool operator==(const RecordId& one, const RecordId& other) { return std::is_eq(one <=> other); }
};

// Takes a write, a read or a delivery, which must outlive the result.
template <class Event>
RecordId record_of(const Event& event) {
  return {event.send, event.value};
}

// Whether it is a simulated client or the command write_records, whose results the test itself gets.
inline bool is_tests_own(const History::Client& client) {
  return client.origin == History::Origin::simulated || client.origin == History::Origin::command;
}

// Whether the reader waits for the write's transaction, and skips the record if that is aborted.
inline bool respects(const History& history, const Audit& audit, std::uint32_t reader,
                     const History::Write& write) {
  const History::Client& client = history.clients[reader];
  const bool is_foreign = client.subscription.has_value() != history.clients[write.client].publishes;
  return client.read_committed && !(audit.follows_kop && is_foreign);
}

// Whether it is in a Pulsar transaction that has not committed, and which Kafka's readers ignore.
inline bool is_only_for_kafka(const History& history, const Audit& audit, const History::Write& write) {
  if (!audit.follows_kop || write.transaction == 0 || !history.clients[write.client].publishes) return false;
  // A history file has no sends, and no markers.
  return write.send == 0 ? history.transactions[write.transaction - 1].fate != Fate::done
                         : !audit.committed_by_pulsar.contains(write.send);
}

// Makes it unknown whether and where the record was stored.
inline void forget_result(History::Write& write) {
  write.fate = Fate::unknown;
  write.offset = -1;
  write.id = {-1, 0};
}

// Gives each of these reads a session of its own, so that it is compared with no other read of its client.
template <class Predicate>
void forget_order_of_reads(History& history, const Predicate& is_meant) {
  std::uint64_t session = 0;
  for (const History::Read& read : history.reads) session = std::max(session, read.session);
  for (History::Read& read : history.reads) {
    if (!is_meant(read)) continue;
    read.session = ++session;
    read.fetch_offset = -1;
  }
}

// The history and the audit must outlive it.
class WriteIndex {
 public:
  // All writes to one partition that cannot be told apart.
  struct Sends {
    std::size_t count = 0;
    const History::Write* first = nullptr;
    bool all_kept_once = true;
    bool any_kept_once = false;
    // These writes may lie at an offset that no response has named.
    std::size_t movable_count = 0;
    const History::Write* last_movable = nullptr;
  };

  WriteIndex(const History& history, const Audit& audit);

  std::span<const History::Write* const> writes_in(const History::Place& place) const;
  // Returns null if nobody has sent the record.
  const Sends* sends_of(const History::Place& place, RecordId record) const;
  // Returns null unless exactly one write can be meant.
  const History::Write* only_write(const History::Place& place, RecordId record) const;
  // The offset also tells writes with the same value apart, such as tombstones. Returns null if it does not.
  const History::Write* write_at(const History::Place& place, std::int64_t offset, RecordId record) const;

  const History::Write* write_of(const History::Delivery& delivery) const;

  // Whether a retry cannot have stored a second copy.
  bool is_kept_once(const History::Write& write) const;
  // Combines the fate of the write with that of its transaction.
  Fate fate_of(const History::Write& write) const;

  // These return the number of the client, or -1 if nobody has read the whole log in this way.
  std::int64_t reader_of_all() const { return reader_of_all_; }
  std::int64_t reader_of_committed() const { return reader_of_committed_; }

 private:
  struct Partition {
    std::vector<const History::Write*> writes;
    std::map<RecordId, Sends> by_record;
    std::map<History::MessageId, const History::Write*> by_id;
    std::map<std::int64_t, const History::Write*> by_offset;
  };

  const History& history_;
  const Audit& audit_;
  std::map<History::Place, Partition> partitions_;
  std::int64_t reader_of_all_ = -1;
  std::int64_t reader_of_committed_ = -1;
};

}  // namespace wt::clients
