// What log cleaning leaves of one stored batch.
//
// Offsets never change: the batch keeps its first and its last one, and with them its sequence numbers,
// whichever records go. Where tombstones stay, or a marker whose transaction has no records any more, the
// batch gets a delete horizon the first time: from then on they may go.
#pragma once

#include <cstdint>
#include <optional>

#include "absl/functional/function_ref.h"
#include "sim/formats/records/entry.h"
#include "sim/formats/records/record.h"

namespace wt::formats {

struct BatchCleaning {
  // Whether a record stays; records come in their order, with offsets relative to the batch.
  absl::FunctionRef<bool(const RecordView&)> keeps;
  bool keeps_empty = false;     // the batch stays without records
  bool sets_horizon = false;    // also without a tombstone
  std::int64_t horizon_ms = 0;  // for a batch that has none
};

// Nothing when the whole batch goes. An entry of which nothing goes is returned as it is, and so is one that
// is no Kafka batch.
std::optional<Entry> clean_batch(const Entry& entry, const BatchCleaning& cleaning);

// From when on tombstones of the batch may go; nothing while it has none, or was never cleaned.
std::optional<std::int64_t> delete_horizon_of(const Entry& entry);

}  // namespace wt::formats
