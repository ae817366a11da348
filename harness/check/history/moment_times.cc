#include "harness/check/history/moment_times.h"

#include <algorithm>
#include <iterator>

#include "harness/check/history/findings.h"

namespace wt::clients {

void MomentTimes::note(History::Moment last, std::int64_t now_ms) {
  if (!samples_.empty() && samples_.back().time_ms == now_ms) {
    samples_.back().latest = last;
  } else if (samples_.size() > 1 && samples_[samples_.size() - 2].latest == last) {
    // While nothing happens, only the first and the last time say anything.
    samples_.back().time_ms = now_ms;
  } else {
    samples_.push_back({now_ms, last, last});
  }
}

bool MomentTimes::may_span(History::Moment from, History::Moment until, std::int64_t duration_ms) const {
  const auto begin = std::ranges::lower_bound(samples_, from, {}, &Sample::first);
  if (begin == samples_.begin()) return true;
  const auto end = std::ranges::lower_bound(samples_, until, {}, &Sample::latest);
  return (end == samples_.end() ? samples_.back() : *end).time_ms - std::prev(begin)->time_ms >= duration_ms;
}

History::Moment MomentTimes::first_after(std::int64_t time_ms) const {
  const auto later = std::ranges::upper_bound(samples_, time_ms, {}, &Sample::time_ms);
  return later == samples_.end() ? kEndOfRun : later->first + 1;
}

}  // namespace wt::clients
