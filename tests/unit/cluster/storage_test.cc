// The options of shared storage and the activation record. The files scenarios/storage_* show the rest.
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "sim/cluster/options.h"
#include "sim/controller/activation.h"
#include "tests/catch.h"
#include "wavetank/cluster.h"

namespace wt::cluster {
namespace {

std::string problem_of(const std::string& json) {
  const StatusOr<ClusterOptions> options = options_from_json(json);
  const Status valid = options.ok() ? validate(*options) : options.status();
  return std::string(message_of(valid));
}

// Returns the trace hash of a run with a failover, and what its stores hold in the end.
std::pair<std::uint64_t, std::string> run_with_failover(const std::string& profile, bool inspect) {
  wavetank::Options options;
  options.clock = wavetank::Clock::virtual_time;
  options.bookies = 3;
  options.storage_profile = profile;
  wavetank::Cluster sim(options);
  sim.create_topic("t");
  const std::string partition = R"({"get":"partition_storage","topic":"t","partition":0})";
  for (int round = 0; round < 3; ++round) {
    REQUIRE_THAT(sim.execute(R"({"do":"write_records","topic":"t","records":[{"value":"a"}]})"),
                 Catch::Contains(R"("ok":true)"));
    if (inspect) {
      REQUIRE_THAT(sim.query(R"({"get":"storage"})"), Catch::Contains("ACTIVE"));
      REQUIRE_THAT(sim.query(partition), Catch::Contains(R"("committed_end":)" + std::to_string(round + 1)));
    }
    const int leader = sim.partition("t", 0).leader;
    sim.crash(leader);
    sim.restart(leader);
    sim.advance(std::chrono::minutes(1));
  }
  return {sim.trace_hash(), sim.query(R"({"get":"storage"})") + sim.query(partition)};
}

void require_ok(wavetank::Cluster& sim, const std::string& command) {
  REQUIRE_THAT(sim.execute(command), Catch::Contains(R"("ok":true)"));
}

// Writes a record to the topic "t", and gives it two new leaders in turn that cannot open its log.
void close_by_damage(wavetank::Cluster& sim, const std::string& damage) {
  sim.create_topic("t");
  sim.create_topic("other");  // A swap needs a second binding.
  require_ok(sim, R"({"do":"write_records","topic":"t","records":[{"value":"a"}]})");
  require_ok(sim, R"({"do":"damage","topic":"t",)" + damage + "}");
  require_ok(sim, R"({"do":"move_leader","topic":"t"})");
  require_ok(sim, R"({"do":"move_leader","topic":"t"})");
}

wavetank::Options in_virtual_time() {
  wavetank::Options options;
  options.clock = wavetank::Clock::virtual_time;
  return options;
}

}  // namespace

TEST_CASE("reading a partition that does not open is an error and not an empty result", "[storage]") {
  wavetank::Cluster sim(in_virtual_time());
  close_by_damage(sim, GENERATE(R"("what":"binding_lost")", R"("what":"object_lost","offset":0)"));
  CHECK_THROWS_WITH(sim.records("t"), Catch::Contains("The leader of t-0 has not opened its log"));
  require_ok(sim, R"({"do":"heal"})");
  sim.advance(std::chrono::minutes(1));
  CHECK(sim.records("t").size() == 1);
}

TEST_CASE("inspecting the storage leaves no mark on the run", "[storage]") {
  const std::string profile = GENERATE("OBJECT_WAL", "BOOKKEEPER_WAL_ASYNC_OBJECT");
  const auto [hash, stored] = run_with_failover(profile, false);
  const auto [inspected_hash, inspected_stored] = run_with_failover(profile, true);
  CHECK(inspected_hash == hash);
  CHECK(inspected_stored == stored);
}

TEST_CASE("contradictory storage options are rejected with the reason", "[storage]") {
  using Catch::Contains;
  CHECK(problem_of(R"({"bookies":3,"write_quorum":3,"storage_profile":"BOOKKEEPER_WAL_ONLY"})").empty());
  CHECK(problem_of(R"({"storage_profile":"OBJECT_WAL_SYNC_OBJECT"})").empty());
  CHECK_THAT(problem_of(R"({"storage_profile":"TAPE"})"), Contains("There is no storage profile 'TAPE'"));
  CHECK_THAT(problem_of(R"({"storage_profile":"BOOKKEEPER_WAL_ONLY"})"), Contains("needs bookies"));
  CHECK_THAT(problem_of(R"({"ack_quorum":1})"), Contains("need bookies"));
  CHECK_THAT(problem_of(R"({"bookies":1})"),
             Contains("the write quorum is 2 and the number of bookies is 1"));
  CHECK_THAT(problem_of(R"({"bookies":3,"ack_quorum":3})"), Contains("the ack quorum is 3"));
}

TEST_CASE("reset opens a damaged partition without waiting for the next attempt", "[storage]") {
  wavetank::Cluster sim(in_virtual_time());
  close_by_damage(sim, GENERATE(R"("what":"binding_swapped")", R"("what":"object_corrupt","offset":0)"));
  if (GENERATE(false, true)) require_ok(sim, R"({"do":"heal"})");
  const auto before = sim.now();
  sim.reset();
  CHECK((sim.now() == before));
  for (const char* const id : {"1", "2", "3"}) {
    if (std::to_string(sim.partition("t", 0).leader) != id)
      require_ok(sim, std::string(R"({"do":"move_leader","topic":"t","to":)") + id + "}");
    require_ok(sim, R"({"do":"write_records","topic":"t","records":[{"value":"b"}]})");
  }
  CHECK(sim.records("t").size() == 3);
}

TEST_CASE("reset names a partition whose records are lost for good", "[storage]") {
  wavetank::Options options = in_virtual_time();
  options.bookies = options.write_quorum = options.ack_quorum = 1;
  options.storage_profile = "BOOKKEEPER_WAL_ONLY";
  wavetank::Cluster sim(options);
  sim.create_topic("t");
  require_ok(sim, R"({"do":"write_records","topic":"t","records":[{"value":"a"}]})");
  require_ok(sim, R"({"do":"crash_bookie","bookie":1,"lose_data":true})");
  require_ok(sim, R"({"do":"move_leader","topic":"t"})");
  CHECK_THROWS_WITH(sim.reset(), Catch::Contains("The log of t-0 does not open"));
  sim.delete_topic("t");
  CHECK_NOTHROW(sim.reset());
}

TEST_CASE("a cluster with a single replica rejects more replicas of its internal topics", "[storage]") {
  const std::string key = GENERATE("offsets.topic.replication.factor", "transaction.state.log.min.isr",
                                   "transaction.state.log.replication.factor");
  wavetank::Options options = in_virtual_time();
  options.single_replica = true;
  options.broker_configs[key] = "2";
  CHECK_THROWS_WITH(wavetank::Cluster(options), Catch::Contains("'" + key + "' must be 1"));
  options.broker_configs[key] = "1";
  CHECK_NOTHROW(wavetank::Cluster(options));
}

TEST_CASE("an activation record survives its encoding, and a part of one is rejected", "[storage]") {
  controller::Activation record;
  record.active = true;
  record.capabilities = {{"log.kind", "shared"}, {"empty", ""}};
  record.broker_epochs = {{1, 7}, {4, 9}};
  record.proof_offset = 10;
  record.proof_digest = 11;
  const Slice bytes = controller::encode_activation(record);
  const StatusOr<controller::Activation> again = controller::decode_activation(bytes.text());
  REQUIRE(again.ok());
  CHECK(again->active);
  CHECK(again->capabilities == record.capabilities);
  CHECK(again->broker_epochs == record.broker_epochs);
  CHECK(again->proof_offset == 10);
  CHECK(again->proof_digest == 11);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK_FALSE(controller::decode_activation(bytes.text().substr(0, size)).ok());
}

}  // namespace wt::cluster
