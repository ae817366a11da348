// The counts of deliveries against a model, which has one number for each position.
#include "sim/cluster/deliveries/range_counts.h"

#include <rapidcheck.h>

#include <map>

#include "tests/catch.h"

namespace wt::cluster::deliveries {
namespace {

using Counts = std::map<std::int64_t, std::int64_t>;

Counts expanded(const RangeCounts& counts) {
  Counts out;
  for (const auto& [range, times] : counts.runs()) {
    RC_ASSERT(range.first < range.end);
    if (!out.empty()) RC_ASSERT(out.rbegin()->first < range.first);
    for (std::int64_t at = range.first; at < range.end; ++at) out[at] = times;
  }
  return out;
}

Range drawn_range(std::int64_t positions) {
  const std::int64_t first = *rc::gen::resize(100, rc::gen::inRange<std::int64_t>(0, positions));
  return {first, first + *rc::gen::inRange<std::int64_t>(0, 9)};
}

}  // namespace

TEST_CASE("the counts of deliveries are exact while they fit") {
  REQUIRE(rc::check([] {
    RangeCounts counts;
    Counts model;
    for (int step = *rc::gen::inRange(1, 60); step > 0; --step) {
      const Range range = drawn_range(50);
      if (step % 13 == 0) {
        counts.truncate(range.first);
        model.erase(model.lower_bound(range.first), model.end());
        continue;
      }
      bool repeats = false;
      for (std::int64_t at = range.first; at < range.end; ++at) repeats = ++model[at] > 1 || repeats;
      RC_ASSERT(counts.add(range) == repeats);
    }
    RC_ASSERT(expanded(counts) == model);
    RC_ASSERT(counts.exact_from() == 0);

    Ranges wanted;
    for (std::int64_t at = 10; at < 40; ++at) append(wanted, {at, model.contains(at) ? at : at + 1});
    RC_ASSERT(without({{10, 40}}, counts.covered()) == wanted);
  }));
}

TEST_CASE("beyond their limit, counts of deliveries are never too high, and exact from a known position") {
  RangeCounts counts;
  Counts model;
  for (std::int64_t step = 0; step < 3000; ++step) {
    const std::int64_t first = step * 7919 % 4001;
    counts.add({first, first + 2});
    ++model[first];
    ++model[first + 1];
    REQUIRE(counts.runs().size() <= RangeCounts::kMostRuns);
  }
  REQUIRE(counts.exact_from() > 0);
  Counts kept;
  for (const auto& [range, times] : counts.runs()) {
    for (std::int64_t at = range.first; at < range.end; ++at) kept[at] = times;
  }
  for (const auto& [at, times] : model)
    REQUIRE((at < counts.exact_from() ? kept[at] <= times : kept[at] == times));
}

TEST_CASE("a repeat outlasts the scattered single deliveries that follow it") {
  RangeCounts counts;
  counts.add({0, 2});
  counts.add({0, 2});
  for (std::int64_t at = 4; at < 4000; at += 2) counts.add({at, at + 1});
  CHECK(counts.runs().front() == RangeCounts::Run{{0, 2}, 2});
}

}  // namespace wt::cluster::deliveries
