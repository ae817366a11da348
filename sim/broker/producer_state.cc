#include "sim/broker/producer_state.h"

#include <algorithm>
#include <limits>
#include <string>

#include "sim/kernel/finding.h"

namespace wt::broker {
namespace {

// -1 for a producer that is not known: no batch has a lower one.
std::int16_t epoch_of(const ProducerEntry* entry) {
  return entry == nullptr ? formats::kNoProducerEpoch : entry->epoch;
}

}  // namespace

std::int32_t add_sequence(std::int32_t sequence, std::int32_t count) {
  const std::int64_t sum = std::int64_t{sequence} + count;
  constexpr std::int64_t kModulus = std::int64_t{std::numeric_limits<std::int32_t>::max()} + 1;
  return static_cast<std::int32_t>(sum % kModulus);
}

SequenceVerdict ProducerStates::check(const formats::EntryHeader& batch) const {
  SequenceVerdict verdict;
  if (batch.producer_id < 0 || batch.control) return verdict;
  if (batch.base_sequence < 0) return verdict;
  const ProducerEntry* entry = find(batch.producer_id);
  if (entry == nullptr) {
    if (batch.producer_epoch < epoch_of(entry)) verdict.fault = SequenceFault::stale_epoch;
    return verdict;
  }

  const std::int32_t last_sequence = add_sequence(batch.base_sequence, batch.record_count - 1);
  if (batch.producer_epoch == entry->epoch) {
    for (const ProducerBatch& kept : entry->batches) {
      if (kept.first_sequence == batch.base_sequence && kept.last_sequence == last_sequence) {
        verdict.duplicate = kept;
        return verdict;
      }
    }
  }
  if (batch.producer_epoch < entry->epoch) {
    verdict.fault = SequenceFault::stale_epoch;
  } else if (batch.producer_epoch > entry->epoch) {
    const bool fresh = entry->epoch == formats::kNoProducerEpoch;
    if (batch.base_sequence != 0 && !fresh) verdict.fault = SequenceFault::new_epoch_not_at_zero;
  } else {
    const std::int32_t expected =
        entry->batches.empty() ? 0 : add_sequence(entry->batches.back().last_sequence, 1);
    if (batch.base_sequence != expected) verdict.fault = SequenceFault::gap;
  }
  if (verdict.fault == SequenceFault::none && !batch.transactional && entry->open_transaction_first_offset) {
    verdict.fault = SequenceFault::open_transaction;
  }
  return verdict;
}

SequenceFault ProducerStates::check_epoch(const formats::EntryHeader& batch) const {
  const bool is_stale = batch.producer_epoch < epoch_of(find(batch.producer_id));
  return is_stale ? SequenceFault::stale_epoch : SequenceFault::none;
}

SequenceFault ProducerStates::check_end(const TransactionEnd& end) const {
  const ProducerEntry* entry = find(end.producer_id);
  if (end.producer_epoch < epoch_of(entry)) return SequenceFault::stale_epoch;
  if (entry == nullptr) return SequenceFault::none;
  // The epoch of an open transaction is too old to end it, unless there is no higher one. Without one it is a
  // marker that was written before, and whose answer was lost.
  const bool must_raise = end.raises_epoch && entry->open_transaction_first_offset.has_value() &&
                          end.producer_epoch < std::numeric_limits<std::int16_t>::max();
  if (must_raise && end.producer_epoch == entry->epoch) return SequenceFault::stale_epoch;
  if (end.coordinator_epoch < entry->coordinator_epoch) return SequenceFault::stale_coordinator;
  return SequenceFault::none;
}

void ProducerStates::borrow(const ProducerStates& others, std::int64_t producer_id) {
  const ProducerEntry* known = others.find(producer_id);
  if (known != nullptr) producers_.emplace(producer_id, *known);
}

void ProducerStates::apply(const formats::EntryHeader& batch, std::int32_t coordinator_epoch) {
  if (batch.producer_id < 0) return;
  // An idempotent batch says so with a sequence; only control batches have none.
  if (batch.base_sequence < 0 && !batch.control) return;
  ProducerEntry& entry = producers_[batch.producer_id];
  // Also a lower one counts: whoever comes after its producer has expired is taken like a new one.
  if (batch.producer_epoch != entry.epoch) {
    entry.epoch = batch.producer_epoch;
    entry.batches.clear();
  }
  entry.last_seen_ms = batch.max_timestamp;
  entry.last_offset = batch.last_offset();
  if (batch.control) {
    entry.coordinator_epoch = coordinator_epoch;
    if (entry.open_transaction_first_offset) open_transactions_.erase(*entry.open_transaction_first_offset);
    entry.open_transaction_first_offset.reset();
    return;
  }
  entry.batches.push_back({batch.base_sequence, add_sequence(batch.base_sequence, batch.record_count - 1),
                           batch.base_offset, batch.last_offset(), batch.max_timestamp});
  if (entry.batches.size() > kKeptBatches) entry.batches.erase(entry.batches.begin());
  if (batch.transactional && !entry.open_transaction_first_offset) {
    entry.open_transaction_first_offset = batch.base_offset;
    open_transactions_.insert(batch.base_offset);
  }
}

std::size_t ProducerStates::expire(std::int64_t now_ms, std::int64_t expiration_ms) {
  return std::erase_if(producers_, [now_ms, expiration_ms](const auto& item) {
    const ProducerEntry& entry = item.second;
    return !entry.open_transaction_first_offset && now_ms - entry.last_seen_ms >= expiration_ms;
  });
}

ProducerStates ProducerStates::take_before(std::int64_t offset) {
  ProducerStates taken;
  for (auto next = producers_.begin(); next != producers_.end();) {
    const auto one = next++;
    if (one->second.last_offset >= offset) continue;
    if (const std::optional<std::int64_t> first = one->second.open_transaction_first_offset)
      taken.open_transactions_.insert(open_transactions_.extract(*first));
    taken.producers_.insert(producers_.extract(one));
  }
  return taken;
}

std::optional<std::int64_t> ProducerStates::first_unstable_offset() const {
  if (open_transactions_.empty()) return std::nullopt;
  return *open_transactions_.begin();
}

const ProducerEntry* ProducerStates::find(std::int64_t producer_id) const {
  const auto found = producers_.find(producer_id);
  return found == producers_.end() ? nullptr : &found->second;
}

void ProducerStates::encode(ByteWriter& out) const {
  out.varlong(static_cast<std::int64_t>(producers_.size()));
  for (const auto& [id, entry] : producers_) {
    out.varlong(id);
    out.varint(entry.epoch);
    out.varint(entry.coordinator_epoch);
    out.varlong(entry.last_seen_ms);
    out.varlong(entry.open_transaction_first_offset.value_or(-1));
    out.u8(static_cast<std::uint8_t>(entry.batches.size()));
    for (const ProducerBatch& batch : entry.batches) {
      out.varint(batch.first_sequence);
      out.varint(batch.last_sequence);
      out.varlong(batch.base_offset);
      out.varlong(batch.last_offset);
      out.varlong(batch.timestamp_ms);
    }
  }
}

bool ProducerStates::decode(ByteReader& in) {
  const std::int64_t size = in.varlong();
  for (std::int64_t i = 0; i < size && in.ok(); ++i) {
    ProducerEntry& entry = producers_[in.varlong()];
    entry.epoch = static_cast<std::int16_t>(in.varint());
    entry.coordinator_epoch = in.varint();
    entry.last_seen_ms = in.varlong();
    const std::int64_t first_offset = in.varlong();
    if (first_offset >= 0) {
      entry.open_transaction_first_offset = first_offset;
      open_transactions_.insert(first_offset);
    }
    entry.batches.resize(in.u8());
    for (ProducerBatch& batch : entry.batches) {
      batch.first_sequence = in.varint();
      batch.last_sequence = in.varint();
      batch.base_offset = in.varlong();
      batch.last_offset = in.varlong();
      batch.timestamp_ms = in.varlong();
    }
  }
  return in.ok();
}

}  // namespace wt::broker
