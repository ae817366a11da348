#include "sim/broker/derived_state.h"

#include <string>

#include "sim/formats/crc32c.h"
#include "sim/formats/records/record.h"
#include "sim/kernel/finding.h"

namespace wt::broker {
namespace {

constexpr std::uint8_t kFormat = 3;

}  // namespace

std::optional<formats::ControlMarker> marker_in(const formats::Entry& entry) {
  if (!entry.header.control || entry.header.kind != formats::PayloadKind::kKafkaBatch) return std::nullopt;
  const auto header = formats::parse_batch_header(entry.payload.bytes());
  if (!header.ok()) return std::nullopt;
  formats::RecordReader reader(*header, entry.payload.bytes().subspan(formats::kBatchHeader_bytes));
  formats::RecordView record;
  if (!reader.next(record)) return std::nullopt;
  const auto marker = formats::parse_control_record(record);
  if (!marker.ok()) return std::nullopt;
  return *marker;
}

void DerivedState::apply(const formats::Entry& entry) {
  const formats::EntryHeader& header = entry.header;
  WT_INVARIANT(header.base_offset == end_offset(), "derived_state.order",
               "an entry begins at " + std::to_string(header.base_offset) + ", the one before it ended at " +
                   std::to_string(end_offset()));
  epochs_.assign(header.leader_epoch, header.base_offset);
  const std::optional<formats::ControlMarker> marker = marker_in(entry);
  producers_.apply(header, marker ? marker->coordinator_epoch : -1);
  if (header.kind == formats::PayloadKind::kPulsarEntry) {
    publishers_.apply(entry);
    transactions_.apply_pulsar(entry);
  } else {
    apply_to_transactions(header, marker);
  }
  entries_.add(header, static_cast<std::int64_t>(formats::kafka_size_bytes(entry)));
  segments_.add(header, static_cast<std::int64_t>(entry.payload.size()), limits_);
}

void DerivedState::apply_to_transactions(const formats::EntryHeader& header,
                                         const std::optional<formats::ControlMarker>& marker) {
  TransactionOwner owner;
  owner.id = static_cast<std::uint64_t>(header.producer_id);
  if (marker) {
    const bool committed = marker->type == formats::kControlCommit;
    if (committed || marker->type == formats::kControlAbort)
      transactions_.end(owner, header.base_offset, committed);
  } else if (header.transactional && !header.control && header.producer_id >= 0 &&
             header.base_sequence >= 0) {
    transactions_.add(owner, header.base_offset);
  }
}

void DerivedState::trim(std::int64_t log_start) {
  transactions_.trim(log_start);
  epochs_.trim(log_start);
  entries_.trim(log_start);
}

void DerivedState::replace_before(const CompactedState& compacted) {
  transactions_.keep_aborted(compacted.end, compacted.aborted);
  entries_.replace_before(compacted.end, compacted.entries);
  segments_.replace_before(compacted.end, compacted.segments);
  clean_end_ = compacted.end;
}

ProducerStates DerivedState::take_producers_before(std::int64_t offset) {
  ProducerStates taken = producers_.take_before(offset);
  taken.for_each([this](std::int64_t id, const ProducerEntry&) {
    transactions_.forget({TransactionKind::kafka, static_cast<std::uint64_t>(id)});
  });
  return taken;
}

void DerivedState::clear() {
  const SegmentLimits limits = limits_;
  *this = DerivedState();
  limits_ = limits;
}

Slice CompactedState::encode() const {
  ByteWriter out;
  out.u8(kFormat);
  out.varlong(end);
  entries.encode(out);
  segments.encode(out);
  out.varlong(static_cast<std::int64_t>(aborted.size()));
  for (const std::int64_t marker : aborted) out.varlong(marker);
  return out.to_slice();
}

bool CompactedState::decode(const Slice& bytes) {
  ByteReader in(bytes.bytes());
  if (in.u8() != kFormat) return false;
  end = in.varlong();
  if (!entries.decode(in) || !segments.decode(in)) return false;
  for (std::int64_t left = in.varlong(); left > 0 && in.ok(); --left) aborted.push_back(in.varlong());
  return in.ok() && in.remaining() == 0;
}

Slice DerivedState::encode() const {
  ByteWriter out;
  out.u8(kFormat);
  producers_.encode(out);
  publishers_.encode(out);
  transactions_.encode(out);
  epochs_.encode(out, end_offset());
  entries_.encode(out);
  segments_.encode(out);
  out.varlong(clean_end_);
  return out.to_slice();
}

bool DerivedState::decode(const Slice& bytes) {
  clear();
  ByteReader in(bytes.bytes());
  bool known = in.u8() == kFormat && producers_.decode(in) && publishers_.decode(in) &&
               transactions_.decode(in) && epochs_.decode(in) && entries_.decode(in) && segments_.decode(in);
  clean_end_ = in.varlong();
  known = known && in.ok() && in.remaining() == 0;
  if (!known) clear();
  return known;
}

std::uint32_t DerivedState::digest() const {
  return formats::crc32c(encode().bytes());
}

}  // namespace wt::broker
