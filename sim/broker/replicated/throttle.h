// One of a broker's two replication throttles, for what it sends as a leader or receives as a follower.
//
// Transfers take place in rounds. Each replica may move a second's worth of bytes, and the round ends when
// the rate has paid for all of them. A transfer is therefore never finished before its size divided by the
// rate.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>

#include "sim/kernel/process.h"

namespace wt::broker::replicated {

inline constexpr std::size_t kReplicaFetch_bytes = std::size_t{1} << 20;  // Kafka's replica.fetch.max.bytes

class Throttle {
 public:
  Throttle(Process& process, std::function<void()> on_round_end);
  Throttle(const Throttle&) = delete;
  Throttle& operator=(const Throttle&) = delete;
  ~Throttle() { process_.cancel(timer_); }

  // The rate is in bytes per second. It also applies to the bytes that are not paid for yet.
  void set_rate(std::optional<std::int64_t> rate);
  bool is_on() const noexcept { return rate_.has_value(); }
  // Returns how much one replica may move in one round. A larger batch still moves whole.
  std::size_t portion_bytes() const;
  // Counts a transfer, and returns the round for whose end the replica has to wait.
  std::uint64_t charge(std::int64_t size_bytes);
  std::uint64_t round() const noexcept { return round_; }

 private:
  std::int64_t unpaid_bytes() const;
  void owe(std::int64_t size_bytes);
  void end_round();
  static void on_timer(void* throttle, std::uint64_t);

  Process& process_;
  const std::function<void()> on_round_end_;
  std::optional<std::int64_t> rate_;
  std::uint64_t round_ = 1;
  EventId timer_;
  TimeNs paid_at_ns_ = 0;
  TimeNs cut_short_at_ns_ = -1;
};

}  // namespace wt::broker::replicated
