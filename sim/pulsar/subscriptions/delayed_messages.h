// Messages that a producer wants to be delivered later. Subscriptions with several active consumers keep to
// it; only positions are kept, so that a million of them cost little.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/formats/slice.h"

namespace wt::pulsar {

// When a message may be delivered at the earliest, or 0. `entry` as it is stored: metadata first. Looks for
// that field alone, for every message is asked.
std::int64_t deliver_at_ms(const Slice& entry);

// Pulsar keeps the times only as precisely as its tick. Unless it is strict, it delivers a tick early.
struct DelayTick {
  std::int64_t tick_ms = 0;
  bool is_strict = false;
  std::int64_t wheel_ms = 1;  // The broker's timer wheel turns this often, whatever a policy says.

  // A message for this time or an earlier one is not delayed at all.
  std::int64_t cutoff_ms(std::int64_t now_ms) const { return is_strict ? now_ms : now_ms + tick_ms; }
  // Returns the time under which a message waits.
  std::int64_t rounded_ms(std::int64_t deliver_at_ms) const;
  // Returns the latest such time that is due.
  std::int64_t due_ms(std::int64_t now_ms) const;
  // Returns when a timer for that time fires.
  std::int64_t firing_ms(std::int64_t time_ms) const;
};

class DelayedMessages {
 public:
  void add(std::int64_t due_ms, std::int64_t ordinal);
  // These forget messages that were acknowledged, skipped or expired before their time.
  void erase(std::int64_t ordinal);
  void erase_before(std::int64_t ordinal);
  void clear();
  std::size_t size() const noexcept { return waiting_.size(); }
  std::optional<std::int64_t> next_due_ms() const;
  bool is_due(std::int64_t now_ms) const { return next_due_ms().value_or(now_ms + 1) <= now_ms; }
  // The first one that is due, by time and then by position; it is forgotten.
  std::optional<std::int64_t> take(std::int64_t now_ms);

 private:
  std::set<std::pair<std::int64_t, std::int64_t>> waiting_;  // time, ordinal
  std::map<std::int64_t, std::int64_t> due_ms_;              // The same, by ordinal.
};

}  // namespace wt::pulsar
