// What a Kafka broker knows of a partition's producers after a restart. It loads them from a snapshot file,
// which has only the last batch of each, and it discards the snapshots at or before the log start.
//
// The replicated log follows these rules. The shared log uses them to warn a client that is spared.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "sim/broker/producer_state.h"
#include "sim/formats/uuid.h"

namespace wt::broker {

class DerivedState;

enum class Shutdown : std::uint8_t { clean, crash };

// An empty one stands for a broker that has not restarted.
struct ProducerSnapshot {
  std::int64_t begin = 0;  // A producer that has written nothing from this offset on is unknown.
  std::int64_t end = 0;    // The end of the log at the restart.

  static ProducerSnapshot of(const DerivedState& state, std::int64_t log_start, Shutdown shutdown);
  // Whether the broker no longer recognises a retry of that batch, which is one of the producer's.
  bool lacks(const ProducerEntry& producer, const ProducerBatch& batch) const;
};

using ProducerSnapshots = std::map<std::pair<Uuid, std::int32_t>, ProducerSnapshot>;

}  // namespace wt::broker
