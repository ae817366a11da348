// What is let go is freed: trimmed ranges, aborted attempts, replaced checkpoints, deleted streams.

#include "sim/stream/sweeper.h"
#include "tests/catch.h"
#include "tests/unit/stream/world.h"

namespace wt::stream {
namespace {

using Texts = std::vector<std::string>;

// What the appends of a stream have in both stores.
struct Kept {
  std::size_t commits = 0;
  std::size_t index = 0;
  std::size_t protections = 0;
  std::size_t objects = 0;
  friend bool operator==(const Kept&, const Kept&) = default;
};
Kept kept(World& world) {
  return {world.keys("c1/c/"), world.keys("c1/i/"), world.keys("c1/p/"), world.objects.items("c1/w/").size()};
}
Kept appends(std::size_t count) {
  return {count, count, 0, count};
}

TEST_CASE("trimming frees what lies before the start, and only that") {
  World world;
  StreamPtr stream = world.lead(0, 1);
  Texts texts;
  for (int i = 0; i < 10; ++i) {
    texts.push_back("text" + std::to_string(i));
    REQUIRE(world.append(0, stream, texts.back(), 2)->ok());
  }
  CHECK(kept(world) == appends(10));
  // Inside the fourth append: it stays.
  REQUIRE(world.run(0, stream->trim(7))->ok());
  world.settle();
  CHECK(kept(world) == appends(7));
  stream->drop_cache();
  CHECK(world.contents(0, stream) == Texts(texts.begin() + 3, texts.end()));
  StreamPtr next = world.lead(1, 2);
  REQUIRE(next);
  CHECK(world.contents(1, next) == Texts(texts.begin() + 3, texts.end()));
  CHECK(next->cached_entries() == 7);
  REQUIRE(world.run(1, next->trim(16))->ok());
  CHECK(next->cached_entries() == 2);
  // All of it: then the log goes on where it was.
  REQUIRE(world.run(1, next->trim(20))->ok());
  CHECK(next->cached_entries() == 0);
  world.settle();
  CHECK(kept(world) == appends(0));
  CHECK(world.append(1, next, "after")->start == 20);
  StreamPtr last = world.lead(2, 3);
  REQUIRE(last);
  last->drop_cache();
  CHECK(world.contents(2, last) == Texts{"after"});
  CHECK(!world.kernel.finding());
}

TEST_CASE("rounds of appends and trims take no more than the first one") {
  World world;
  StreamPtr stream = world.lead(0, 1);
  const std::size_t keys = world.metadata.size();
  for (int round = 0; round < 5; ++round) {
    world.process(0).spawn([](StreamPtr target, std::int64_t count) -> Task<void> {
      for (std::int64_t i = 0; i < count; ++i) {
        AppendResult result = co_await target->append(one("some text"));
        REQUIRE(result.ok());
      }
    }(stream, 5000));
    world.kernel.run_ready();
    CHECK(world.objects.size() == 5000);
    REQUIRE(world.run(0, stream->trim(stream->committed_end()))->ok());
    world.settle();
    CHECK(world.metadata.size() == keys);
    CHECK(world.objects.size() == 0);
  }
}

TEST_CASE("much is freed a little at a time, so that others are served in between") {
  constexpr std::int64_t kAppends = 20'000;
  World world;
  StreamPtr stream = world.lead(0, 1);
  for (std::int64_t i = 0; i < kAppends; ++i) REQUIRE(world.append(0, stream, "text")->ok());
  const TimeNs start_ns = world.kernel.now();
  REQUIRE(world.run(0, stream->trim(kAppends))->ok());
  world.kernel.run_ready();
  CHECK(world.kernel.now() == start_ns);
  CHECK(world.objects.size() == kAppends);
  CHECK(world.kernel.parked_count() == 1);  // goes on while the clock is frozen
  world.settle();
  CHECK(world.objects.size() == 0);
}

TEST_CASE("freeing goes on after failures and under the next owner") {
  for (const char* point : {"metadata.cas", "objects.delete"}) {
    for (const FaultAction action :
         {FaultAction::refuse, FaultAction::lose_request, FaultAction::lose_answer, FaultAction::crash}) {
      for (const std::uint64_t skip : {0, 1, 2}) {
        DYNAMIC_SECTION(point << " " << fault_action_name(action) << " " << skip) {
          World world;
          StreamPtr stream = world.lead(0, 1);
          for (int i = 0; i < 6; ++i) REQUIRE(world.append(0, stream, "text")->ok());
          // The write of the new start itself comes first.
          const bool is_cas = std::string_view(point) == "metadata.cas";
          world.rule(point, action, 2, skip + (is_cas ? 1 : 0));
          REQUIRE(world.run(0, stream->trim(4))->ok());
          world.settle();
          world.rules.remove_all();
          if (!world.processes.contains(0)) {
            REQUIRE(world.lead(1, 2));
            world.settle();
          }
          CHECK(kept(world) == appends(2));
          CHECK(!world.kernel.finding());
        }
      }
    }
  }
}

TEST_CASE("a former leader that is late with its index record does not bring back what was freed") {
  World world;
  StreamPtr former = world.lead(0, 1);
  world.rule("append.head.committed", FaultAction::hold);
  const auto result = std::make_shared<std::optional<AppendResult>>();
  world.process(0).spawn(World::into(former->append(one("late")), result));
  world.kernel.run_ready();
  StreamPtr next = world.lead(1, 2);
  REQUIRE(world.run(1, next->trim(1))->ok());
  world.settle();
  REQUIRE(!result->has_value());
  world.rules.remove_all();
  world.settle();
  CHECK(result->value().outcome == AppendOutcome::kKnownCommitted);
  CHECK(kept(world) == appends(0));
}

TEST_CASE("an aborted append leaves nothing, wherever it ends") {
  for (const char* point : {"append.wal.before", "append.wal.durable", "append.protected",
                            "append.intent.written", "append.head.before"}) {
    for (const FaultAction action : {FaultAction::refuse, FaultAction::crash}) {
      DYNAMIC_SECTION(point << " " << fault_action_name(action)) {
        World world;
        StreamPtr stream = world.lead(0, 1);
        REQUIRE(world.append(0, stream, "first")->ok());
        world.rule(point, action);
        world.append(0, stream, "aborted");
        if (action == FaultAction::crash) {
          CHECK(world.lead(1, 2));
        } else {
          CHECK(world.append(0, stream, "second")->ok());
        }
        world.settle();
        CHECK(kept(world) == appends(action == FaultAction::crash ? 1 : 2));
      }
    }
  }
}

TEST_CASE("an aborted append is freed later when the stores cannot be reached") {
  World world;
  StreamPtr stream = world.lead(0, 1);
  world.rule("append.head.before", FaultAction::refuse);
  world.rule("objects.delete", FaultAction::refuse, 3);
  CHECK(!world.append(0, stream, "aborted")->ok());
  CHECK(kept(world) == Kept{1, 0, 1, 1});
  world.settle();
  CHECK(kept(world) == appends(0));
}

TEST_CASE("what an earlier owner did not settle is settled when the log was trimmed behind it") {
  World world;
  StreamPtr old = world.lead(0, 1);
  REQUIRE(world.append(0, old, "first")->ok());
  // The old owner stops between intent and head, and wakes up when its place is gone.
  const RuleId held = world.rule("append.head.before", FaultAction::hold);
  std::optional<AppendResult> late;
  world.process(0).spawn(World::into(old->append(one("late")),
                                     std::shared_ptr<std::optional<AppendResult>>(&late, [](void*) {})));
  world.kernel.run_ready();
  StreamPtr next = world.lead(1, 2);
  REQUIRE(next);
  for (int i = 0; i < 3; ++i) REQUIRE(world.append(1, next, "new")->ok());
  REQUIRE(world.run(1, next->trim(4))->ok());
  world.settle();
  world.rules.remove(held);
  world.settle();
  REQUIRE(late);
  CHECK(late->outcome == AppendOutcome::kKnownNotCommitted);
  CHECK(kept(world) == appends(0));
  CHECK(world.lead(2, 3));
  CHECK(!world.kernel.finding());
}

TEST_CASE("a recovery that comes after the trim does not know, and ends") {
  World world;
  StreamPtr old = world.lead(0, 1);
  world.rule("metadata.cas", FaultAction::lose_request, 1, 1);
  const RuleId held = world.rule("append.recovery.started", FaultAction::hold);
  auto uncertain = world.append(0, old, "lost", 2);
  REQUIRE(uncertain);
  StreamPtr next = world.lead(1, 2);
  // Appends that do not start where the lost one did.
  for (int i = 0; i < 3; ++i) REQUIRE(world.append(1, next, "new")->ok());
  REQUIRE(world.run(1, next->trim(3))->ok());
  world.settle();
  world.rules.remove(held);
  const AppendAttemptId attempt = uncertain->attempt;
  auto final = world.run(0, old->resolve(attempt));
  REQUIRE(final);
  CHECK(final->outcome != AppendOutcome::kKnownCommitted);
  CHECK(!old->suspended());
  CHECK(!world.kernel.finding());
}

TEST_CASE("a read that meets what was freed says that it is trimmed") {
  World world;
  StreamPtr old = world.lead(0, 1);
  for (int i = 0; i < 5; ++i) REQUIRE(world.append(0, old, "text")->ok());
  StreamPtr next = world.lead(1, 2);
  REQUIRE(world.run(1, next->trim(3))->ok());
  world.settle();
  old->drop_cache();
  ReadRequest request;
  request.from = 1;
  CHECK(world.run(0, old->read(request))->value().outcome == ReadOutcome::kTrimmed);
  request.from = 3;
  CHECK(world.run(0, old->read(request))->value().entries.size() == 2);
}

TEST_CASE("a topic that is deleted leaves nothing, and created again gets another stream") {
  World world;
  StreamStorage& storage = world.start(0);
  StreamPtr first = *world.open(0, storage, 1);
  REQUIRE(world.append(0, first, "old")->ok());
  SliceList state(1, payload_of("state"));
  REQUIRE(world.run(0, first->save_checkpoint(1, std::move(state)))->ok());
  const OpenRequest request = open_request(1);
  REQUIRE(world.run(0, storage.remove(request))->ok());
  CHECK(world.objects.size() == 0);
  CHECK(world.metadata.size() == 1);  // the next stream id
  const auto late = world.append(0, first, "late");
  CHECK(late->outcome == AppendOutcome::kKnownNotCommitted);
  CHECK(world.objects.size() == 0);
  CHECK(world.metadata.size() == 1);
  CHECK(world.run(0, storage.remove(request))->ok());
  StreamPtr second = *world.open(0, storage, 2);
  CHECK(second->id() == first->id() + 1);
  CHECK(second->committed_end() == 0);
}

TEST_CASE("deleting goes on where it was cut off") {
  for (const char* point : {"metadata.get", "metadata.cas", "objects.delete"}) {
    for (std::uint64_t skip = 0; skip < 5; ++skip) {
      DYNAMIC_SECTION(point << " " << skip) {
        World world;
        StreamStorage& storage = world.start(0);
        REQUIRE(world.append(0, *world.open(0, storage, 1), "text")->ok());
        world.rule(point, FaultAction::refuse, 1, skip);
        const OpenRequest request = open_request(1);
        for (int tries = 0; tries < 2; ++tries) {
          if (world.run(0, storage.remove(request))->ok()) break;
        }
        CHECK(world.objects.size() == 0);
        CHECK(world.metadata.size() == 1);
      }
    }
  }
}

TEST_CASE("ten thousand topics that were created and deleted leave one key") {
  World world;
  StreamStorage& storage = world.start(0);
  StreamId last = 0;
  for (std::uint64_t topic = 1; topic <= 10'000; ++topic) {
    const OpenRequest request = open_request(1, topic);
    auto opened = world.run(0, storage.open(request));
    REQUIRE(opened->ok());
    REQUIRE((**opened)->id() > last);
    last = (**opened)->id();
    REQUIRE(world.run(0, storage.remove(request))->ok());
  }
  CHECK(world.metadata.size() == 1);
  CHECK(world.objects.size() == 0);
}

TEST_CASE("streams of deleted topics that no broker has deleted are swept") {
  World world;
  StreamStorage& storage = world.start(0);
  for (std::uint64_t topic = 1; topic <= 600; ++topic)
    REQUIRE(world.append(0, *world.open(0, storage, 1, topic), "text")->ok());
  Process& process = world.kernel.create_process("controller");
  const StorageOptions options = world.storage_options(1);
  const auto is_deleted = [](const Uuid& topic) { return topic != partition_key(77).topic; };
  process.emplace<Sweeper>(process, world.calls, world.rules, options, kHour_ns, is_deleted).start();
  world.rule("objects.delete", FaultAction::refuse, 1, 300);
  world.kernel.run_until(world.kernel.now() + 59 * kMinute_ns);
  CHECK(kept(world) == appends(600));
  world.kernel.run_until(world.kernel.now() + 2 * kHour_ns);
  CHECK(kept(world) == appends(1));
  CHECK(world.keys("c1/b/") == 1);
  CHECK(world.keys("c1/o/") == 1);
  CHECK(world.keys("c1/h/") == 1);
}

TEST_CASE("checkpoints that were replaced or cut off go with the next one") {
  World world;
  StreamPtr stream = world.lead(0, 1);
  for (int i = 0; i < 8; ++i) REQUIRE(world.append(0, stream, "text")->ok());
  const auto save = [&](std::int64_t offset) {
    SliceList state(1, payload_of(std::to_string(offset)));
    return *world.run(0, stream->save_checkpoint(offset, std::move(state)));
  };
  for (const std::int64_t offset : {1, 2, 3}) CHECK(save(offset).ok());
  CHECK(world.objects.items("c1/k/").size() == 2);
  world.rule("metadata.cas", FaultAction::refuse);
  CHECK(!save(4).ok());
  world.rule("objects.delete", FaultAction::refuse);
  CHECK(save(5).ok());
  CHECK(world.objects.items("c1/k/").size() > 2);
  CHECK(save(6).ok());
  CHECK(world.objects.items("c1/k/").size() == 2);
}

TEST_CASE("a former owner that saves a checkpoint late takes none away from the new one") {
  World world;
  StreamPtr old = world.lead(0, 1);
  for (int i = 0; i < 3; ++i) REQUIRE(world.append(0, old, "text")->ok());
  StreamPtr next = world.lead(1, 2);
  for (int i = 0; i < 3; ++i) REQUIRE(world.append(1, next, "text")->ok());
  // The new owner has written its object and not yet its name when the old one tidies up.
  FaultRule held;
  held.point = "metadata.cas";
  held.action = FaultAction::hold;
  held.broker = 1;
  const RuleId rule = *world.rules.add(held);
  std::optional<Status> saved;
  SliceList state(1, payload_of("six"));
  world.process(1).spawn(World::into(next->save_checkpoint(6, std::move(state)),
                                     std::shared_ptr<std::optional<Status>>(&saved, [](void*) {})));
  world.kernel.run_ready();
  CHECK(world.rules.state(rule)->holding == 1);
  SliceList late(1, payload_of("three"));
  CHECK(world.run(0, old->save_checkpoint(3, std::move(late)))->ok());
  world.rules.remove(rule);
  world.settle();
  REQUIRE(saved);
  CHECK(saved->ok());
  REQUIRE(world.run(1, next->trim(6))->ok());
  StreamPtr last = world.lead(2, 3);
  auto checkpoint = world.run(2, last->load_checkpoint());
  REQUIRE(checkpoint->ok());
  CHECK((*checkpoint)->state.text() == "six");
}

}  // namespace
}  // namespace wt::stream
