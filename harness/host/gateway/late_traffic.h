// Under `wavetank test --max-delay`, this holds back requests and responses as a slow network would. Fault
// rules could not do that, because a test sees and removes them, and their delays never end on a frozen
// clock.
#pragma once

#include <deque>
#include <map>
#include <vector>

#include "harness/core/runner/runner.h"
#include "harness/host/gateway/frame_scanner.h"
#include "harness/host/system/clock_link.h"

namespace wt::harness {

class LateTraffic {
 public:
  // The brokers' own work can lag only if the clock flows, and control calls can wait.
  LateTraffic(const PauseLink& pauses, Runner& runner, WallClock& wall, bool can_lag)
      : pauses_(pauses), runner_(runner), wall_(wall), can_lag_(can_lag) {}

  void add(ConnectionId connection, bool is_kafka) { links_[connection].is_kafka = is_kafka; }
  void remove(ConnectionId connection) { links_.erase(connection); }
  void clear() { links_.clear(); }

  // Both replace what has come with what is due. Each direction of a connection keeps its order.
  void pass(std::vector<ConnectionInput>& inputs);
  void pass(std::vector<Output>& outputs);
  // Returns the wall time until something is due, or kNever_ns.
  DurationNs wait_ns() const;
  // Unlike a client, a control call does not retry, so it waits until the brokers have caught up.
  bool holds_calls() const { return lags_until_ns_ != 0 && wall_.monotonic_ns() < lags_until_ns_; }

 private:
  template <class Item>
  struct Direction {
    FrameScanner frames;
    std::deque<Item> held;
    std::size_t held_bytes = 0;
    TimeNs due_ns = 0;

    void hold(Item item, std::size_t size_bytes, TimeNs until_ns);
    void release(TimeNs now_ns, std::vector<Item>& due);
  };
  struct Link {
    bool is_kafka = false;
    Direction<ConnectionInput> in;
    Direction<Output> out;
    std::deque<std::pair<std::int32_t, const char*>> unanswered;  // Kafka's correlation ids and APIs
  };

  DurationNs pass_request(Link& link, const FrameScanner::Head& head, std::span<const std::uint8_t> frame);
  DurationNs pass_response(Link& link, const FrameScanner::Head& head) const;

  const PauseLink& pauses_;
  Runner& runner_;
  WallClock& wall_;
  const bool can_lag_;
  TimeNs lags_until_ns_ = 0;
  std::map<ConnectionId, Link> links_;
};

}  // namespace wt::harness
