// What can be learnt of a log from its leader's memory. Reading the storage would change the run.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/cluster/cluster.h"

namespace wt::cluster {

// Both return null unless the leader has opened the log.
const broker::Partition* leader_log(Cluster& cluster, const controller::TopicState& topic,
                                    std::int32_t number);
const broker::Partition* leader_log(Cluster& cluster, std::string_view topic, std::int32_t number);

// Returns the entry at an offset or ordinal, if the broker has it in memory.
std::optional<formats::Entry> cached_entry(const broker::Partition& log, std::int64_t at, bool by_ordinal);
// The same for its header, but only below the high watermark.
std::optional<formats::EntryHeader> cached_header(const broker::Partition& log, std::int64_t at,
                                                  bool by_ordinal);

enum class Isolation : std::uint8_t { read_uncommitted, read_committed };
// Returns false only if it is certain that a consumer gets no record from the offsets in [from, to).
bool may_hold_record(const broker::Partition& log, std::int64_t from, std::int64_t to, Isolation isolation);
// The same for a Pulsar consumer and ordinals.
bool may_hold_message(const broker::Partition& log, std::int64_t from, std::int64_t to);

}  // namespace wt::cluster
