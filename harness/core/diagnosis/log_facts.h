// What a diagnosis can learn from a leader's memory. It must not read the storage, which would change the
// run.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/broker/replicated/oracle.h"
#include "sim/cluster/leader_memory.h"

namespace wt::harness::diagnosis {

using cluster::cached_entry;
using cluster::Isolation;
using cluster::leader_log;
using cluster::may_hold_record;

// "broker 3", "controller" or "registry". Empty for other processes, such as simulated clients.
std::string server_name(const Kernel& kernel, ProcessId process);
// Returns -1 for another process.
std::int32_t broker_of(const Kernel& kernel, ProcessId process);
// The report finds the partition of a loss by the start of this text, "orders-0 lost offsets 3 to 7".
std::string loss_text(const broker::replicated::Loss& loss);

// Where a leader has put an entry, which its log may or may not have kept. It is empty without an offset.
struct Placement {
  Uuid topic_id{};
  std::int32_t partition = 0;
  std::int32_t leader_epoch = -1;
  std::int64_t offset = -1;

  static Placement of(const broker::Partition& leader, const formats::EntryHeader& entry);
  // The log has not taken the entry if a later one gets its offset.
  bool is_displaced_by(const broker::Partition& leader, const formats::EntryHeader& later) const;
  // Whether it is one of the entries that events::AppendStored reports.
  bool is_among(const broker::Partition& leader, std::int64_t first, std::size_t entries) const;
  // The log has an entry that was not displaced if its offset belongs to its leader's epoch.
  bool is_in(const broker::Partition& log) const;

 private:
  bool belongs_to(const broker::Partition& log) const;
};

// Returns since when a record has been waiting for a reader at that position, if one is. Markers and aborted
// records do not count, because consumers need not commit them.
std::optional<TimeNs> unread_since(const broker::Partition& log, std::int64_t from, bool by_ordinal);

// "only a transaction marker is left", if that is all the lag of a group at that offset. Else it is empty.
std::string_view harmless_lag(const broker::Partition& log, std::int64_t offset);

}  // namespace wt::harness::diagnosis
