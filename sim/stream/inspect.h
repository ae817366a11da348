// Reads a stream straight from the stores. It needs no process and leaves no mark on a run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/metadata/store.h"
#include "sim/stream/types.h"

namespace wt::stream {

struct StoredStream {
  std::optional<Binding> binding;
  std::optional<StreamHead> head;
  std::string problem;  // It says why binding or head cannot be used, and is empty for a new partition.
};

// Returns the partition that the key of a binding names, or nothing for any other key.
std::optional<PartitionKey> key_of_binding(const std::string& cluster_id, const std::string& key);

StoredStream inspect_stream(const metadata::MetadataStore& store, const std::string& cluster_id,
                            const PartitionKey& key);

// Returns up to `limit` commits, beginning with the one that covers `from` or the first one that is still
// read.
std::vector<CommitRecord> inspect_commits(metadata::MetadataStore& store, const std::string& cluster_id,
                                          const StreamHead& head, std::int64_t from, std::int32_t limit);

}  // namespace wt::stream
