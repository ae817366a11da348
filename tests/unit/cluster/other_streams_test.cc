// The streams that belong to no partition of the cluster.

#include "tests/catch.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::cluster {
namespace {

constexpr const char* kWriteToT = R"({"do":"write_records","topic":"t","records":[{"value":"a"}]})";
constexpr const char* kNoOtherStreams = R"("other_streams":[])";

TEST_CASE("a second cluster writes to the same topic id in the same stores, and stays apart", "[storage]") {
  test::KafkaSim sim;
  sim.create_topic("t");
  sim.do_command(kWriteToT);
  const auto storage = [&sim] { return sim.commands.query(R"({"get":"storage"})"); };
  CHECK_THAT(storage(), Catch::Contains(kNoOtherStreams));
  for (int i = 0; i < 3; ++i) sim.do_command(R"({"do":"damage","topic":"t","what":"foreign_writer"})");
  const std::string key = R"("cluster_id":")" + sim.cluster.cluster_id() + R"(-second","topic_id":")" +
                          sim.cluster.partition("t", 0)->topic_id + R"(","partition":0)";
  CHECK_THAT(storage(), Catch::Contains(key) && Catch::Contains(R"("committed_end":3)"));
  sim.do_command(kWriteToT);
  sim.do_command(R"({"do":"move_leader","topic":"t"})");
  CHECK(sim.cluster.partition("t", 0)->leo == 2);
  sim.do_command(R"({"do":"delete_topic","name":"t"})");
  CHECK_THAT(storage(), Catch::Contains(R"("streams":0)") && Catch::Contains(key));
  sim.do_command(R"({"do":"heal"})");
  CHECK_THAT(storage(), Catch::Contains(kNoOtherStreams));
  CHECK(sim.cluster.object_store().items(sim.cluster.cluster_id()).empty());
  CHECK(sim.finding() == "");
}

TEST_CASE("the binding of a deleted topic can be inspected until it is cleaned up", "[storage]") {
  test::KafkaSim sim;
  sim.create_topic("t");
  sim.do_command(kWriteToT);
  sim.do_command(R"({"do":"checkpoint","topic":"t"})");
  const std::string topic_id = sim.cluster.partition("t", 0)->topic_id;
  sim.do_command(R"({"do":"add_rule","point":"objects.*","action":"refuse"})");
  sim.do_command(R"({"do":"delete_topic","name":"t"})");
  CHECK_THAT(sim.commands.query(R"({"get":"storage"})"),
             Catch::Contains(topic_id) &&
                 Catch::Contains(R"("lifecycle":"DELETING","incarnation":1,"observed_end":1)") &&
                 Catch::Contains(R"("checkpoints":[1])"));
  sim.do_command(R"({"do":"remove_rules"})");
  sim.run(kMinute_ns);
  CHECK_THAT(sim.commands.query(R"({"get":"storage"})"), Catch::Contains(kNoOtherStreams));
}

}  // namespace
}  // namespace wt::cluster
