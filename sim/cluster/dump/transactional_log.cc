#include "sim/cluster/dump/transactional_log.h"

#include <utility>

#include "sim/cluster/dump/staged_log.h"
#include "sim/formats/records/batch_builder.h"

namespace wt::cluster::dump {
namespace {

// The controller's own ids count from 0.
constexpr std::int64_t kLoadedProducerId = std::int64_t{1} << 40;

class TransactionalWriter {
 public:
  explicit TransactionalWriter(std::int64_t offset) : offset_(offset) {}

  void add(formats::Entry entry) {
    entry.header.base_offset = offset_;
    offset_ = entry.header.next_offset();
    entries_.push_back(std::move(entry));
  }

  void add_to_transaction(const formats::Entry& entry) {
    const auto mark = [this](formats::BatchHeader& header) {
      header.attributes = static_cast<std::int16_t>(header.attributes | formats::kTransactionalBit);
      header.producer_id = kLoadedProducerId;
      header.producer_epoch = 0;
      header.base_sequence = sequence_;
    };
    add(entry_of_batch(formats::with_header(entry.payload, mark), 0));
    sequence_ += entry.header.record_count;
  }

  void end_transaction(bool commits, std::int64_t time_ms) {
    add(entry_of_batch(formats::build_end_marker(
                           {.commit = commits, .producer_id = kLoadedProducerId, .timestamp_ms = time_ms}),
                       0));
  }

  std::vector<formats::Entry> take() { return std::move(entries_); }

 private:
  std::vector<formats::Entry> entries_;
  std::int64_t offset_;
  std::int32_t sequence_ = 0;
};

}  // namespace

std::vector<formats::Entry> in_transactions(const std::vector<formats::Entry>& entries) {
  TransactionalWriter writer(entries.empty() ? 0 : entries.front().header.base_offset);
  for (const formats::Entry& entry : entries) {
    if (entry.header.control) continue;
    const std::int64_t time_ms = entry.header.max_timestamp;
    const bool is_batch = entry.header.kind == formats::PayloadKind::kKafkaBatch;
    if (is_batch && &entry != &entries.front()) {
      writer.end_transaction(false, time_ms);
      writer.add_to_transaction(entry);
      writer.end_transaction(false, time_ms);
    }
    if (!is_batch || &entry == &entries.back()) {
      writer.add(entry);
      continue;
    }
    writer.add_to_transaction(entry);
    writer.end_transaction(true, time_ms);
  }
  return writer.take();
}

}  // namespace wt::cluster::dump
