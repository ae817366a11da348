// Reads the records of one Kafka batch.
#pragma once

#include <cstddef>

#include "sim/formats/records/record.h"

namespace wt::harness::traffic {

// Calls `visit(header, record)`. A batch that is damaged, or larger than the limit when unpacked, has no
// records.
template <class Visit>
void visit_batch(const Slice& batch, std::size_t limit_bytes, const Visit& visit) {
  const auto header = formats::parse_batch_header(batch.bytes());
  if (!header.ok()) return;
  const auto content = formats::BatchRecords::open(batch, *header, limit_bytes);
  if (!content.ok()) return;
  formats::RecordReader reader(*header, content->bytes());
  for (formats::RecordView record; reader.next(record);) visit(*header, record);
}

}  // namespace wt::harness::traffic
