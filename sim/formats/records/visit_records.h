// Walks the records of a Kafka batch for a reader that does not care why one cannot be read.
#pragma once

#include <cstddef>

#include "sim/formats/records/batch_validation.h"
#include "sim/formats/records/entry.h"

namespace wt::formats {

// Calls `visit(header, record)`. A batch that is damaged, or larger than the limit when unpacked, has no
// records.
template <class Visit>
void visit_batch(const Slice& batch, std::size_t limit_bytes, const Visit& visit) {
  const auto header = parse_batch_header(batch.bytes());
  if (!header.ok()) return;
  const auto content = BatchRecords::open(batch, *header, limit_bytes);
  if (!content.ok()) return;
  RecordReader reader(*header, content->bytes());
  for (RecordView record; reader.next(record);) visit(*header, record);
}

}  // namespace wt::formats
