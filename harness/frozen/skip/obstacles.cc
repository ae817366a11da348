#include "harness/frozen/skip/obstacles.h"

#include <algorithm>

namespace wt::harness::skip {

void BlameLog::add(const Obstacle& cause, DurationNs real_ns) {
  if (causes_.size() >= ObstacleLog::kMostKeys && !causes_.contains(cause.key)) return;
  auto& [total_ns, sentence] = causes_[cause.key];
  total_ns += real_ns;
  sentence = cause.sentence;
}

std::string BlameLog::culprit(DurationNs skipped_ns, DurationNs real_ns) const {
  constexpr DurationNs kShortRun_ns = 2 * kSecond_ns;
  constexpr int kGoodSpeedup = 10;
  if (causes_.empty() || real_ns < kShortRun_ns || (skipped_ns + real_ns) / real_ns >= kGoodSpeedup)
    return "";
  const auto is_smaller = [](const auto& a, const auto& b) { return a.second < b.second; };
  return std::max_element(causes_.begin(), causes_.end(), is_smaller)->second.second;
}

bool ObstacleLog::add_delay(const std::string& key, DurationNs delay_ns, DurationNs extra_patience_ns) {
  if (delays_ns_.size() >= kMostKeys && !delays_ns_.contains(key)) return false;
  DurationNs& total_ns = delays_ns_[key];
  if (total_ns == kNever_ns) return false;
  total_ns += delay_ns;
  if (total_ns < kObstaclePatience_ns + extra_patience_ns) return false;
  total_ns = kNever_ns;
  return true;
}

std::optional<Obstacle> ObstacleLog::add_busy_time(const Obstacle& thread, DurationNs busy_ns) {
  if (busy_threads_.size() < kMostKeys || busy_threads_.contains(thread.key)) {
    BusyThread& known = busy_threads_[thread.key];
    known.sentence = thread.sentence;
    known.busy_ns += busy_ns;
  }
  busy_ns_ += busy_ns;
  if (busy_ns_ < kBusyPatience_ns) return std::nullopt;
  const auto busiest =
      std::max_element(busy_threads_.begin(), busy_threads_.end(),
                       [](const auto& a, const auto& b) { return a.second.busy_ns < b.second.busy_ns; });
  Obstacle found{busiest->first, busiest->second.sentence};
  note_idle();
  if (!is_new(found.key)) return std::nullopt;
  return found;
}

void ObstacleLog::note_idle() {
  busy_threads_.clear();
  busy_ns_ = 0;
}

}  // namespace wt::harness::skip
