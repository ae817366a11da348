// The log of a coordinator is compacted: it stays as short as what it says.

#include "tests/catch.h"
#include "tests/unit/kafka_groups/group_sim.h"

namespace wt {
namespace {

TEST_CASE("commits of one group take the memory of the last one, and the next coordinator reads no more",
          "[merge]") {
  test::GroupSim sim(test::group_cluster(3, 1));
  constexpr std::int64_t kCommits = 30'000;
  const TimeNs began_ns = sim.cluster.kernel().now();
  for (std::int64_t offset = 1; offset <= kCommits; ++offset)
    REQUIRE(sim.commit("g", "orders", offset) == ErrorCode::kNone);
  CHECK(sim.cluster.kernel().now() - began_ns < 5 * kSecond_ns);  // no round of the cleaner
  // What is left: the newest megabyte, and one offset.
  CHECK(sim.cluster.object_store().total_bytes() < 3'000'000);
  const auto entries = [&sim] {
    const auto& partition = sim.shard_of("g")->partition();
    return partition.readable_bytes(0, partition.log_end_offset());
  };
  CHECK(entries() < 1'300'000);
  sim.do_command(R"({"do":"crash_broker","broker":)" + std::to_string(sim.coordinator_of("g")) + "}");
  sim.settle();
  CHECK(entries() < 1'300'000);
  CHECK(sim.offsets_of("g") == test::GroupSim::Offsets{{{"orders", 0}, kCommits}});
  CHECK(sim.finding() == "");
}

}  // namespace
}  // namespace wt
