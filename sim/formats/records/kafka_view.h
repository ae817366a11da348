// What a Kafka consumer gets of an entry that a Pulsar client wrote: one uncompressed batch over the same
// offsets.
//
// The key is the ordering key, or else the partition key; properties are headers in their order; the time is
// the event's, or else the publishing's. An encrypted message passes as it is. Offsets without a record, as
// of messages that were compacted away, stay a gap inside the batch; where nothing is left to show, the batch
// is a control batch, which every consumer skips: it must come all the same, or a consumer at the end of the
// log would wait for it for ever.
#pragma once

#include "sim/formats/records/entry.h"
#include "sim/formats/slice.h"

namespace wt::formats {

Slice kafka_batch_of_pulsar_entry(const Entry& entry);

}  // namespace wt::formats
