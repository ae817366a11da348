#include "tests/property/transactions/committed_reader.h"

#include <algorithm>
#include <set>

#include "sim/formats/records/record_batch.h"

namespace wt::test {

kafka::FetchRequest CommittedReader::request(std::int32_t partition, std::int64_t offset,
                                             std::int32_t max_wait_ms) {
  kafka::FetchRequest request;
  request.max_wait_ms = max_wait_ms;
  request.min_bytes = 1;
  request.isolation_level = 1;
  auto& wanted = request.topics.emplace_back();
  wanted.topic = "t";
  auto& of = wanted.partitions.emplace_back();
  of.partition = partition;
  of.fetch_offset = offset;
  of.partition_max_bytes = 1 << 20;
  return request;
}

void CommittedReader::take(const kafka::FetchResponse::PartitionData& partition) {
  auto aborted = *partition.aborted_transactions;
  std::stable_sort(aborted.begin(), aborted.end(),
                   [](const auto& a, const auto& b) { return a.first_offset < b.first_offset; });
  auto next_aborted = aborted.begin();
  std::set<std::int64_t> dropped;  // producers
  for (const Slice& batch : formats::split_batches(flatten(*partition.records)).batches) {
    const auto header = formats::parse_batch_header(batch.bytes());
    const auto content = formats::BatchRecords::open(batch, *header, 1 << 20);
    formats::RecordReader reader(*header, content->bytes());
    formats::RecordView record;
    for (; next_aborted != aborted.end() && next_aborted->first_offset <= header->last_offset();
         ++next_aborted)
      dropped.insert(next_aborted->producer_id);
    while (reader.next(record)) {
      const std::int64_t offset = header->base_offset + record.offset_delta;
      if (header->control()) {
        if (formats::parse_control_record(record)->type == formats::kControlAbort)
          dropped.erase(header->producer_id);
      } else if (offset >= next_ && !(header->transactional() && dropped.count(header->producer_id) > 0)) {
        values_.emplace_back(reinterpret_cast<const char*>(record.value->data()), record.value->size());
      }
    }
    next_ = std::max(next_, header->last_offset() + 1);
  }
}

}  // namespace wt::test
