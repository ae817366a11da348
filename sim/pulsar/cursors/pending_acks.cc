#include "sim/pulsar/cursors/pending_acks.h"

#include <algorithm>

namespace wt::pulsar {
namespace {

// With the acknowledgements themselves, the record stays below the metadata store's limit for a value.
constexpr std::size_t kMaxPendingWords = 250'000;

// Whether the acknowledgement covers a message that `left` does not list. Without the size of the batch that
// cannot be told, and a real broker then finds no conflict either.
bool overlaps(const PendingAck& ack, const AckSet& left) {
  const auto named = static_cast<std::int32_t>(std::max(ack.left.size(), left.size()) + 1) * 64;
  const AckSet all = full_ack_set(std::clamp(ack.batch_size, 0, named));
  for (std::size_t i = 0; i < all.size(); ++i) {
    const std::int64_t spared = (i < ack.left.size() ? ack.left[i] : 0) | (i < left.size() ? left[i] : 0);
    if ((all[i] & ~spared) != 0) return true;
  }
  return false;
}

void encode_one(const PendingAck& ack, ByteWriter& out) {
  out.u8(ack.cumulative ? 2 : 1);
  out.u64(ack.transaction.coordinator);
  out.u64(ack.transaction.sequence);
  out.i64(ack.ordinal);
  out.i32(ack.batch_size);
  out.u32(static_cast<std::uint32_t>(ack.left.size()));
  for (const std::int64_t word : ack.left) out.i64(word);
}

}  // namespace

bool PendingAcks::has_room(std::size_t words) const noexcept {
  return words_ + words <= kMaxPendingWords;
}

bool PendingAcks::conflicts(const PendingAck& ack, const AckState& acks) const {
  if (ack.cumulative) {
    if (ack.ordinal < acks.mark()) return true;
    if (!cumulative_) return false;
    if (cumulative_->transaction != ack.transaction || ack.ordinal < cumulative_->ordinal) return true;
    if (ack.ordinal > cumulative_->ordinal || cumulative_->left.empty())
      return ack.ordinal == cumulative_->ordinal;
    return !ack.left.empty() && count_unacked(ack.left) >= count_unacked(cumulative_->left);
  }
  if (acks.is_acked(ack.ordinal)) return true;
  const AckSet* const unacked = acks.left_of(ack.ordinal);
  if (unacked != nullptr && (ack.left.empty() || overlaps(ack, *unacked))) return true;
  const std::vector<PendingAck>* const others = of_entry(ack.ordinal);
  return others != nullptr && std::any_of(others->begin(), others->end(), [&ack](const PendingAck& other) {
           // Clients that do not say the size of a batch acknowledge its last message as the whole entry.
           if (ack.left.empty() && !other.left.empty()) return other.transaction != ack.transaction;
           return other.left.empty() || overlaps(ack, other.left);
         });
}

void PendingAcks::add(PendingAck ack) {
  if (ack.cumulative) {
    cumulative_ = std::move(ack);
    return;
  }
  words_ += words_of(ack);
  ordinals_[ack.transaction].insert(ack.ordinal);
  std::vector<PendingAck>& entry = individual_[ack.ordinal];
  entry.push_back(std::move(ack));
}

std::vector<PendingAck> PendingAcks::take(const TxnId& id) {
  std::vector<PendingAck> taken;
  if (const auto own = ordinals_.extract(id)) {
    for (const std::int64_t ordinal : own.mapped()) {
      auto entry = individual_.extract(ordinal);
      for (PendingAck& ack : entry.mapped()) {
        if (ack.transaction == id) words_ -= words_of(ack);
        (ack.transaction == id ? taken : individual_[ordinal]).push_back(std::move(ack));
      }
    }
  }
  if (cumulative_ && cumulative_->transaction == id)
    taken.push_back(*std::exchange(cumulative_, std::nullopt));
  return taken;
}

const std::vector<PendingAck>* PendingAcks::of_entry(std::int64_t ordinal) const {
  const auto found = individual_.find(ordinal);
  return found == individual_.end() ? nullptr : &found->second;
}

std::set<TxnId> PendingAcks::transactions() const {
  std::set<TxnId> ids;
  for (const auto& [id, ordinals] : ordinals_) ids.insert(id);
  if (cumulative_) ids.insert(cumulative_->transaction);
  return ids;
}

void PendingAcks::encode(ByteWriter& out) const {
  for (const auto& [ordinal, entry] : individual_) {
    for (const PendingAck& ack : entry) encode_one(ack, out);
  }
  if (cumulative_) encode_one(*cumulative_, out);
  out.u8(0);
}

void PendingAcks::decode(ByteReader& in) {
  for (std::uint8_t kind = in.u8(); kind != 0 && in.ok(); kind = in.u8()) {
    PendingAck ack;
    ack.cumulative = kind == 2;
    ack.transaction.coordinator = in.u64();
    ack.transaction.sequence = in.u64();
    ack.ordinal = in.i64();
    ack.batch_size = in.i32();
    for (std::uint32_t words = in.u32(); words > 0 && in.ok(); --words) ack.left.push_back(in.i64());
    add(std::move(ack));
  }
}

}  // namespace wt::pulsar
