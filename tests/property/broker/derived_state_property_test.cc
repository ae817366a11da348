// What is known of a log does not depend on how it came to be known: entry by entry, or from any checkpoint.
#include <rapidcheck.h>
#include <vector>

#include "sim/broker/derived_state.h"
#include "tests/catch.h"

namespace wt::broker::derived_state_property_test {
namespace {

// Some equal entries, and what happens before them.
struct Step {
  std::int64_t producer;
  std::int32_t records;
  std::int64_t timestamp;
  int kind;  // 0: transactional, 1: a marker, else plain
  int copies;
  bool begins_epoch;
  std::int64_t trims;  // by so many offsets
};

rc::Gen<Step> arbitrary_step() {
  using rc::gen::element;
  using rc::gen::inRange;
  return rc::gen::apply(
      [](std::int64_t producer, std::int32_t records, std::int64_t timestamp, int kind, int copies, int epoch,
         std::int64_t trims) { return Step{producer, records, timestamp, kind, copies, epoch == 0, trims}; },
      inRange<std::int64_t>(-1, 3), inRange(1, 5), inRange<std::int64_t>(-1, 5000), inRange(0, 8),
      element(1, 1, 1, 1, 3, 70, 700), inRange(0, 4), element<std::int64_t>(0, 0, 0, 1, 7, 200, 100'000));
}

struct Log {
  std::vector<formats::Entry> entries;
  std::int32_t epoch = 0;
  std::int64_t start = 0;

  std::int64_t end() const { return entries.empty() ? 0 : entries.back().header.next_offset(); }
  void add(const Step& step) {
    formats::Entry entry;
    formats::EntryHeader& header = entry.header;
    header.base_offset = end();
    header.record_count = step.records;
    header.leader_epoch = epoch;
    header.max_timestamp = step.timestamp;
    header.append_time_ms = 10 * static_cast<std::int64_t>(entries.size());
    header.producer_id = step.producer;
    header.producer_epoch = step.producer < 0 ? std::int16_t{-1} : std::int16_t{0};
    header.control = step.kind == 1 && step.producer >= 0;
    header.transactional = step.kind <= 1 && step.producer >= 0;
    header.base_sequence = step.producer < 0 || header.control ? -1 : 0;
    entry.payload = Slice::copy_of(std::string(static_cast<std::size_t>(step.records) * 10, 'x'));
    entries.push_back(std::move(entry));
  }
  // From what is known already to what the whole log tells.
  std::uint32_t digest_from(DerivedState state) const {
    for (const formats::Entry& entry : entries) {
      if (entry.header.base_offset >= state.end_offset()) state.apply(entry);
    }
    state.trim(start);
    return state.digest();
  }
};

DerivedState fresh() {
  SegmentLimits limits;
  limits.segment_bytes = 500;
  limits.segment_ms = 3000;
  DerivedState state;
  state.set_segment_limits(limits);
  return state;
}

}  // namespace

TEST_CASE("at every offset a state from any checkpoint equals that of a full replay", "[merge]") {
  const bool ok = rc::check("checkpoints", [] {
    const auto steps = *rc::gen::resize(25, rc::gen::container<std::vector<Step>>(arbitrary_step()));
    Log log;
    DerivedState live = fresh();
    std::vector<Slice> checkpoints;
    for (const Step& step : steps) {
      if (step.begins_epoch) live.begin_epoch(++log.epoch);
      for (int i = 0; i < step.copies; ++i) {
        log.add(step);
        live.apply(log.entries.back());
      }
      // A checkpoint is written before its log is trimmed.
      checkpoints.push_back(live.encode());
      log.start = std::min(log.start + step.trims, log.end());
      live.trim(log.start);
      const std::uint32_t expected = log.digest_from(fresh());
      RC_ASSERT(live.digest() == expected);
      for (const Slice& checkpoint : checkpoints) {
        DerivedState restored = fresh();
        RC_ASSERT(restored.decode(checkpoint));
        RC_ASSERT(log.digest_from(std::move(restored)) == expected);
      }
    }
  });
  CHECK(ok);
}

TEST_CASE("it is the same for a log so long that old entries are known in stretches only") {
  Log log;
  DerivedState live = fresh();
  std::vector<Slice> checkpoints;
  for (std::int64_t i = 0; i < 40'000; ++i) {
    log.add({i % 3, 1, 1000 + i * 7919 % 5000, static_cast<int>(i % 11), 1, false, 0});
    live.apply(log.entries.back());
    if (i % 9001 == 9000) checkpoints.push_back(live.encode());
    if (i % 7001 != 7000) continue;
    log.start = i / 2;
    live.trim(log.start);
  }
  const std::uint32_t expected = log.digest_from(fresh());
  CHECK(live.digest() == expected);
  REQUIRE(checkpoints.size() == 4);
  for (const Slice& checkpoint : checkpoints) {
    DerivedState restored = fresh();
    REQUIRE(restored.decode(checkpoint));
    CHECK(log.digest_from(std::move(restored)) == expected);
  }
}

TEST_CASE("bytes that are no checkpoint leave an empty state") {
  DerivedState live = fresh();
  Log log;
  log.add({1, 3, 100, 0, 1, false, 0});
  live.apply(log.entries.back());
  const Slice whole = live.encode();
  DerivedState state = fresh();
  for (std::size_t size = 0; size < whole.size(); ++size) {
    CHECK_FALSE(state.decode(whole.sub(0, size)));
    CHECK(state.end_offset() == 0);
  }
  CHECK(state.decode(whole));
  CHECK(state.end_offset() == 3);
}

}  // namespace wt::broker::derived_state_property_test
