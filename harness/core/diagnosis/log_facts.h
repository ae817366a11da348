// What a diagnosis can learn from a leader's memory. It must not read the storage, which would change the
// run.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/broker/replicated/oracle.h"
#include "sim/cluster/cluster.h"

namespace wt::harness::diagnosis {

// "broker 3", "controller" or "registry". Empty for other processes, such as simulated clients.
std::string server_name(const Kernel& kernel, ProcessId process);
// Returns -1 for another process.
std::int32_t broker_of(const Kernel& kernel, ProcessId process);
// The report finds the partition of a loss by the start of this text, "orders-0 lost offsets 3 to 7".
std::string loss_text(const broker::replicated::Loss& loss);

// Both return null unless the leader has opened the log.
const broker::Partition* leader_log(cluster::Cluster& cluster, const controller::TopicState& topic,
                                    std::int32_t number);
const broker::Partition* leader_log(cluster::Cluster& cluster, std::string_view topic, std::int32_t number);

// Returns the entry at an offset or ordinal, if the broker has it in memory.
std::optional<formats::Entry> cached_entry(const broker::Partition& log, std::int64_t at, bool by_ordinal);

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

enum class Isolation : std::uint8_t { read_uncommitted, read_committed };
// Returns false only if it is certain that a consumer gets no record from the offsets in [from, to).
bool may_hold_record(const broker::Partition& log, std::int64_t from, std::int64_t to, Isolation isolation);

// "only a transaction marker is left", if that is all the lag of a group at that offset. Else it is empty.
std::string_view harmless_lag(const broker::Partition& log, std::int64_t offset);

}  // namespace wt::harness::diagnosis
