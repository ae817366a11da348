// A compacted copy takes the place of what it was made from: reads, trims, takeovers, and what is freed.

#include "sim/faults/points.h"
#include "tests/catch.h"
#include "tests/unit/stream/world.h"

namespace wt::stream {
namespace {

using Texts = std::vector<std::string>;

// What is left of a stream whose entries have two offsets each: those at the given places.
std::vector<formats::Entry> left_of(const Texts& texts, const std::vector<std::int64_t>& places) {
  std::vector<formats::Entry> entries;
  for (const std::int64_t place : places) {
    formats::Entry& entry = entries.emplace_back(make_entry(texts[static_cast<std::size_t>(place)], 2));
    entry.header.base_offset = 2 * place;
    entry.header.base_ordinal = place;
  }
  return entries;
}

struct Stage {
  explicit Stage(int appends = 10) {
    stream = world.lead(0, 1);
    for (int i = 0; i < appends; ++i) {
      texts.push_back("text" + std::to_string(i));
      REQUIRE(world.append(0, stream, texts.back(), 2)->ok());
    }
  }
  // One part for each entry.
  Task<Status> compact_into(std::vector<std::int64_t> places, std::string state) {
    const StreamPtr target = stream;
    StatusOr<CompactedCopy> copy = co_await target->begin_copy();
    if (!copy.ok()) co_return copy.status();
    for (const std::int64_t place : places) {
      const std::vector<std::int64_t> one(1, place);
      const std::vector<formats::Entry> part = left_of(texts, one);
      Status written = co_await target->write_copy(*copy, part);
      if (!written.ok()) co_return written;
    }
    Status activated = co_await target->activate_copy(*copy, payload_of(state));
    co_return activated;
  }
  Status compact(std::vector<std::int64_t> places, std::string state = "state") {
    auto done = world.run(0, compact_into(std::move(places), std::move(state)));
    return done ? *done : make_status(StatusCode::kCancelled, "the broker died");
  }
  // The payloads from an offset on.
  Texts read(std::int32_t broker, const StreamPtr& from, std::int64_t offset,
             Coordinate coordinate = Coordinate::kOffset) {
    ReadRequest request;
    request.from = offset;
    request.coordinate = coordinate;
    auto result = world.run(broker, from->read(request));
    Texts found;
    if (!result || !result->ok()) return {"failed"};
    for (const formats::Entry& entry : (*result)->entries) found.emplace_back(entry.payload.text());
    return found;
  }
  std::size_t copies() { return world.objects.items("c1/g/").size(); }

  World world;
  StreamPtr stream;
  Texts texts;
};

TEST_CASE("below its end only the compacted copy is read, and what it was made from is freed") {
  Stage stage;
  REQUIRE(stage.compact({1, 4, 6}).ok());
  stage.world.settle();
  const Texts expected = {"text1", "text4", "text6", "text7", "text8", "text9"};
  CHECK(stage.world.contents(0, stage.stream) == expected);
  CHECK(stage.read(0, stage.stream, 0) == expected);
  CHECK(stage.read(0, stage.stream, 3) == expected);
  // Into a gap: what comes next.
  CHECK(stage.read(0, stage.stream, 4) == Texts(expected.begin() + 1, expected.end()));
  CHECK(stage.read(0, stage.stream, 13) == Texts(expected.begin() + 2, expected.end()));
  CHECK(stage.read(0, stage.stream, 14) == Texts(expected.begin() + 3, expected.end()));
  CHECK(stage.read(0, stage.stream, 2, Coordinate::kOrdinal) == Texts(expected.begin() + 1, expected.end()));
  CHECK(stage.world.keys("c1/c/") == 3);
  CHECK(stage.world.keys("c1/i/") == 3);
  CHECK(stage.world.objects.items("c1/w/").size() == 3);
  CHECK(stage.copies() == 4);  // three parts and the manifest
  stage.stream->drop_cache();
  CHECK(stage.read(0, stage.stream, 0) == expected);
  CHECK(stage.world.append(0, stage.stream, "next")->start == 20);

  const StreamPtr next = stage.world.lead(1, 2);
  REQUIRE(next);
  CHECK(next->head().compacted.end == 14);
  CHECK(stage.read(1, next, 0).size() == 7);
  CHECK(stage.world.run(1, next->load_compacted_state())->value().text() == "state");
  CHECK(!stage.world.kernel.finding());
}

TEST_CASE("a copy is replaced by the next one, and freed") {
  Stage stage;
  REQUIRE(stage.compact({1, 4, 6}, "first").ok());
  REQUIRE(stage.compact({4, 8}, "second").ok());
  stage.world.settle();
  CHECK(stage.read(0, stage.stream, 0) == Texts{"text4", "text8", "text9"});
  CHECK(stage.copies() == 3);
  // Never backwards.
  CHECK(stage.compact({4, 6}).code() == StatusCode::kFailedPrecondition);
  CHECK(stage.read(0, stage.stream, 0) == Texts{"text4", "text8", "text9"});
  CHECK(stage.world.run(0, stage.stream->load_compacted_state())->value().text() == "second");
}

TEST_CASE("an append of which only the beginning was compacted is read from there on") {
  World world;
  const StreamPtr stream = world.lead(0, 1);
  std::vector<formats::Entry> entries;
  for (const char* text : {"a", "b", "c", "d"}) entries.push_back(make_entry(text, 2));
  REQUIRE(world.run(0, stream->append(entries))->ok());
  const auto compact = [](StreamPtr target, std::vector<formats::Entry> left) -> Task<Status> {
    StatusOr<CompactedCopy> copy = co_await target->begin_copy();
    if (!copy.ok()) co_return copy.status();
    Status written = co_await target->write_copy(*copy, left);
    if (!written.ok()) co_return written;
    Status activated = co_await target->activate_copy(*copy, Slice());
    co_return activated;
  };
  REQUIRE(world.run(0, compact(stream, left_of({"a", "b"}, {1})))->ok());
  world.settle();
  stream->drop_cache();
  CHECK(world.contents(0, stream) == Texts{"b", "c", "d"});
  ReadRequest request;
  const auto read = world.run(0, stream->read(request));
  REQUIRE(read->ok());
  CHECK((*read)->entries.size() == 3);
}

TEST_CASE("trimming goes into a compacted copy and beyond it") {
  Stage stage;
  REQUIRE(stage.compact({1, 4, 6}).ok());
  REQUIRE(stage.world.run(0, stage.stream->trim(5))->ok());
  stage.world.settle();
  CHECK(stage.copies() == 3);
  CHECK(stage.read(0, stage.stream, 5).front() == "text4");
  CHECK(stage.stream->trim_ordinal() == 4);
  REQUIRE(stage.world.run(0, stage.stream->trim(16))->ok());
  stage.world.settle();
  CHECK(stage.copies() == 0);
  CHECK(stage.read(0, stage.stream, 16) == Texts{"text8", "text9"});
  const StreamPtr next = stage.world.lead(1, 2);
  CHECK(stage.world.contents(1, next) == Texts{"text8", "text9"});
}

TEST_CASE("a leader that was replaced can put no copy in place") {
  Stage stage;
  const StreamPtr next = stage.world.lead(1, 2);
  REQUIRE(next);
  CHECK(stage.compact({1, 4, 6}).code() == StatusCode::kFailedPrecondition);
  CHECK(next->head().compacted.end == 0);
  CHECK(stage.world.contents(1, next) == stage.texts);
  // The next copy frees what is left of it.
  StreamPtr former = std::exchange(stage.stream, next);
  const auto again = stage.world.run(1, stage.compact_into({9}, ""));
  REQUIRE(again->ok());
  stage.world.settle();
  CHECK(stage.copies() == 2);
  CHECK(stage.world.contents(1, next) == Texts{"text9"});
}

TEST_CASE("whatever happens to a call, the log is as it was or compacted, and the next copy succeeds") {
  const Texts compacted = {"text1", "text4", "text6", "text7", "text8", "text9"};
  for (const char* point :
       {"objects.put", "objects.delete", "metadata.cas", "clean.copied", "clean.activated"}) {
    for (const FaultAction action :
         {FaultAction::refuse, FaultAction::lose_request, FaultAction::lose_answer, FaultAction::crash}) {
      if (!find_fault_point(point)->carries_out(action)) continue;
      for (const std::uint64_t skip : {0, 1, 2, 3}) {
        DYNAMIC_SECTION(point << " " << fault_action_name(action) << " " << skip) {
          Stage stage;
          stage.world.rule(point, action, 1, skip);
          stage.compact({1, 4, 6}).IgnoreError();
          stage.world.settle();
          stage.world.rules.remove_all();
          stage.stream = stage.world.lead(0, 2);
          REQUIRE(stage.stream);
          const Texts found = stage.world.contents(0, stage.stream);
          CHECK((found == stage.texts || found == compacted));
          REQUIRE(stage.compact({4, 8}).ok());
          stage.world.settle();
          CHECK(stage.world.contents(0, stage.stream) == Texts{"text4", "text8", "text9"});
          CHECK(stage.copies() == 3);
          CHECK(stage.world.objects.items("c1/w/").size() == 1);
          CHECK(!stage.world.kernel.finding());
        }
      }
    }
  }
}

TEST_CASE("a damaged copy is told, and never made up for from what was compacted") {
  Stage stage;
  REQUIRE(stage.compact({1, 4, 6}).ok());
  for (const auto& item : stage.world.objects.items("c1/g/")) stage.world.objects.damage(item.key, 3);
  const StreamPtr next = stage.world.lead(1, 2);
  ReadRequest request;
  CHECK(stage.world.run(1, next->read(request))->status().code() == StatusCode::kDataLoss);
  request.from = 14;
  CHECK(stage.world.run(1, next->read(request))->ok());
}

}  // namespace
}  // namespace wt::stream
