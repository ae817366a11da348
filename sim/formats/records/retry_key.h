// What an entry has in common with its retry, for the diagnosis of duplicates.
#pragma once

#include <algorithm>
#include <cstdint>

#include "sim/formats/crc32c.h"
#include "sim/formats/records/entry.h"
#include "sim/formats/records/record.h"
#include "sim/formats/records/record_batch.h"

namespace wt::formats {

// Whether a client's retry could store the entry a second time.
inline bool may_be_doubled(const EntryHeader& entry) {
  return !entry.control && (entry.kind == PayloadKind::kPulsarEntry || entry.producer_id < 0);
}

// Returns a hash that a client's retry of the entry has too. librdkafka adds later records to a batch
// that it retries, so only the first record and its time count.
inline std::uint64_t retry_key(const Entry& entry) {
  constexpr std::size_t kMostContent_bytes = std::size_t{64} << 20U;
  // Pulsar's metadata begins with the producer's name, the sequence id and the time of publishing.
  constexpr std::size_t kIdentity_bytes = 64;
  if (entry.header.kind != PayloadKind::kKafkaBatch)
    return (std::uint64_t{entry.header.crc} << 32U) |
           crc32c(entry.payload.bytes().first(std::min(kIdentity_bytes, entry.payload.size())));
  const auto header = parse_batch_header(entry.payload.bytes());
  if (!header.ok()) return entry.header.crc;
  const auto content = BatchRecords::open(entry.payload, *header, kMostContent_bytes);
  RecordView first;
  if (!content.ok() || !RecordReader(*header, content->bytes()).next(first)) return entry.header.crc;
  const auto record = content->bytes().first(std::min(first.size_bytes, content->bytes().size()));
  return (static_cast<std::uint64_t>(header->base_timestamp) << 32U) | crc32c(record);
}

}  // namespace wt::formats
