// The limits of the schema registry. The formats have their own, and docs/reference/limits.md lists all.
#pragma once

#include <cstddef>

namespace wt::registry {

// A name must fit into a key of the metadata store.
inline constexpr std::size_t kMaxName_bytes = 900;
// A schema with its references and metadata, or a configuration, must fit into a value of the metadata store.
inline constexpr std::size_t kMaxRecord_bytes = std::size_t{3} << 20;
inline constexpr std::size_t kMaxReferences = 1000;
inline constexpr std::size_t kMaxReferenceDepth = 100;
// The texts of all schemas that one schema refers to, directly or not. They are all in memory at once.
inline constexpr std::size_t kMaxReferencedText_bytes = std::size_t{8} << 20;
inline constexpr std::size_t kMaxVersions = 5000;  // Of one subject, soft-deleted ones included.
// The largest write deletes a subject: its versions, their schemas, its configuration and mode, and the head.
inline constexpr std::size_t kMaxWriteOperations = 2 * kMaxVersions + 3;
inline constexpr std::size_t kMaxRecords = 500'000;
inline constexpr std::size_t kMaxStored_bytes = std::size_t{256} << 20;
// This applies to the estimates of `Schema::memory_bytes`.
inline constexpr std::size_t kMaxCached_bytes = std::size_t{128} << 20;
// The schemas that one response lists. A response is copied several times on its way to the socket.
inline constexpr std::size_t kMaxListed_bytes = std::size_t{32} << 20;

}  // namespace wt::registry
