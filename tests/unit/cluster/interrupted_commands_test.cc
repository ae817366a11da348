// Control commands whose task dies with the leader that runs it.
#include <string>

#include "sim/cluster/json_fields.h"
#include "tests/catch.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::cluster {
namespace {

// Returns the query for the response of a command that is pending.
std::string query_of_pending(const std::string& response) {
  INFO(response);
  const json::object fields = parse_object(response).value();
  REQUIRE(fields.contains("pending"));
  return R"({"get":"operation","id":)" + json::serialize(fields.at("pending")) + "}";
}

TEST_CASE("a command that waits for a leader fails when that leader dies") {
  const auto [command, work] = GENERATE(table<std::string, std::string>({
      {R"({"do":"write_records","topic":"orders","records":[{"partition":0},{"partition":1}]})",
       "the write, so the records may or may not have been written"},
      {R"({"do":"read_records","topic":"orders"})", "the read"},
      {R"({"do":"clear_topic","topic":"orders"})",
       "the deletion, so the records may or may not have been deleted"},
      {R"({"do":"compact_topic","topic":"orders"})", "the compaction"},
      {R"({"do":"checkpoint","topic":"orders"})", "the checkpoint, so it may or may not have been saved"},
  }));
  ClusterOptions options;
  options.pulsar = true;
  test::KafkaSim sim(options);
  sim.create_topic("orders", 2);
  const std::int32_t leader = sim.leader("orders", 0);
  REQUIRE(leader != sim.leader("orders", 1));
  sim.cluster.pause(leader);
  const std::string query = query_of_pending(sim.do_command(command));

  // The death of a process that has no part in the command changes nothing.
  sim.cluster.crash(1 + 2 + 3 - leader - sim.leader("orders", 1));
  sim.run(kSecond_ns);
  CHECK(query_of_pending(sim.commands.query(query)) == query);

  sim.cluster.crash(leader);
  CHECK_THAT(sim.commands.query(query),
             Catch::Contains(R"("unavailable")") &&
                 Catch::Contains("The leader of orders-0 went down during " + work + "."));
}

TEST_CASE("a write that crashes its own leader fails at once") {
  test::KafkaSim sim;
  sim.create_topic("orders");
  REQUIRE_THAT(sim.do_command(R"({"do":"add_rule","point":"append.wal.before","action":"crash","count":1})"),
               Catch::Contains(R"("ok":true)"));
  CHECK_THAT(sim.try_command(R"({"do":"write_records","topic":"orders","records":[{"value":"a"}]})"),
             Catch::Contains("may or may not have been written"));
}

}  // namespace
}  // namespace wt::cluster
