// A reset ends what a fault has started. tests/property/cluster tries random combinations.
#include <cstdint>
#include <string>

#include "tests/catch.h"
#include "tests/unit/kafka_transactions/transaction_sim.h"

namespace wt::reset_test::cluster_reset_test {
namespace {

using kafka::ErrorCode;

class Replicated : public test::KafkaSim {
 public:
  Replicated() : KafkaSim(options()) { do_command(R"({"do":"create_topic","name":"t","replicas":[1,2,3]})"); }

  ErrorCode write(std::int16_t acks) {
    Connection connection = connect(1);
    const auto response =
        call<kafka::ProduceResponse>(connection, 0, 9, produce_request("t", batch("v"), acks));
    return response.value().responses.at(0).partition_responses.at(0).error_code;
  }
  cluster::PartitionView view() const { return cluster.partition("t", 0).value(); }

 private:
  static cluster::ClusterOptions options() {
    cluster::ClusterOptions options;
    options.replicated = true;
    return options;
  }
};

constexpr const char* kReset = R"({"do":"reset"})";
constexpr const char* kDone = R"({"ok":true})";

TEST_CASE("a reset frees a stalled follower and deletes the records that it has held back") {
  Replicated sim;
  sim.do_command(
      GENERATE(R"({"do":"block","from":"broker-2","to":"broker-1"})",
               R"({"do":"block","from":"broker-1","to":"broker-2"})",
               R"({"do":"set_latency","from":"broker-1","to":"broker-2","base_us":60000000})",
               R"({"do":"add_rule","point":"replica.fetch","action":"refuse"})",
               R"({"do":"add_rule","point":"replica.fetch","action":"delay","delay_us":60000000})"));
  REQUIRE(sim.write(1) == ErrorCode::kNone);
  REQUIRE(sim.view().hw == 0);

  CHECK(sim.do_command(kReset) == kDone);

  CHECK(sim.view().log_start == 1);
  CHECK(sim.write(-1) == ErrorCode::kNone);
  CHECK(sim.cluster.kernel().now() == kDefaultEpoch_ns);
}

TEST_CASE("clearing a topic fails if records above the high watermark remain") {
  Replicated sim;
  REQUIRE(sim.write(-1) == ErrorCode::kNone);
  sim.do_command(R"({"do":"add_rule","point":"replica.fetch","action":"hold"})");
  REQUIRE(sim.write(1) == ErrorCode::kNone);
  const std::string pending = sim.do_command(R"({"do":"clear_topic","topic":"t"})");
  const std::string query = R"({"get":"operation","id":)" + pending.substr(pending.rfind(':') + 1);
  const bool is_released = GENERATE(false, true);
  if (is_released) sim.do_command(R"({"do":"remove_rules"})");
  sim.run(2 * kSecond_ns);
  CHECK_THAT(sim.commands.query(query),
             Catch::Contains(is_released ? kDone : "above the high watermark of t-0"));
  CHECK(sim.view().log_start == (is_released ? 2 : 1));
}

TEST_CASE("a reset needs no time to give a partitioned quorum a leader, or to replace a dead broker") {
  cluster::ClusterOptions options;
  options.controllers = 3;
  options.crash_by_session = true;
  test::KafkaSim sim(options);
  const auto [fault, wait_s] = GENERATE(table<const char*, int>({
      {R"({"do":"block","from":"controllers","to":"controllers"})", 10},
      {R"({"do":"crash_broker","broker":1})", 1},
      {R"({"do":"crash_controller"})", 0},
  }));
  sim.do_command(fault);
  sim.run(wait_s * kSecond_ns);

  CHECK(sim.do_command(kReset) == kDone);

  sim.create_topic("next");
  CHECK(sim.cluster.partition("next", 0).value().isr.size() == 3);
}

TEST_CASE("a reset ends the throttle of a connection") {
  test::TransactionSim sim;
  sim.do_command(
      R"({"do":"add_rule","point":"kafka.request.received","action":"throttle","delay_us":30000000})");
  REQUIRE(sim.produce("", {}, 0) == ErrorCode::kNone);
  const TimeNs start_ns = sim.cluster.kernel().now();
  CHECK(sim.do_command(kReset) == kDone);
  CHECK(sim.produce("", {}, 0) == ErrorCode::kNone);
  CHECK(sim.cluster.kernel().now() == start_ns);
}

TEST_CASE("a reset of a healthy cluster leaves its long polls and its controller alone") {
  cluster::ClusterOptions options;
  options.controllers = 3;
  test::KafkaSim sim(options);
  sim.create_topic("t");
  test::KafkaSim::Connection connection = sim.connect(sim.leader("t"));
  sim.send(connection, 1, 12, test::KafkaSim::fetch_request("t", 0, 10'000));
  sim.run(kSecond_ns);
  const controller::MetadataOffset metadata_end = sim.cluster.image()->end_offset();
  const std::int64_t epoch = sim.cluster.controller()->epoch();

  CHECK(sim.do_command(kReset) == kDone);

  CHECK_FALSE(sim.receive(connection, kSecond_ns));
  CHECK(sim.cluster.image()->end_offset() == metadata_end);
  CHECK(sim.cluster.controller()->epoch() == epoch);
}

}  // namespace
}  // namespace wt::reset_test::cluster_reset_test
