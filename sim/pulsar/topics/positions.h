// Finding messages in a topic's log: the last one, and the first one of a time.
#pragma once

#include <optional>

#include "sim/broker/partition.h"
#include "sim/formats/records/pulsar_view.h"

namespace wt::pulsar {

// These ordinals are known to show nothing, as markers and aborted messages do.
struct HiddenRange {
  std::int64_t begin = 0;
  std::int64_t end = 0;
};

// Where the last message is that can be delivered; nothing when there is none. Entries that show nothing are
// stepped over, and `hidden` spares the next search the reading of them.
Task<std::optional<formats::PulsarPlace>> last_message(Process& process,
                                                       std::shared_ptr<broker::Partition> partition,
                                                       std::shared_ptr<HiddenRange> hidden);
// The first ordinal whose entry was published at or after the time, or the end. As in reality this halves the
// log, and so relies on times that grow.
Task<std::int64_t> first_published(Process& process, std::shared_ptr<broker::Partition> partition,
                                   std::uint64_t publish_time_ms);
// The same for a message's age. A client's clock does not follow an advance, so the time of the append
// counts, less what the publish time lies before the cluster's start.
Task<std::int64_t> first_younger(Process& process, std::shared_ptr<broker::Partition> partition,
                                 std::uint64_t time_ms);
// The times of the entry that covers the ordinal; nothing when there is none.
struct EntryTimes {
  std::int64_t publish_ms = 0;
  std::int64_t append_ms = 0;
};
Task<std::optional<EntryTimes>> times_at(Process& process, std::shared_ptr<broker::Partition> partition,
                                         std::int64_t ordinal);
// What the log holds from the ordinal on. The records of a Kafka batch count as equal parts of it.
Task<std::int64_t> bytes_behind(Process& process, std::shared_ptr<broker::Partition> partition,
                                std::int64_t ordinal);
// The first ordinal behind which there is no more than that.
Task<std::int64_t> first_within(Process& process, std::shared_ptr<broker::Partition> partition,
                                std::int64_t size_bytes);

}  // namespace wt::pulsar
