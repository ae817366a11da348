// What a diagnosis can learn from a leader's memory. It must not read the storage, which would change the
// run.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/broker/replicated/oracle.h"
#include "sim/cluster/leader_memory.h"
#include "sim/traffic/writes.h"

namespace wt::harness::diagnosis {

using cluster::cached_entry;
using cluster::Isolation;
using cluster::leader_log;
using cluster::may_hold_record;
using wt::traffic::Placement;

// "broker 3", "controller" or "registry". Empty for other processes, such as simulated clients.
std::string server_name(const Kernel& kernel, ProcessId process);
// Returns -1 for another process.
std::int32_t broker_of(const Kernel& kernel, ProcessId process);
// "orders-0 lost offsets 3 to 7 (an unclean election); 2 had been acknowledged"
std::string loss_text(const broker::replicated::Loss& loss);

// Returns since when a record has been waiting for a reader at that position, if one is. Markers and aborted
// records do not count, because consumers need not commit them.
std::optional<TimeNs> unread_since(const broker::Partition& log, std::int64_t from, bool by_ordinal);

// "only a transaction marker is left", if that is all the lag of a group at that offset. Else it is empty.
std::string_view harmless_lag(const broker::Partition& log, std::int64_t offset);

}  // namespace wt::harness::diagnosis
