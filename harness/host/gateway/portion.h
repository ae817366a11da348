// How much of what one client sends is worked on at a time.
//
// All that came in is worked off before anybody gets an answer, so the client that sends most would set the
// latency of all. What a byte costs depends on the request: thirty bytes can ask for ten thousand partitions,
// or be a part of one record. So each connection learns what its own bytes cost, and gives in as many at a
// time as take about kAim_ns. How input is cut is in the recording; a replay does not look at any clock.
#pragma once

#include <algorithm>

#include "sim/kernel/time.h"

namespace wt::harness {

class Portion {
 public:
  static constexpr DurationNs kAim_ns = 150 * kMicrosecond_ns;
  static constexpr std::size_t kFirst_bytes = 32;
  static constexpr std::size_t kLeast_bytes = 16;
  static constexpr std::size_t kSmallFrame_bytes = 2048;

  std::size_t size_bytes() const noexcept { return size_bytes_; }
  // The same for a client whose frames have this size. Cutting a small frame only adds reads, because all its
  // work comes at its end. One more byte shows whether anything follows.
  std::size_t size_bytes(std::size_t frame_bytes) const noexcept {
    return frame_bytes < kSmallFrame_bytes ? std::max(size_bytes_, frame_bytes + 1) : size_bytes_;
  }

  // So many bytes took so long on the wall clock. Costs of before count less and less. A part of a frame
  // costs nothing until its end comes, so a portion grows by steps.
  void worked(std::size_t size_bytes, DurationNs work_ns, std::size_t most_bytes) noexcept {
    constexpr double kKept = 0.75;
    constexpr std::size_t kGrowth = 4;
    spent_ns_ = spent_ns_ * kKept + static_cast<double>(std::max<DurationNs>(work_ns, 1));
    spent_bytes_ = spent_bytes_ * kKept + static_cast<double>(size_bytes);
    const double wanted_bytes = static_cast<double>(kAim_ns) * spent_bytes_ / spent_ns_;
    const std::size_t limit_bytes = std::min(size_bytes_ * kGrowth, most_bytes);
    size_bytes_ = wanted_bytes >= static_cast<double>(limit_bytes)
                      ? limit_bytes
                      : std::max(kLeast_bytes, static_cast<std::size_t>(wanted_bytes));
  }

 private:
  std::size_t size_bytes_ = kFirst_bytes;
  double spent_ns_ = 0;
  double spent_bytes_ = 0;
};

}  // namespace wt::harness
