// How often each position of a partition has been delivered.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace wt::cluster::deliveries {

// The offsets, or Pulsar's entries, in [first, end).
struct Range {
  std::int64_t first = 0;
  std::int64_t end = 0;

  friend bool operator==(const Range&, const Range&) = default;
};
// They ascend, and neither overlap nor touch.
using Ranges = std::vector<Range>;

// Appends a range that begins in or behind the last one. An empty one is left out.
void append(Ranges& ranges, Range range);
Ranges without(const Ranges& ranges, const Ranges& removed);

class RangeCounts {
 public:
  static constexpr std::size_t kMostRuns = 256;
  struct Run {
    Range range;
    std::int64_t times = 0;

    friend bool operator==(const Run&, const Run&) = default;
  };

  // Returns whether a part of the range has been counted before.
  bool add(Range range);
  // Forgets the positions from `end` on.
  void truncate(std::int64_t end);

  const std::vector<Run>& runs() const noexcept { return runs_; }
  Ranges covered() const;
  // Beyond the limit, low runs are dropped, and first those that came once. So a count before this position
  // may be too low, and none is ever too high.
  std::int64_t exact_from() const noexcept { return exact_from_; }

 private:
  bool overlay(Range range);
  void drop_surplus();

  std::vector<Run> runs_;  // They ascend, and those that touch differ in their times.
  std::int64_t exact_from_ = 0;
};

}  // namespace wt::cluster::deliveries
