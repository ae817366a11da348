// Gives a partition the stream id that it had before a restart, which Pulsar's clients know as its ledger id.
#pragma once

#include "sim/metadata/store.h"
#include "sim/stream/storage.h"

namespace wt::stream {

// Stores an empty stream for the first leader to find. Neither the partition nor the id may have one yet.
void reserve_stream(metadata::MetadataStore& store, const StorageOptions& options, const OpenRequest& request,
                    StreamId id);

}  // namespace wt::stream
