#include "tests/catch.h"
#include "tests/unit/stream/world.h"

namespace wt::stream {
namespace {

TEST_CASE("appends get consecutive offsets and ordinals and are read back") {
  World world;
  StreamPtr stream = world.lead(0, 1);
  REQUIRE(stream);
  auto first = world.append(0, stream, "aaa", 3);
  auto second = world.append(0, stream, "bb", 2);
  REQUIRE(first);
  REQUIRE(second);
  CHECK(first->ok());
  CHECK(first->start == 0);
  CHECK(first->end == 3);
  CHECK(second->start == 3);
  CHECK(second->end == 5);
  CHECK(second->ordinal_start == 1);
  CHECK(second->committed_end == 5);
  CHECK(second->cumulative_size_bytes == 5);
  CHECK(second->commit_version == 2);
  CHECK(world.contents(0, stream) == std::vector<std::string>{"aaa", "bb"});
  stream->drop_cache();
  CHECK(world.contents(0, stream) == std::vector<std::string>{"aaa", "bb"});
  REQUIRE(!world.kernel.finding());
}

TEST_CASE("an append is done at the head or with its index, as the profile says") {
  for (const Profile profile : {Profile::kObjectWalSyncObject, Profile::kObjectWalAsyncObject}) {
    World world;
    Process& process = world.kernel.create_process("broker-0");
    world.links.attach(world.nodes[0], process);
    world.processes[0] = &process;
    StorageOptions options = world.storage_options(0);
    options.default_profile = profile;
    StreamStorage& storage = process.emplace<StreamStorage>(process, world.calls, world.rules, options);
    StreamPtr stream = *world.open(0, storage, 1);
    CHECK(stream->head().profile == profile);
    world.rule("metadata.cas", FaultAction::refuse, 1, 2);
    const auto result = world.append(0, stream, "text");
    REQUIRE(result);
    CHECK(result->outcome == AppendOutcome::kKnownCommitted);
    CHECK(result->ok() == (profile == Profile::kObjectWalAsyncObject));
    CHECK(world.keys("c1/i/") == 0);
    world.settle();
    CHECK(world.keys("c1/i/") == 1);
    CHECK(world.keys("c1/p/") == 0);
  }
}

}  // namespace
}  // namespace wt::stream
