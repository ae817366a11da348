// The fast way of an append: it is taken, and nobody can tell.

#include "tests/catch.h"
#include "tests/unit/stream/world.h"

namespace wt::stream {
namespace {

using Texts = std::vector<std::string>;

// Everything that can be seen of a world.
struct Seen {
  std::uint64_t trace = 0;
  std::uint64_t steps = 0;
  std::uint64_t metadata = 0;
  std::uint64_t objects = 0;
  std::vector<std::string> contents;
  friend bool operator==(const Seen&, const Seen&) = default;
};

Seen look_at(World& world) {
  Seen seen;
  seen.trace = world.kernel.trace().hash();
  seen.steps = world.kernel.steps();
  seen.metadata = world.metadata.digest();
  seen.objects = world.objects.digest();
  for (const metadata::KeyValue& item : world.metadata.items(""))
    seen.contents.push_back(item.key + "=" + std::string(item.value.text()) + "@" +
                            std::to_string(item.version));
  for (const objects::ObjectInfo& item : world.objects.items(""))
    seen.contents.push_back(item.key + ":" + std::to_string(item.size_bytes) + ":" +
                            std::to_string(item.checksum));
  return seen;
}

std::vector<formats::Entry> several(std::string_view first, std::string_view second, std::string_view third) {
  return {make_entry(first), make_entry(second), make_entry(third)};
}

// A life of a stream in which the fast way is open, closed and open again.
Seen live(bool fast_paths) {
  World world;
  world.fast_paths = fast_paths;
  StreamPtr stream = world.lead(0, 1);
  for (int i = 0; i < 20; ++i) REQUIRE(world.append(0, stream, "text" + std::to_string(i), 1 + i % 3)->ok());
  const RuleId watching = world.rule("append.head.before", FaultAction::observe, 2);
  for (int i = 0; i < 3; ++i) REQUIRE(world.append(0, stream, "watched")->ok());
  world.rules.remove(watching);
  for (int i = 0; i < 4; ++i) REQUIRE(world.append(0, stream, "again")->ok());
  REQUIRE(world.run(0, stream->append(several("a", "b", "c")))->ok());
  stream->drop_cache();
  CHECK(world.contents(0, stream).size() == 30);
  REQUIRE(world.run(0, stream->trim(11))->ok());
  world.settle();
  StreamPtr next = world.lead(1, 2);
  REQUIRE(world.append(1, next, "next")->ok());
  CHECK(world.append(0, stream, "late")->outcome == AppendOutcome::kKnownNotCommitted);
  next->drop_cache();
  CHECK(world.contents(1, next).size() == 26);
  CHECK(world.rows.added() == (fast_paths ? 27u : 0u));  // all but the two that the rule has seen
  CHECK(!world.kernel.finding());
  return look_at(world);
}

TEST_CASE("the fast way leaves the trace, the steps and the stores of the slow one") {
  const Seen slow = live(false);
  const Seen fast = live(true);
  CHECK(fast.trace == slow.trace);
  CHECK(fast.steps == slow.steps);
  CHECK(fast.metadata == slow.metadata);
  CHECK(fast.objects == slow.objects);
  CHECK(fast.contents == slow.contents);
}

TEST_CASE("rows keep their numbers where the distance to an earlier row does not fit") {
  const auto write = [](bool fast_paths) {
    World world;
    world.fast_paths = fast_paths;
    StreamPtr stream = world.lead(0, 1);
    for (int i = 0; i < 300; ++i) REQUIRE(world.append(0, stream, std::to_string(i))->ok());
    for (int i = 0; i < 5; ++i) REQUIRE(world.append(0, stream, std::string(30'000, 'x'))->ok());
    for (int i = 0; i < 3; ++i) REQUIRE(world.append(0, stream, "many records", 70'000)->ok());
    REQUIRE(world.run(0, stream->append(several("a", "b", "c")))->ok());
    REQUIRE(world.append(0, stream, "after several")->ok());
    REQUIRE(world.run(0, stream->trim(270))->ok());
    world.settle();
    CHECK(world.rows.added() == (fast_paths ? 310u : 0u));
    return look_at(world);
  };
  CHECK((write(true) == write(false)));
}

TEST_CASE("what somebody names of a row is there, and the rest stays a row") {
  World world;
  world.limits.index_page = 2;
  StreamPtr stream = world.lead(0, 1);
  Texts texts;
  for (int i = 0; i < 10; ++i) {
    texts.push_back("text" + std::to_string(i));
    REQUIRE(world.append(0, stream, texts.back())->ok());
  }
  const StreamKeys keys("c1", stream->id());
  const auto version = [&](const std::string& key) { return world.metadata.version_of(key); };
  CHECK(version(keys.index(4)) == metadata::kAbsent);
  REQUIRE(world.metadata.find(keys.index(4)));
  CHECK(version(keys.index(4)) != metadata::kAbsent);
  CHECK(version(keys.index(3)) == metadata::kAbsent);
  CHECK(version(keys.index(5)) == metadata::kAbsent);
  CHECK(world.objects.contains(keys.wal_object({stream->id(), 1, 7})));
  CHECK(version(keys.index(7)) != metadata::kAbsent);
  CHECK(!world.objects.contains(keys.wal_object({stream->id(), 1, 11})));
  // Who reads past the gap calls one page in, and goes on with the rows.
  stream->drop_cache();
  CHECK(world.contents(0, stream) == texts);
  CHECK(version(keys.index(5)) != metadata::kAbsent);
  CHECK(version(keys.index(6)) == metadata::kAbsent);
  CHECK(version(keys.index(9)) == metadata::kAbsent);
}

TEST_CASE("the fast way is closed while something could come between the steps") {
  World world;
  StreamPtr stream = world.lead(0, 1);
  const auto fast = [&] {
    const std::uint64_t before = world.rows.added();
    REQUIRE(world.append(0, stream, "text")->ok());
    return world.rows.added() > before;
  };
  CHECK(fast());
  const RuleId rule = world.rule("metadata.get", FaultAction::observe);
  CHECK(!fast());
  world.rules.remove(rule);
  CHECK(fast());
  for (const NodeId store : {world.metadata_node, world.objects_node}) {
    LinkLatency slow;
    slow.base_ns = kMillisecond_ns;
    world.links.set_latency(world.nodes[0], store, slow);
    CHECK(!fast());
    world.links.set_latency(world.nodes[0], store, {});
    CHECK(fast());
  }
  // A place that entries must have takes the steps.
  const std::uint64_t before = world.rows.added();
  CHECK(world.run(0, stream->append(several("x", "y", "z"), stream->head().committed_end))->ok());
  CHECK(world.rows.added() == before);
}

TEST_CASE("entries that were appended together are one row, and read one by one") {
  World world;
  StreamPtr stream = world.lead(0, 1);
  REQUIRE(world.run(0, stream->append(several("a", "b", "c")))->ok());
  REQUIRE(world.run(0, stream->append(several("d", "e", "f")))->ok());
  CHECK(world.rows.added() == 2);
  const StreamKeys keys("c1", stream->id());
  for (const bool as_row : {true, false}) {
    for (const Coordinate coordinate : {Coordinate::kOffset, Coordinate::kOrdinal}) {
      stream->drop_cache();
      ReadRequest request;
      request.from = 4;
      request.coordinate = coordinate;
      const auto read = world.run(0, stream->read(request));
      REQUIRE(read->ok());
      REQUIRE((*read)->entries.size() == 2);
      CHECK((*read)->entries.front().payload.text() == "e");
      CHECK((*read)->entries.front().header.base_ordinal == 4);
    }
    // Reading by either leaves the row what it is, until somebody names it.
    if (as_row) CHECK(world.metadata.version_of(keys.index(6)) == metadata::kAbsent);
    REQUIRE(world.metadata.find(keys.index(6)));
  }
}

}  // namespace
}  // namespace wt::stream
