// The acknowledgements that open transactions have made in one subscription.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"
#include "sim/pulsar/cursors/ack_state.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::pulsar {

struct PendingAck {
  TxnId transaction;
  std::int64_t ordinal = 0;
  bool cumulative = false;
  AckSet left;                  // The messages of a batch that it leaves out. Empty means the whole entry.
  std::int32_t batch_size = 0;  // It is 0 if the client has not said it.
};

class PendingAcks {
 public:
  bool empty() const noexcept { return individual_.empty() && !cumulative_; }
  // Whether the record of the subscription can take that many more words. Each ack costs words_of() of them.
  bool has_room(std::size_t words) const noexcept;
  static std::size_t words_of(const PendingAck& ack) noexcept { return ack.left.size() + 4; }

  // Whether it covers a message that is acknowledged or pending already.
  bool conflicts(const PendingAck& ack, const AckState& acks) const;
  void add(PendingAck ack);
  // Removes and returns the acknowledgements of a transaction.
  std::vector<PendingAck> take(const TxnId& id);

  // Returns the individual acknowledgements of an entry, or null.
  const std::vector<PendingAck>* of_entry(std::int64_t ordinal) const;
  const std::optional<PendingAck>& cumulative() const noexcept { return cumulative_; }
  std::set<TxnId> transactions() const;

  void encode(ByteWriter& out) const;
  // Reads into an empty object. The reader fails if the bytes end early.
  void decode(ByteReader& in);

 private:
  std::map<std::int64_t, std::vector<PendingAck>> individual_;  // The keys are ordinals.
  std::map<TxnId, std::set<std::int64_t>> ordinals_;            // It indexes `individual_`.
  std::size_t words_ = 0;                                       // It measures `individual_`.
  std::optional<PendingAck> cumulative_;
};

}  // namespace wt::pulsar
