#include "sim/cluster/deliveries/range_counts.h"

#include <algorithm>

namespace wt::cluster::deliveries {
namespace {

void append_run(std::vector<RangeCounts::Run>& runs, Range range, std::int64_t times) {
  if (range.first >= range.end) return;
  if (!runs.empty() && runs.back().range.end == range.first && runs.back().times == times) {
    runs.back().range.end = range.end;
  } else {
    runs.push_back({range, times});
  }
}

}  // namespace

void append(Ranges& ranges, Range range) {
  if (range.first >= range.end) return;
  if (!ranges.empty() && ranges.back().end >= range.first) {
    ranges.back().end = std::max(ranges.back().end, range.end);
  } else {
    ranges.push_back(range);
  }
}

Ranges without(const Ranges& ranges, const Ranges& removed) {
  Ranges left;
  for (Range range : ranges) {
    auto cut = std::ranges::upper_bound(removed, range.first, {}, &Range::end);
    for (; cut != removed.end() && cut->first < range.end; ++cut) {
      append(left, {range.first, cut->first});
      range.first = cut->end;
    }
    append(left, range);
  }
  return left;
}

bool RangeCounts::add(Range range) {
  if (range.first >= range.end) return false;
  bool repeats = false;
  if (runs_.empty() || runs_.back().range.end <= range.first) {
    append_run(runs_, range, 1);
  } else {
    repeats = overlay(range);
  }
  if (runs_.size() > kMostRuns) drop_surplus();
  return repeats;
}

bool RangeCounts::overlay(Range range) {
  std::vector<Run> merged;
  merged.reserve(runs_.size() + 2);
  bool repeats = false;
  std::int64_t next = range.first;
  for (const auto& [old, times] : runs_) {
    const Range both{std::max(old.first, range.first), std::min(old.end, range.end)};
    append_run(merged, {next, std::min(old.first, range.end)}, 1);
    append_run(merged, {old.first, std::min(old.end, range.first)}, times);
    append_run(merged, both, times + 1);
    append_run(merged, {std::max(old.first, range.end), old.end}, times);
    repeats = repeats || both.first < both.end;
    next = std::max(next, old.end);
  }
  append_run(merged, {next, range.end}, 1);
  runs_ = std::move(merged);
  return repeats;
}

// Dropping a quarter at once keeps the cost of a delivery constant.
void RangeCounts::drop_surplus() {
  std::size_t surplus = runs_.size() - kMostRuns * 3 / 4;
  const std::int64_t latest = runs_.back().range.first;
  for (const bool spares_repeats : {true, false}) {
    std::erase_if(runs_, [&](const Run& run) {
      if (surplus == 0 || run.range.first == latest || (spares_repeats && run.times > 1)) return false;
      --surplus;
      exact_from_ = std::max(exact_from_, run.range.end);
      return true;
    });
  }
}

void RangeCounts::truncate(std::int64_t end) {
  std::erase_if(runs_, [end](const Run& run) { return run.range.first >= end; });
  if (!runs_.empty()) runs_.back().range.end = std::min(runs_.back().range.end, end);
}

Ranges RangeCounts::covered() const {
  Ranges ranges;
  for (const Run& run : runs_) append(ranges, run.range);
  return ranges;
}

}  // namespace wt::cluster::deliveries
