// What an entry has in common with its retry, for the diagnosis of duplicates.
#pragma once

#include <algorithm>
#include <cstdint>

#include "sim/formats/crc32c.h"
#include "sim/formats/records/entry.h"
#include "sim/formats/records/record_batch.h"

namespace wt::formats {

// Returns a checksum that a client's retry of the entry has too. librdkafka adds later records to a batch
// that it retries, so only the first record and its time count, unless the batch is compressed.
inline std::uint32_t retry_key(const Entry& entry) {
  constexpr std::size_t kRecordsAt = 61;
  if (entry.header.kind != PayloadKind::kKafkaBatch) return entry.header.crc;
  const auto header = parse_batch_header(entry.payload.bytes());
  if (!header.ok() || header->codec_id() != 0) return entry.header.crc;
  const auto records = entry.payload.bytes().subspan(kRecordsAt);
  RecordView first;
  if (!RecordReader(*header, records).next(first)) return entry.header.crc;
  return crc32c(records.first(std::min(first.size_bytes, records.size()))) ^
         static_cast<std::uint32_t>(header->base_timestamp);
}

}  // namespace wt::formats
