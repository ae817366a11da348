// What a partition leader remembers of idempotent producers: epochs and the last five batches.
//
// Rebuilt when a partition is opened, so that a retry after a failover still finds its first copy. Rules and
// their order: rows D1–D16 of Kafka's behaviour (tests/conformance).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/records/entry.h"
#include "sim/kernel/time.h"

namespace wt::broker {

// Batches kept of each producer: a producer may have that many requests in flight.
inline constexpr std::size_t kKeptBatches = 5;

struct ProducerBatch {
  std::int32_t first_sequence = -1;
  std::int32_t last_sequence = -1;
  std::int64_t base_offset = -1;
  std::int64_t last_offset = -1;
  std::int64_t timestamp_ms = -1;  // the batch's largest
};

struct ProducerEntry {
  std::int16_t epoch = -1;
  std::vector<ProducerBatch> batches;  // oldest first
  std::int64_t last_seen_ms = -1;      // timestamp of the newest batch, for expiry
  std::optional<std::int64_t> open_transaction_first_offset;
  std::int32_t coordinator_epoch = -1;
  // The offset of its latest batch or marker. Only the replicated log needs it, so no checkpoint has it.
  std::int64_t last_offset = -1;
};

// Why a batch is refused; the check that failed, for the trace.
enum class SequenceFault : std::uint8_t {
  none,
  stale_epoch,            // INVALID_PRODUCER_EPOCH
  gap,                    // OUT_OF_ORDER_SEQUENCE_NUMBER: not the next sequence
  new_epoch_not_at_zero,  // OUT_OF_ORDER_SEQUENCE_NUMBER: a higher epoch starts at sequence 0
  open_transaction,       // INVALID_TXN_STATE: a plain batch inside the producer's transaction
  stale_coordinator,      // TRANSACTION_COORDINATOR_FENCED: a marker of a former coordinator
};

// How a coordinator ends a producer's transaction.
struct TransactionEnd {
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
  std::int32_t coordinator_epoch = -1;
  bool commits = true;
  // Since version 2 of transactions a marker has a higher epoch than the transaction that it ends.
  bool raises_epoch = false;
};

struct SequenceVerdict {
  SequenceFault fault = SequenceFault::none;
  std::optional<ProducerBatch> duplicate;  // set: answer with this batch, append nothing
};

class ProducerStates {
 public:
  // Judges a client's batch against what is in the log. Batches without a producer id always pass.
  SequenceVerdict check(const formats::EntryHeader& batch) const;
  // Judges what a coordinator writes for a producer. It counts no sequences: every batch begins at 0.
  SequenceFault check_epoch(const formats::EntryHeader& batch) const;
  SequenceFault check_end(const TransactionEnd& end) const;
  // Learns what others know of a producer, unless it is known here.
  void borrow(const ProducerStates& others, std::int64_t producer_id);
  // Takes in an appended or replayed batch; the coordinator's epoch is told by a marker.
  void apply(const formats::EntryHeader& batch, std::int32_t coordinator_epoch = -1);
  // Drops producers that wrote nothing for `expiration_ms`, unless a transaction is open.
  std::size_t expire(std::int64_t now_ms, std::int64_t expiration_ms);
  // Drops and returns the producers that have written nothing from that offset on.
  ProducerStates take_before(std::int64_t offset);

  // First offset of the oldest open transaction.
  std::optional<std::int64_t> first_unstable_offset() const;
  const ProducerEntry* find(std::int64_t producer_id) const;
  // Calls `visit(producer_id, const ProducerEntry&)` in order of the ids.
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const auto& [producer_id, entry] : producers_) visit(producer_id, entry);
  }
  std::size_t size() const noexcept { return producers_.size(); }

  void encode(ByteWriter& out) const;
  // Into empty states. False when the bytes are something else.
  bool decode(ByteReader& in);

 private:
  std::map<std::int64_t, ProducerEntry> producers_;
  std::set<std::int64_t> open_transactions_;  // their first offsets
};

// The sequence after `sequence`: 0 follows 2^31 - 1. `count` steps at once.
std::int32_t add_sequence(std::int32_t sequence, std::int32_t count);

}  // namespace wt::broker
