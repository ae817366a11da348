#include "sim/broker/replicated/throttle.h"

#include <algorithm>
#include <utility>

namespace wt::broker::replicated {
namespace {

// These limits keep the arithmetic in microseconds within 64 bits.
constexpr std::int64_t kMaxThrottleRate = 1'000'000'000'000;
constexpr std::int64_t kMaxUnpaid_bytes = 4'000'000'000;
constexpr DurationNs kThrottleTick_ns = 1'000;
constexpr std::int64_t kThrottleTicksPerSecond = kSecond_ns / kThrottleTick_ns;

}  // namespace

Throttle::Throttle(Process& process, std::function<void()> on_round_end)
    : process_(process), on_round_end_(std::move(on_round_end)) {}

void Throttle::set_rate(std::optional<std::int64_t> rate) {
  if (rate) rate = std::clamp<std::int64_t>(*rate, 1, kMaxThrottleRate);
  if (rate == rate_) return;
  const std::int64_t unpaid = unpaid_bytes();
  rate_ = rate;
  if (!timer_) return;
  if (!rate_) return end_round();
  owe(unpaid);
}

// A reset of the cluster ends each round at once, and needs few of them with large portions.
std::size_t Throttle::portion_bytes() const {
  if (cut_short_at_ns_ == process_.now()) return kReplicaFetch_bytes;
  return static_cast<std::size_t>(std::min<std::int64_t>(*rate_, kReplicaFetch_bytes));
}

std::uint64_t Throttle::charge(std::int64_t size_bytes) {
  owe(unpaid_bytes() + size_bytes);
  return round_;
}

std::int64_t Throttle::unpaid_bytes() const {
  if (!timer_) return 0;
  const std::int64_t ticks = std::max<DurationNs>(0, paid_at_ns_ - process_.now()) / kThrottleTick_ns;
  return ticks * *rate_ / kThrottleTicksPerSecond;
}

void Throttle::owe(std::int64_t size_bytes) {
  const std::int64_t ticks = std::min(size_bytes, kMaxUnpaid_bytes) * kThrottleTicksPerSecond / *rate_;
  paid_at_ns_ = saturating_add(process_.now(), ticks * kThrottleTick_ns);
  process_.cancel(timer_);
  timer_ = process_.schedule_at(paid_at_ns_, TimerKind::backoff, &Throttle::on_timer, this);
}

void Throttle::end_round() {
  process_.cancel(timer_);
  ++round_;
  on_round_end_();
}

void Throttle::on_timer(void* throttle, std::uint64_t) {
  auto& self = *static_cast<Throttle*>(throttle);
  self.timer_ = {};
  if (self.process_.now() < self.paid_at_ns_) self.cut_short_at_ns_ = self.process_.now();
  self.end_round();
}

}  // namespace wt::broker::replicated
