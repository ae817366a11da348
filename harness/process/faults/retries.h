// The retries of a service during an outage, which decide how long that lasts.
#pragma once

#include <algorithm>
#include <cstdint>

#include "sim/kernel/time.h"

namespace wt::harness::faults {

class Retries {
 public:
  // A service that has retried for so long, or so often, is taken to retry for ever.
  static constexpr DurationNs kLongest_ns = 10 * kMinute_ns;
  static constexpr std::uint64_t kMost = 200;

  // An outage with a deploy only keeps work in flight. It ends within the grace period of a stop.
  static constexpr DurationNs kWithDeploy_ns = 20 * kSecond_ns;

  explicit Retries(TimeNs began_ns = 0) : began_ns_(began_ns), last_ns_(began_ns) {}

  void note(TimeNs now_ns, std::uint64_t count = 1) {
    longest_pause_ns_ = std::max(longest_pause_ns_, now_ns - last_ns_);
    last_ns_ = now_ns;
    count_ += count;
  }
  // The service has given up if it does not retry by then. A backoff rarely more than triples.
  TimeNs given_up_ns(DurationNs least_pause_ns) const {
    return last_ns_ + std::max(least_pause_ns, 3 * longest_pause_ns_ + kSecond_ns);
  }
  // Retries prolong the outage until then at most.
  TimeNs bound_ns() const { return count_ >= kMost ? last_ns_ : began_ns_ + kLongest_ns; }

 private:
  TimeNs began_ns_;
  TimeNs last_ns_;
  DurationNs longest_pause_ns_ = 0;
  std::uint64_t count_ = 0;
};

}  // namespace wt::harness::faults
