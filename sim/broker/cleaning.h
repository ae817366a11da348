// What stays of a log when it is compacted: the rules of a broker's log cleaner, without input or output.
//
// First the entries that are not clean are indexed, then all entries are cleaned, from the log's start to the
// end of the range:
//   - of the records with one key the last committed one stays, and those of aborted transactions go;
//   - a tombstone stays until its delete horizon, which its batch gets when it is cleaned first;
//   - a marker stays as long as there are records of its transaction, and then until its delete horizon;
//   - the last batch of every producer stays for its sequence and epoch, if need be without records, and so
//     does the one that ends the range.
// Offsets never change.
//
// Pulsar entries all stay, because Pulsar's clients know them by other keys and need their ids. They count
// under the keys that Kafka consumers see:
//   - a tombstone stays as long as an earlier Pulsar message has its key, which would otherwise come back;
//   - a committed Pulsar message replaces the earlier values of Kafka records;
//   - a tombstone, or a value that only a Pulsar message replaces, stays until every durable subscription has
//     passed it, because to those no later record says the same.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/broker/derived_state.h"
#include "sim/kernel/lookup_map.h"

namespace wt::broker {

class Cleaning {
 public:
  struct Range {
    std::int64_t clean_end = 0;  // where indexing begins
    std::int64_t end = 0;
    std::int64_t now_ms = 0;
    std::int64_t delete_retention_ms = 0;
  };
  // `state` is that of the log now, and must outlive the cleaning.
  Cleaning(const DerivedState& state, const Range& range);

  void index(const formats::Entry& entry);
  // Whether what is left of the entry may depend on the subscriptions. Asking for them costs a call.
  bool depends_on_subscriptions(const formats::Entry& entry) const;
  // Some durable subscription has yet to pass the entries from this offset on.
  void hold_from(std::int64_t offset) { held_from_ = offset; }
  // What is left of the entry.
  std::optional<formats::Entry> clean(const formats::Entry& entry);
  // Once, behind the last entry.
  CompactedState finish();

 private:
  // Which transactions a pass has met, in the order of the log.
  class Transactions {
   public:
    explicit Transactions(const std::vector<AbortedTransaction>& aborted);
    // Whether a batch belongs to one that was aborted.
    bool is_aborted(const formats::EntryHeader& batch);
    // A marker; whether no batch of its transaction was met. `aborted` gets one that has some.
    bool ends_nothing(const formats::Entry& marker, std::vector<std::int64_t>* aborted);

   private:
    struct Open {
      bool has_batches = false;
    };
    void begin_up_to(std::int64_t offset);

    std::multimap<std::int64_t, std::int64_t> aborted_;  // producers by first offset
    std::map<std::int64_t, Open> open_aborted_;          // by producer
    std::set<std::int64_t> open_committed_;
  };
  struct LastBatch {
    std::int64_t offset = -1;  // its last one; -1: a marker was the producer's last word
    std::int16_t epoch = -1;
  };

  std::optional<formats::Entry> clean_kafka_batch(const formats::Entry& entry);
  bool is_past_horizon(const formats::Entry& entry) const;
  bool is_last_of_producer(const formats::EntryHeader& batch) const;
  bool stays(const formats::RecordView& record, std::int64_t offset, bool tombstones_stay) const;

  const Range range_;
  const TransactionIndex& transactions_;
  Transactions indexed_;
  Transactions cleaned_;
  LookupMap<std::string, std::int64_t>
      last_offsets_;  // by key; smaller than the records that it is made from
  LookupMap<std::string, std::int64_t> last_pulsar_offsets_;  // It has the indexed Pulsar messages by key.
  LookupMap<std::string, bool> pulsar_keys_;  // These are the keys of the Pulsar messages cleaned so far.
  std::int64_t held_from_ = std::numeric_limits<std::int64_t>::max();
  std::map<std::int64_t, LastBatch> producers_;
  CompactedState result_;
};

}  // namespace wt::broker
