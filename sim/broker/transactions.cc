#include "sim/broker/transactions.h"

#include <algorithm>
#include <string>

#include "sim/formats/crc32c.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/kernel/finding.h"
#include "sim/kernel/probe.h"

namespace wt::broker {
namespace {

// The header keeps Pulsar's sequence number n as the producer id -2 - n. Kafka's producer ids are never
// negative, so no code that tracks Kafka producers can mistake a Pulsar transaction for one.
constexpr std::int64_t kFirstPulsarId = -2;
constexpr std::uint64_t kHighestSequence = std::uint64_t{1} << 62;
// The values of `marker_type` in a marker's metadata.
constexpr std::int32_t kCommitMarker = 21;
constexpr std::int32_t kAbortMarker = 22;

}  // namespace

TransactionOwner owner_of(const formats::EntryHeader& header) {
  if (header.kind == formats::PayloadKind::kKafkaBatch)
    return {TransactionKind::kafka, static_cast<std::uint64_t>(header.producer_id), 0};
  return {TransactionKind::pulsar, static_cast<std::uint64_t>(kFirstPulsarId - header.producer_id),
          static_cast<std::uint64_t>(header.producer_epoch)};
}

bool fits_header(const TransactionOwner& owner) {
  return owner.id <= kHighestSequence &&
         owner.id_high <= std::uint64_t{std::numeric_limits<std::int16_t>::max()};
}

void set_pulsar_owner(const TransactionOwner& owner, formats::EntryHeader& header) {
  header.transactional = true;
  header.producer_id = kFirstPulsarId - static_cast<std::int64_t>(owner.id);
  header.producer_epoch = static_cast<std::int16_t>(owner.id_high);
}

formats::Entry make_pulsar_marker(const TransactionOwner& owner, bool commit, std::int64_t now_ms) {
  formats::MessageMetadata metadata;
  metadata.producer_name = "pulsar.txn.marker";
  metadata.publish_time = static_cast<std::uint64_t>(now_ms);
  metadata.marker_type = commit ? kCommitMarker : kAbortMarker;
  metadata.txnid_most_bits = owner.id_high;
  metadata.txnid_least_bits = owner.id;
  const Slice payload = formats::make_pulsar_payload(metadata, Slice());
  formats::EntryStamp stamp;
  stamp.append_time_ms = now_ms;
  formats::Entry marker =
      formats::make_pulsar_entry(metadata, payload, formats::crc32c(payload.bytes()), stamp);
  set_pulsar_owner(owner, marker.header);
  marker.header.control = true;
  return marker;
}

bool is_pulsar_commit(const formats::Entry& marker) {
  const auto stored = formats::read_pulsar_payload(marker.payload);
  return stored.ok() && stored->metadata.marker_type == kCommitMarker;
}

void TransactionIndex::apply_pulsar(const formats::Entry& entry) {
  const formats::EntryHeader& header = entry.header;
  if (!header.transactional) return;
  if (!header.control) return add(owner_of(header), header.base_offset);
  end(owner_of(header), header.base_offset, is_pulsar_commit(entry));
}

bool TransactionIndex::is_aborted(const formats::EntryHeader& header) const {
  if (!header.transactional || header.control) return false;
  const TransactionOwner owner = owner_of(header);
  const std::vector<AbortedTransaction> around = aborted(header.base_offset, header.base_offset + 1);
  return std::any_of(around.begin(), around.end(),
                     [&owner](const AbortedTransaction& one) { return one.owner == owner; });
}

void TransactionIndex::add(const TransactionOwner& owner, std::int64_t offset) {
  if (!open_.emplace(owner, offset).second) return;
  WT_INVARIANT(by_offset_.empty() || by_offset_.rbegin()->first < offset, "broker.transactions.order",
               "a transaction begins at " + std::to_string(offset) + ", before one that was there already");
  by_offset_.emplace(offset, owner);
}

void TransactionIndex::end(const TransactionOwner& owner, std::int64_t marker_offset, bool committed) {
  const auto found = open_.find(owner);
  WT_PROBE(found == open_.end() && committed, "marker.commits_nothing");
  if (found == open_.end()) return;
  const std::int64_t first_offset = found->second;
  WT_INVARIANT(first_offset < marker_offset, "broker.transactions.marker",
               "the marker at " + std::to_string(marker_offset) + " ends a transaction that begins at " +
                   std::to_string(first_offset));
  open_.erase(found);
  by_offset_.erase(first_offset);
  if (marker_offset >= shown_below_) {
    ended_.push_back({first_offset, marker_offset});
    hidden_.emplace(first_offset, owner.kind);
  }
  if (committed) return;
  const std::int64_t next = by_offset_.empty() ? marker_offset + 1 : by_offset_.begin()->first;
  WT_PROBE(next < first_offset, "lso.abort_behind_open_transaction");
  aborted_.push_back({owner, first_offset, marker_offset, next});
}

void TransactionIndex::forget(const TransactionOwner& owner) {
  if (const auto open = open_.extract(owner)) by_offset_.erase(open.mapped());
}

void TransactionIndex::show_below(std::int64_t high_watermark) {
  shown_below_ = high_watermark;
  auto shown = ended_.begin();
  for (; shown != ended_.end() && shown->marker_offset < high_watermark; ++shown)
    hidden_.erase(shown->first_offset);
  ended_.erase(ended_.begin(), shown);
}

void TransactionIndex::trim(std::int64_t log_start) {
  const auto is_gone = [log_start](const AbortedTransaction& one) { return one.marker_offset < log_start; };
  aborted_.erase(aborted_.begin(), std::find_if_not(aborted_.begin(), aborted_.end(), is_gone));
}

void TransactionIndex::keep_aborted(std::int64_t end, std::span<const std::int64_t> markers) {
  std::erase_if(aborted_, [end, markers](const AbortedTransaction& known) {
    return known.owner.kind == TransactionKind::kafka && known.marker_offset < end &&
           !std::binary_search(markers.begin(), markers.end(), known.marker_offset);
  });
}

std::optional<std::int64_t> TransactionIndex::first_unstable_offset() const {
  if (by_offset_.empty() && hidden_.empty()) return std::nullopt;
  if (by_offset_.empty()) return hidden_.begin()->first;
  if (hidden_.empty()) return by_offset_.begin()->first;
  return std::min(by_offset_.begin()->first, hidden_.begin()->first);
}

std::optional<std::int64_t> TransactionIndex::first_unstable_offset(TransactionKind kind) const {
  const auto open = std::ranges::find(by_offset_, kind, [](const auto& one) { return one.second.kind; });
  const auto ended = std::ranges::find(hidden_, kind, [](const auto& one) { return one.second; });
  if (open == by_offset_.end()) return ended == hidden_.end() ? std::nullopt : std::optional(ended->first);
  return ended == hidden_.end() ? open->first : std::min(open->first, ended->first);
}

std::optional<std::int64_t> TransactionIndex::open_since(const TransactionOwner& owner) const {
  const auto found = open_.find(owner);
  if (found == open_.end()) return std::nullopt;
  return found->second;
}

std::vector<AbortedTransaction> TransactionIndex::aborted(std::int64_t from, std::int64_t to) const {
  std::vector<AbortedTransaction> found;
  auto next = std::partition_point(aborted_.begin(), aborted_.end(), [from](const AbortedTransaction& known) {
    return known.marker_offset < from;
  });
  for (; next != aborted_.end(); ++next) {
    if (next->first_offset < to) found.push_back(*next);
    if (next->next_unstable_offset >= to) break;
  }
  return found;
}

// --- as bytes ---

namespace {

void write_owner(const TransactionOwner& owner, ByteWriter& out) {
  out.u8(static_cast<std::uint8_t>(owner.kind));
  out.u64(owner.id);
  out.u64(owner.id_high);
}

TransactionOwner read_owner(ByteReader& in) {
  TransactionOwner owner;
  const std::uint8_t kind = in.u8();
  if (kind > static_cast<std::uint8_t>(TransactionKind::pulsar)) in.fail();
  owner.kind = static_cast<TransactionKind>(kind);
  owner.id = in.u64();
  owner.id_high = in.u64();
  return owner;
}

}  // namespace

void TransactionIndex::encode(ByteWriter& out) const {
  out.u64(by_offset_.size());
  for (const auto& [first_offset, owner] : by_offset_) {
    out.i64(first_offset);
    write_owner(owner, out);
  }
  out.u64(aborted_.size());
  for (const AbortedTransaction& aborted : aborted_) {
    write_owner(aborted.owner, out);
    out.i64(aborted.first_offset);
    out.i64(aborted.marker_offset);
    out.i64(aborted.next_unstable_offset);
  }
}

// Every loop ends with the bytes, whatever a count says.
bool TransactionIndex::decode(ByteReader& in) {
  for (std::uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
    const std::int64_t first_offset = in.i64();
    const TransactionOwner owner = read_owner(in);
    const bool fresh =
        open_.emplace(owner, first_offset).second && by_offset_.emplace(first_offset, owner).second;
    if (!fresh) return false;
  }
  for (std::uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
    AbortedTransaction& aborted = aborted_.emplace_back();
    aborted.owner = read_owner(in);
    aborted.first_offset = in.i64();
    aborted.marker_offset = in.i64();
    aborted.next_unstable_offset = in.i64();
  }
  return in.ok();
}

}  // namespace wt::broker
