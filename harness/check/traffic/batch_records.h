// Reads the records of one Kafka batch.
#pragma once

#include <cstddef>

#include "sim/broker/partition.h"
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

// Visits the records as a Kafka consumer gets them.
template <class Visit>
void visit_records(const formats::Entry& entry, const Visit& visit) {
  visit_batch(flatten(formats::project_kafka(entry)), formats::ValidationOptions().content_limit_bytes,
              [&visit](const formats::BatchHeader&, const formats::RecordView& record) { visit(record); });
}

inline bool is_commit_marker(const formats::Entry& entry) {
  if (entry.header.kind == formats::PayloadKind::kPulsarEntry) return broker::is_pulsar_commit(entry);
  bool commits = false;
  visit_records(entry, [&commits](const formats::RecordView& record) {
    const auto marker = formats::parse_control_record(record);
    commits = marker.ok() && marker->type == formats::kControlCommit;
  });
  return commits;
}

}  // namespace wt::harness::traffic
