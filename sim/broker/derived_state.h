// All that a leader knows from its partition's log: producers, leader epochs, entries, segments.
//
// It follows from the entries and from where the log starts, whoever reads them and when. So a checkpoint of
// it together with the entries behind the checkpoint is as good as the whole log, and better where the log
// was trimmed or compacted: producers outlive their records.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "sim/broker/entry_index.h"
#include "sim/broker/epoch_cache.h"
#include "sim/broker/producer_state.h"
#include "sim/broker/publisher_states.h"
#include "sim/broker/segments.h"
#include "sim/broker/transactions.h"
#include "sim/formats/records/entry.h"
#include "sim/formats/records/record.h"

namespace wt::broker {

// What a control entry says; nothing for every other one, and for one that was emptied.
std::optional<formats::ControlMarker> marker_in(const formats::Entry& entry);

// What is known of the beginning of a log that was compacted, instead of what was known before.
struct CompactedState {
  std::int64_t end = 0;
  EntryIndex entries;                 // that are left
  Segments segments;                  // as they are now
  std::vector<std::int64_t> aborted;  // markers of transactions that readers are still told of

  Slice encode() const;
  // Into an empty one. False when the bytes are something else.
  bool decode(const Slice& bytes);
};

class DerivedState {
 public:
  // How entries are cut into segments from now on, and which segments may go.
  void set_segment_limits(const SegmentLimits& limits) { limits_ = limits; }
  // Takes in the next entry of the log.
  void apply(const formats::Entry& entry);
  // A leader begins to write behind what is known.
  void begin_epoch(std::int32_t leader_epoch) { epochs_.assign(leader_epoch, end_offset()); }
  // The leader becomes a follower.
  void end_epoch() { epochs_.drop_unused(end_offset()); }
  // The log starts here now; segments stay until retention lets go of them.
  void trim(std::int64_t log_start);
  void trim_segments(std::int64_t offset) { segments_.trim(offset); }
  // The log is compacted up to there now. To be done again is harmless.
  void replace_before(const CompactedState& compacted);
  // What is below can be read; see TransactionIndex.
  void show_below(std::int64_t high_watermark) { transactions_.show_below(high_watermark); }
  void expire_producers(std::int64_t now_ms, std::int64_t expiration_ms,
                        const PublisherStates::InUse& in_use) {
    producers_.expire(now_ms, expiration_ms);
    publishers_.expire(now_ms, kPublisherExpiration_ms, in_use);
  }
  // See ProducerStates::take_before. Their open transactions go with them.
  ProducerStates take_producers_before(std::int64_t offset);
  // As if there was no log; the limits stay.
  void clear();

  // Where the entries that were taken in end.
  std::int64_t end_offset() const noexcept { return entries_.end_offset(); }
  // See Segments::kept_from; there must be a segment.
  std::int64_t kept_from(std::int64_t now_ms, std::int64_t log_start, std::int64_t high_watermark) const {
    return segments_.kept_from(limits_, now_ms, log_start, high_watermark);
  }
  // Up to where the log is compacted.
  std::int64_t clean_end() const noexcept { return clean_end_; }
  bool has_dirt() const noexcept { return segments_.has_dirt(clean_end_); }
  // See Segments::cleanable.
  Cleanable cleanable(const CleaningLimits& limits, std::int64_t log_start, std::int64_t last_stable,
                      std::int64_t now_ms) const {
    return segments_.cleanable(limits, std::max(clean_end_, log_start), last_stable, now_ms);
  }
  Segments emptied_segments(std::int64_t end) const { return segments_.emptied(end, limits_); }
  const ProducerStates& producers() const noexcept { return producers_; }
  const PublisherStates& publishers() const noexcept { return publishers_; }
  const TransactionIndex& transactions() const noexcept { return transactions_; }
  const EpochCache& epochs() const noexcept { return epochs_; }
  const EntryIndex& entries() const noexcept { return entries_; }
  const Segments& segments() const noexcept { return segments_; }

  Slice encode() const;
  // Becomes what was encoded; empty and false when the bytes are something else.
  bool decode(const Slice& bytes);
  // Equal for states that know the same.
  std::uint32_t digest() const;

 private:
  void apply_to_transactions(const formats::EntryHeader& header,
                             const std::optional<formats::ControlMarker>& marker);

  static constexpr std::int64_t kPublisherExpiration_ms = 6 * 3'600'000;

  ProducerStates producers_;
  PublisherStates publishers_;
  TransactionIndex transactions_;
  EpochCache epochs_;
  EntryIndex entries_;
  Segments segments_;
  std::int64_t clean_end_ = 0;
  SegmentLimits limits_;
};

}  // namespace wt::broker
