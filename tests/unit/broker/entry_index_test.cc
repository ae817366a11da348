#include "sim/broker/entry_index.h"
#include "tests/catch.h"

namespace entry_index_test {

using namespace wt;
using wt::broker::EntryIndex;
using Stretch = wt::broker::EntryIndex::Stretch;

namespace {

void add(EntryIndex& index, std::int64_t timestamp_ms, std::int64_t size_bytes = 100,
         std::int32_t records = 10) {
  formats::EntryHeader entry;
  entry.base_offset = index.end_offset();
  entry.record_count = records;
  entry.max_timestamp = timestamp_ms;
  index.add(entry, size_bytes);
}

// Offsets 0, 10, 20, 30 with times that go up and down.
EntryIndex zigzag() {
  EntryIndex index;
  add(index, 100, 1000);
  add(index, 300, 70);
  add(index, 200, 500);
  add(index, 300, 9);
  return index;
}

// A hundred thousand entries of one record, each a millisecond later; one in the middle is far ahead.
constexpr std::int64_t kMany = 100'000;
constexpr std::int64_t kAhead = 40'010;
EntryIndex many() {
  EntryIndex index;
  for (std::int64_t i = 0; i < kMany; ++i) add(index, i == kAhead ? 2 * kMany : i, 100, 1);
  return index;
}

}  // namespace

TEST_CASE("the first entry at or after a time is found, however the times go") {
  const EntryIndex index = zigzag();
  CHECK(index.find(0, 0) == Stretch{0, 10});
  CHECK(index.find(0, 100) == Stretch{0, 10});
  CHECK(index.find(0, 101) == Stretch{10, 20});
  CHECK(index.find(0, 300) == Stretch{10, 20});
  CHECK_FALSE(index.find(0, 301));
  CHECK_FALSE(EntryIndex().find(0, 0));
}

TEST_CASE("the search goes on behind an entry") {
  const EntryIndex index = zigzag();
  CHECK(index.find(15, 0) == Stretch{10, 20});
  CHECK(index.find(20, 200) == Stretch{20, 30});
  CHECK(index.find(20, 201) == Stretch{30, 40});
  CHECK_FALSE(index.find(40, 0));
  CHECK(index.largest_timestamp(0) == 300);
  CHECK(index.largest_timestamp(20) == 300);
}

TEST_CASE("what lies between two offsets is known without reading it, by whole entries") {
  EntryIndex index = zigzag();
  CHECK(index.size_between(0, 40) == 1579);
  CHECK(index.size_between(5, 40) == 1579);
  CHECK(index.size_between(10, 20) == 70);
  CHECK(index.size_between(10, 21) == 570);
  CHECK(index.size_between(30, 31) == 9);
  CHECK(index.size_between(20, 20) == 0);
  CHECK(index.size_between(25, 5) == 0);
  CHECK(index.size_between(40, 50) == 0);
  index.trim(20);
  CHECK(index.size_between(20, 40) == 509);
  CHECK(EntryIndex().size_between(0, 9) == 0);
}

TEST_CASE("a trim keeps the entry that spans the log start and forgets the largest time with its entry") {
  EntryIndex index = zigzag();
  index.trim(15);
  CHECK(index.find(0, 0) == Stretch{10, 20});
  index.trim(20);
  CHECK(index.find(0, 0) == Stretch{20, 30});
  CHECK(index.find(0, 201) == Stretch{30, 40});
  CHECK(index.largest_timestamp(0) == 300);
  index.trim(40);
  CHECK_FALSE(index.find(0, 0));
  add(index, 50);
  CHECK(index.find(0, 0) == Stretch{40, 50});
  CHECK(index.largest_timestamp(0) == 50);
}

TEST_CASE("new entries are found one by one, old ones in a stretch that holds them") {
  const EntryIndex index = many();
  CHECK(index.count() == kMany);
  CHECK(index.find(0, kMany - 5) == Stretch{kAhead / 64 * 64, kAhead / 64 * 64 + 64});
  CHECK(index.find(kAhead + 64, kMany - 5) == Stretch{kMany - 5, kMany - 4});
  CHECK(index.find(0, 70) == Stretch{64, 128});
  CHECK(index.find(100, 70) == Stretch{64, 128});
  CHECK(index.find(128, 70) == Stretch{128, 192});
  CHECK(index.largest_timestamp(0) == 2 * kMany);
  CHECK(index.largest_timestamp(kAhead + 64) == kMany - 1);
}

TEST_CASE("sizes are exact among new entries, and never too small among old ones") {
  const EntryIndex index = many();
  CHECK(index.size_between(kMany - 8000, kMany) == 800'000);
  CHECK(index.size_between(kMany - 8000, kMany - 7999) == 100);
  CHECK(index.size_between(0, kMany) == 100 * kMany);
  CHECK(index.size_between(70, 80) == 6400);
  CHECK(index.size_between(70, kMany) == 100 * (kMany - 64));
}

TEST_CASE("a million entries take less than a megabyte in a checkpoint") {
  EntryIndex index;
  for (std::int64_t i = 0; i < 1'000'000; ++i) add(index, 1'600'000'000'000 + i, 170, 1);
  ByteWriter out;
  index.encode(out);
  CHECK(out.size() < 300'000);
  EntryIndex again;
  ByteReader in(out.view());
  REQUIRE(again.decode(in));
  CHECK(again.find(0, 1'600'000'999'999) == Stretch{999'999, 1'000'000});
}

}  // namespace entry_index_test
