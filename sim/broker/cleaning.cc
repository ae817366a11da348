#include "sim/broker/cleaning.h"

#include <utility>

#include "sim/formats/records/batch_cleaner.h"
#include "sim/formats/records/kafka_view.h"
#include "sim/formats/records/record.h"

namespace wt::broker {
namespace {

constexpr std::size_t kCleanedContentLimit_bytes = std::size_t{64} << 20;

std::string_view text_of(std::span<const std::uint8_t> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

// Calls `use(key, offset)` for the records with a key, as Kafka consumers see them.
template <class Use>
void for_each_key(const formats::Entry& entry, const Use& use) {
  const bool is_pulsar = entry.header.kind == formats::PayloadKind::kPulsarEntry;
  const Slice batch = is_pulsar ? formats::kafka_batch_of_pulsar_entry(entry) : entry.payload;
  const auto header = formats::parse_batch_header(batch.bytes());
  if (!header.ok() || header->control()) return;
  const auto records = formats::BatchRecords::open(batch, *header, kCleanedContentLimit_bytes);
  if (!records.ok()) return;
  formats::RecordReader reader(*header, records->bytes());
  formats::RecordView record;
  while (reader.next(record)) {
    if (record.key) use(text_of(*record.key), entry.header.base_offset + record.offset_delta);
  }
}

void note_offsets(const formats::Entry& entry, LookupMap<std::string, std::int64_t>& last_offsets) {
  for_each_key(entry, [&last_offsets](std::string_view key, std::int64_t offset) {
    if (std::int64_t* last = last_offsets.find(key)) {
      *last = offset;
    } else {
      last_offsets.insert(std::string(key), offset);
    }
  });
}

}  // namespace

// --- transactions ---

Cleaning::Transactions::Transactions(const std::vector<AbortedTransaction>& aborted) {
  for (const AbortedTransaction& one : aborted) {
    if (one.owner.kind != TransactionKind::kafka) continue;
    aborted_.emplace(one.first_offset, static_cast<std::int64_t>(one.owner.id));
  }
}

void Cleaning::Transactions::begin_up_to(std::int64_t offset) {
  while (!aborted_.empty() && aborted_.begin()->first <= offset) {
    open_aborted_.try_emplace(aborted_.begin()->second);
    aborted_.erase(aborted_.begin());
  }
}

bool Cleaning::Transactions::is_aborted(const formats::EntryHeader& batch) {
  begin_up_to(batch.last_offset());
  if (!batch.transactional) return false;
  const auto aborted = open_aborted_.find(batch.producer_id);
  if (aborted == open_aborted_.end()) {
    open_committed_.insert(batch.producer_id);
    return false;
  }
  aborted->second.has_batches = true;
  return true;
}

bool Cleaning::Transactions::ends_nothing(const formats::Entry& marker, std::vector<std::int64_t>* aborted) {
  begin_up_to(marker.header.last_offset());
  const std::optional<formats::ControlMarker> said = marker_in(marker);
  if (!said) return true;  // it was emptied already
  const std::int64_t producer_id = marker.header.producer_id;
  if (said->type == formats::kControlCommit) return open_committed_.erase(producer_id) == 0;
  if (said->type != formats::kControlAbort) return false;
  const auto open = open_aborted_.find(producer_id);
  const bool has_batches = open != open_aborted_.end() && open->second.has_batches;
  if (open != open_aborted_.end()) open_aborted_.erase(open);
  if (has_batches && aborted != nullptr) aborted->push_back(marker.header.base_offset);
  return !has_batches;
}

// --- entries ---

Cleaning::Cleaning(const DerivedState& state, const Range& range)
    : range_(range),
      transactions_(state.transactions()),
      indexed_(state.transactions().aborted(range.clean_end, range.end)),
      cleaned_(state.transactions().aborted(0, range.end)) {
  state.producers().for_each([this](std::int64_t id, const ProducerEntry& producer) {
    const std::int64_t offset = producer.batches.empty() ? -1 : producer.batches.back().last_offset;
    if (offset < range_.end) producers_.emplace(id, LastBatch{offset, producer.epoch});
  });
  result_.end = range.end;
  result_.segments = state.emptied_segments(range.end);
}

void Cleaning::index(const formats::Entry& entry) {
  // What was aborted must not beat an older value.
  if (entry.header.kind == formats::PayloadKind::kPulsarEntry) {
    if (!transactions_.is_aborted(entry.header)) note_offsets(entry, last_pulsar_offsets_);
  } else if (entry.header.control) {
    indexed_.ends_nothing(entry, nullptr);
  } else if (!indexed_.is_aborted(entry.header)) {
    note_offsets(entry, last_offsets_);
  }
}

bool Cleaning::is_past_horizon(const formats::Entry& entry) const {
  const std::optional<std::int64_t> horizon_ms = formats::delete_horizon_of(entry);
  return horizon_ms && *horizon_ms <= range_.now_ms;
}

bool Cleaning::depends_on_subscriptions(const formats::Entry& entry) const {
  if (entry.header.kind != formats::PayloadKind::kKafkaBatch || entry.header.control) return false;
  return !last_pulsar_offsets_.empty() || is_past_horizon(entry);
}

bool Cleaning::is_last_of_producer(const formats::EntryHeader& batch) const {
  const auto last = producers_.find(batch.producer_id);
  if (last == producers_.end()) return false;
  if (last->second.offset >= 0) return batch.last_offset() == last->second.offset;
  return batch.control && batch.producer_epoch == last->second.epoch;
}

bool Cleaning::stays(const formats::RecordView& record, std::int64_t offset, bool tombstones_stay) const {
  if (!record.key) return false;
  const std::int64_t* last = last_offsets_.find(text_of(*record.key));
  if (last != nullptr && offset < *last) return false;
  if (offset >= held_from_) return true;
  if (!record.value) return tombstones_stay || pulsar_keys_.find(text_of(*record.key)) != nullptr;
  const std::int64_t* last_of_pulsar = last_pulsar_offsets_.find(text_of(*record.key));
  return last_of_pulsar == nullptr || offset > *last_of_pulsar;
}

std::optional<formats::Entry> Cleaning::clean(const formats::Entry& entry) {
  std::optional<formats::Entry> left = entry;
  if (entry.header.kind == formats::PayloadKind::kKafkaBatch) {
    left = clean_kafka_batch(entry);
  } else {
    // Aborted messages count too, because read_uncommitted consumers get them.
    for_each_key(entry,
                 [this](std::string_view key, std::int64_t) { pulsar_keys_.insert(std::string(key), true); });
  }
  if (!left) return left;
  const auto size_bytes = static_cast<std::int64_t>(left->payload.size());
  result_.entries.add(left->header, static_cast<std::int64_t>(formats::kafka_size_bytes(*left)));
  result_.segments.refill(left->header, size_bytes);
  return left;
}

std::optional<formats::Entry> Cleaning::clean_kafka_batch(const formats::Entry& entry) {
  const formats::EntryHeader& header = entry.header;
  const bool is_expired = is_past_horizon(entry);
  const bool is_over =
      header.control ? cleaned_.ends_nothing(entry, &result_.aborted) : cleaned_.is_aborted(header);
  const bool all_go = is_over && (!header.control || is_expired);
  const auto keeps = [&](const formats::RecordView& record) {
    if (all_go || header.control) return !all_go;
    return stays(record, header.base_offset + record.offset_delta, !is_expired);
  };
  formats::BatchCleaning rules{keeps};
  rules.keeps_empty = is_last_of_producer(header) || header.next_offset() == range_.end;
  rules.sets_horizon = is_over && header.control;
  rules.horizon_ms = range_.now_ms + range_.delete_retention_ms;
  return formats::clean_batch(entry, rules);
}

CompactedState Cleaning::finish() {
  return std::move(result_);
}

}  // namespace wt::broker
