// What a write has in common with its retry. Equal keys in one log are a retry's duplicate.
#pragma once

#include <cstdint>

#include "harness/core/messaging/records.h"

namespace wt::harness::messaging {

// Whether a client's retry could store the entry a second time.
bool may_be_doubled(const formats::EntryHeader& entry);

// Only the first record counts, because librdkafka adds later ones to a batch that it retries. This hash
// leaves out the timestamp, so a client that rebuilds its batch keeps it too.
std::uint64_t first_record_hash(const Batch& batch);
// A client library's own retry has the same key, and a new send of the application has a later timestamp.
std::uint64_t retry_key(const formats::BatchHeader& header, const formats::RecordView& first);
std::uint64_t retry_key(const formats::Entry& entry);

}  // namespace wt::harness::messaging
