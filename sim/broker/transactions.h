// The transactions in one partition: which are open, which were aborted, and how far readers of committed
// records may go.
//
// Built from the log: data opens a transaction, its marker ends it. One that has ended holds readers back
// until the marker itself is below the high watermark. Aborted ones are kept as long as their records can be
// read. Whose transactions they are is the business of the protocol that writes them; here owners are only
// compared.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/records/entry.h"

namespace wt::broker {

enum class TransactionKind : std::uint8_t { kafka = 0, pulsar = 1 };

struct TransactionOwner {
  TransactionKind kind = TransactionKind::kafka;
  std::uint64_t id = 0;       // Kafka: the producer id
  std::uint64_t id_high = 0;  // for ids of 128 bits
  auto operator<=>(const TransactionOwner&) const = default;
};

// Returns the transaction of an entry whose header says `transactional`. For Pulsar, `id` is the sequence
// number and `id_high` the coordinator.
TransactionOwner owner_of(const formats::EntryHeader& header);
// Whether an entry header has room for the id of this Pulsar transaction. No coordinator issues other ids.
bool fits_header(const TransactionOwner& owner);
// Makes a Pulsar entry part of a transaction whose id fits the header.
void set_pulsar_owner(const TransactionOwner& owner, formats::EntryHeader& header);
// Builds the entry that ends a Pulsar transaction in one partition.
formats::Entry make_pulsar_marker(const TransactionOwner& owner, bool commit, std::int64_t now_ms);
// Returns whether such an entry commits its transaction.
bool is_pulsar_commit(const formats::Entry& marker);

struct AbortedTransaction {
  TransactionOwner owner;
  std::int64_t first_offset = -1;  // in this partition
  std::int64_t marker_offset = -1;
  // Where the oldest transaction began that was open beside it; without one, behind the marker. What ends
  // later begins there or behind.
  std::int64_t next_unstable_offset = -1;
  friend bool operator==(const AbortedTransaction&, const AbortedTransaction&) = default;
};

class TransactionIndex {
 public:
  // A record of a transaction is in the log; the first one opens it. Offsets only grow.
  void add(const TransactionOwner& owner, std::int64_t offset);
  // Its marker is in the log. One without records leaves nothing behind.
  void end(const TransactionOwner& owner, std::int64_t marker_offset, bool committed);
  // Its open transaction, if it has one, holds nobody back any more and will not be listed as aborted.
  void forget(const TransactionOwner& owner);
  // Calls add() or end() for a Pulsar entry, if it belongs to a transaction.
  void apply_pulsar(const formats::Entry& entry);
  // What is below the offset can be read: transactions whose markers are there hold nobody back. Until it is
  // told, that is everything, as for a new leader. Not kept with the rest: it does not follow from the log.
  void show_below(std::int64_t high_watermark);
  // Nothing below the offset will be read again.
  void trim(std::int64_t log_start);

  // Of the aborted ones that ended below `end` only those with these markers, ascending, still have records
  // or a marker that is needed. Pulsar's all stay, because the log cleaner keeps their entries.
  void keep_aborted(std::int64_t end, std::span<const std::int64_t> markers);

  // Where the oldest transaction begins that readers of committed records have to wait for.
  std::optional<std::int64_t> first_unstable_offset() const;
  // The same among the transactions of one protocol.
  std::optional<std::int64_t> first_unstable_offset(TransactionKind kind) const;
  // Where the open transaction of this owner begins.
  std::optional<std::int64_t> open_since(const TransactionOwner& owner) const;
  // The first offset of each open transaction.
  const std::map<TransactionOwner, std::int64_t>& open() const noexcept { return open_; }
  // Whether the entry holds data of an aborted transaction of either kind.
  bool is_aborted(const formats::EntryHeader& header) const;
  std::size_t aborted_count() const noexcept { return aborted_.size(); }
  // The aborted ones with records or a marker in [from, to), in the order of their markers.
  std::vector<AbortedTransaction> aborted(std::int64_t from, std::int64_t to) const;

  void encode(ByteWriter& out) const;
  // Into an empty index. False when the bytes are something else.
  bool decode(ByteReader& in);

 private:
  struct Ended {
    std::int64_t first_offset = -1;
    std::int64_t marker_offset = -1;
  };

  std::map<TransactionOwner, std::int64_t> open_;       // first offsets
  std::map<std::int64_t, TransactionOwner> by_offset_;  // the same, by first offset
  std::vector<Ended> ended_;                            // with a marker that cannot be read yet, in its order
  std::map<std::int64_t, TransactionKind> hidden_;      // the same, by first offset
  std::vector<AbortedTransaction> aborted_;             // in the order of markers
  std::int64_t shown_below_ = std::numeric_limits<std::int64_t>::max();
};

}  // namespace wt::broker
