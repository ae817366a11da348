// Produce with several partitions, with a limit on its time, and with rules at the points of its partitions.

#include "tests/catch.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace produce_test {

using namespace wt;
using namespace wt::kafka;
using test::KafkaSim;

namespace {

constexpr std::int16_t kProduce = 0;
constexpr Version kVersion = 9;
constexpr auto kBusy = ErrorCode::kThrottlingQuotaExceeded;

struct Rig {
  explicit Rig(int partitions) : sim(one_broker()) {
    sim.create_topic("t", partitions);
    sim.run(kSecond_ns);
    connection = sim.connect(1);
  }
  static cluster::ClusterOptions one_broker() {
    cluster::ClusterOptions options;
    options.brokers = 1;
    return options;
  }

  RuleId arm(const std::string& point, FaultAction action, std::int32_t partition = 0) {
    FaultRule rule;
    rule.point = point;
    rule.action = action;
    rule.partition = partition;
    rule.error_code = static_cast<std::int32_t>(kBusy);
    const auto id = sim.cluster.rules().add(rule);
    REQUIRE(id.ok());
    return *id;
  }
  void send(std::int32_t partitions, std::int16_t acks = -1) {
    ProduceRequest request = sim.produce_request("t", sim.batch("a"), acks);
    auto& data = request.topic_data[0].partition_data;
    for (std::int32_t i = 1; i < partitions; ++i) {
      data.push_back(data[0]);
      data.back().index = i;
    }
    sim.send(connection, kProduce, kVersion, request);
  }
  // The errors of the partitions, or nothing when no answer comes in time.
  std::vector<ErrorCode> answer(DurationNs patience_ns) {
    std::vector<ErrorCode> codes;
    const auto response = sim.receive_as<ProduceResponse>(connection, kProduce, kVersion, patience_ns);
    if (!response) return codes;
    for (const auto& partition : response->responses.at(0).partition_responses) {
      codes.push_back(partition.error_code);
    }
    return codes;
  }
  std::int64_t log_end(std::int32_t partition = 0) { return sim.cluster.partition("t", partition)->leo; }

  KafkaSim sim;
  KafkaSim::Connection connection;
};

using Codes = std::vector<ErrorCode>;
constexpr auto kNone = ErrorCode::kNone;
constexpr auto kLate = ErrorCode::kRequestTimedOut;

}  // namespace

TEST_CASE("a rule at a point of a partition does what it says to the request's answer") {
  struct Row {
    const char* point;
    FaultAction action;
    bool answered;
    bool closed;
    std::int64_t log_end;
  };
  const auto row = GENERATE(values<Row>({
      {"kafka.produce.received", FaultAction::answer, true, false, 0},
      {"kafka.produce.received", FaultAction::answer_after, true, false, 1},
      {"kafka.produce.received", FaultAction::drop_request, false, false, 0},
      {"kafka.produce.received", FaultAction::drop_answer, false, false, 1},
      {"kafka.produce.received", FaultAction::close, false, true, 0},
      {"kafka.produce.received", FaultAction::close_after, false, true, 1},
      {"kafka.produce.appended", FaultAction::answer, true, false, 1},
      {"kafka.produce.appended", FaultAction::answer_after, true, false, 1},
      {"kafka.produce.appended", FaultAction::drop_request, false, false, 1},
      {"kafka.produce.appended", FaultAction::drop_answer, false, false, 1},
      {"kafka.produce.appended", FaultAction::close, false, true, 1},
      {"kafka.produce.appended", FaultAction::close_after, false, true, 1},
  }));
  INFO(row.point << " " << fault_action_name(row.action));
  Rig rig(1);
  const RuleId rule = rig.arm(row.point, row.action);
  rig.send(1);
  const Codes codes = rig.answer(10 * kSecond_ns);
  CHECK(codes == (row.answered ? Codes{kBusy} : Codes{}));
  CHECK(rig.connection.closed == row.closed);
  CHECK(rig.log_end() == row.log_end);
  CHECK(rig.sim.cluster.rules().state(rule)->hits == 1);
  CHECK(rig.sim.finding() == "");
}

TEST_CASE("a slow partition holds no other one up, and the answer no longer than the request says") {
  Rig rig(3);
  const RuleId rule = rig.arm("kafka.produce.received", FaultAction::hold, 1);
  rig.send(3);
  rig.sim.run(kMillisecond_ns);
  CHECK(rig.log_end(0) == 1);
  CHECK(rig.log_end(2) == 1);
  rig.sim.run(998 * kMillisecond_ns);
  CHECK(rig.answer(0).empty());
  CHECK(rig.answer(kMillisecond_ns) == Codes{kNone, kLate, kNone});
  CHECK(rig.log_end(1) == 0);
  // Late is not never.
  rig.sim.cluster.rules().release(rule);
  rig.sim.run(kMillisecond_ns);
  CHECK(rig.log_end(1) == 1);
  CHECK(rig.sim.finding() == "");
}

TEST_CASE("a produce of one partition ends in time as well, and the connection goes on") {
  Rig rig(1);
  const RuleId rule = rig.arm("kafka.produce.received", FaultAction::hold);
  rig.send(1);
  CHECK(rig.answer(kSecond_ns) == Codes{kLate});
  rig.sim.cluster.rules().remove(rule);
  rig.send(1);
  CHECK(rig.answer(kSecond_ns) == Codes{kNone});
  CHECK(rig.log_end() == 2);
}

TEST_CASE("who waits for the leader only waits as long as that takes") {
  Rig rig(2);
  const RuleId rule = rig.arm("kafka.produce.received", FaultAction::hold);
  rig.send(2, 1);
  rig.sim.run(5 * kMinute_ns);
  CHECK(rig.answer(0).empty());
  rig.sim.cluster.rules().release(rule);
  CHECK(rig.answer(kSecond_ns) == Codes{kNone, kNone});
}

}  // namespace produce_test
