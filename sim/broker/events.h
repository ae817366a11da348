// The events of partitions and their logs. See sim/kernel/observer.h.
#pragma once

#include <cstddef>
#include <cstdint>

#include "sim/kernel/events.h"

namespace wt::formats {
struct Entry;
}
namespace wt::broker {
class Partition;
class ProducerStates;
struct AdmissionOptions;
namespace replicated {
struct Loss;
}
}  // namespace wt::broker

namespace wt::events {

// A leader hands an entry with its position to its log, which may or may not commit it.
struct Append {
  const broker::Partition& leader;
  const formats::Entry& entry;
  const broker::AdmissionOptions& sender;
};

// The leader tells a writer that so many entries from this offset on are stored.
struct AppendStored {
  const broker::Partition& leader;
  std::int64_t offset = 0;
  std::size_t entries = 0;
};

// The shared storage has refused an append, because a later leader has taken the log over.
struct AppendFenced {
  const broker::Partition& leader;
  std::int32_t leader_epoch = 0;
};

// A leader recognises a retry of the batch at that offset, and does not store it again.
struct DuplicateBatch {
  const broker::Partition& leader;
  std::int64_t offset = 0;
};

// A leader refuses a batch for its sequence number.
struct OutOfOrderBatch {
  const broker::Partition& leader;
  const formats::Entry& batch;
  const broker::AdmissionOptions& sender;
};

// Retention is about to move the start of the log.
struct Retention {
  const broker::Partition& leader;
  std::int64_t log_start = 0;
};

// The start of a leader's log has moved, or a leader has opened a log that does not start at 0.
struct Trim {
  const broker::Partition& leader;
};

// A leader has opened, extended, trimmed or sealed its log. It may have lost the leadership meanwhile.
struct LogChange {
  const broker::Partition& leader;
};

// A follower has cut its log back to where it agrees with its leader's.
struct Truncation {
  const broker::Partition& replica;
  std::int64_t log_end = 0;
};

// A restarted broker has loaded a replicated log, without what it knew of these producers' deleted records.
struct ReplicaRestart {
  const broker::Partition& replica;
  const broker::ProducerStates& forgotten;
};

// A replicated log has lost records.
struct LogLoss {
  ProcessId server = 0;
  const broker::replicated::Loss& loss;
  std::int64_t number = 0;  // among the losses of the cluster, from 0
  bool has_grown = false;   // It was reported before, and a deposed leader has appended more since.
};

// The log has been loaded from the data of an earlier run.
struct LogRestored {
  const broker::Partition& leader;
};

struct DiskFailure {
  ProcessId server = 0;
};

}  // namespace wt::events
