// The duplicates and reorderings that the diagnosis finds when they are appended.
#include "absl/strings/str_cat.h"
#include "sim/formats/records/record_batch.h"
#include "sim/kafka/wire/frame.h"
#include "sim/kafka/wire/messages/produce.h"
#include "tests/unit/core/diagnosis/rig.h"

namespace wt::harness::diagnosis_test {
namespace {

// A client without idempotence whose every request the test writes itself.
struct RawWriter : Rig {
  explicit RawWriter(bool replicated = false) : Rig({}, replicated) {
    run("add_client", R"("name":"shop","kafka_admin":{})");
  }
  void produce(const std::string& value, int timestamp) {
    attempt("request",
            absl::StrCat(R"("client":"shop","api":"Produce","version":9,"topic":"orders","wait_ms":500,
        "body":{"acks":-1,"timeoutMs":20000,"topicData":[{"name":"orders","partitionData":[{"records":{"values":[")",
                         value, R"("],"timestamp":)", timestamp, "}}]}]}"));
  }
  void strike(const std::string& fault) { run("add_rule", R"("api":"Produce","once":true,)" + fault); }
};

// A client on one connection whose requests all have the correlation id 0.
struct UncountingWriter : Rig {
  UncountingWriter() {
    // A recording would lack this connection.
    if (const auto ended = std::move(recorder)) ended->finish();
    cluster::Cluster& cluster = simulated.cluster();
    const NodeId leader = cluster.broker_node(cluster.partition("orders", 0)->leader);
    connection = cluster.streams().external_connect(cluster.outside_node(), leader).value();
  }
  void produce(const std::string& value) {
    formats::BatchBuilder batch((formats::BatchOptions()));
    formats::NewRecord record;
    record.value = value;
    record.timestamp_ms = 1;
    batch.add(record);
    kafka::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = 1000;
    auto& topic = request.topic_data.emplace_back();
    topic.name = "orders";
    topic.partition_data.emplace_back().records = SliceList{batch.build()};
    kafka::RequestHeader header;
    header.request_api_key = kafka::kProduceKey;
    header.request_api_version = 9;
    header.client_id = "shop";
    const auto bytes = kafka::encode_request(*kafka::find_api(kafka::kProduceKey), header, &request);
    simulated.streams().external_write(connection, flatten(bytes.value()));
    pass(1);
  }

  ConnectionId connection = 0;
};

constexpr const char* kLosesResponse = R"("point":"kafka.request.received","action":"close_after")";
constexpr const char* kRefuses =
    R"("point":"kafka.request.received","action":"answer","error":"NOT_ENOUGH_REPLICAS")";

}  // namespace

using Catch::Contains;

TEST_CASE("a duplicate outlasts its topic, but not a reset") {
  RawWriter rig(GENERATE(false, true));
  rig.strike(kLosesResponse);
  rig.produce("tea", 1);
  rig.produce("tea", 1);
  const std::string sentence =
      "The client shop has stored a duplicate in orders-0, at the offsets 0 and 1: it retried";
  CHECK_THAT(rig.live(), Contains(sentence));
  CHECK(rig.flows() == "");
  rig.run("delete_topic", R"("name":"orders")");
  CHECK_THAT(rig.flows(), Catch::StartsWith("flow.duplicate: " + sentence));
  rig.run("reset");
  CHECK(rig.at_the_end() == "");
}

TEST_CASE("a batch that is rebuilt with another timestamp is a duplicate only while the first is in doubt") {
  RawWriter rig;
  const bool is_in_doubt = GENERATE(false, true);
  if (is_in_doubt) rig.strike(kLosesResponse);
  rig.produce("tea", 1);
  rig.produce("jam", 2);
  for (const int timestamp : {3, 3, 4}) rig.produce("tea", timestamp);
  CHECK(rig.flows() == (is_in_doubt
                            ? "flow.duplicate: The client shop has stored a duplicate in orders-0, at the "
                              "offsets 0 and 2: it sent the same record with another timestamp after a batch "
                              "was stored but not acknowledged, and enable.idempotence is off."
                            : ""));
  if (!is_in_doubt) CHECK(rig.at_the_end() == "");
}

TEST_CASE("a duplicate is found if its first request or response was held up beyond the retry") {
  Rig rig;
  rig.run("add_client", R"("name":"old","kafka_producer":{"idempotent":false,"request_timeout_ms":1000})");
  const std::string point = GENERATE("kafka.request.received", "kafka.request.answered");
  rig.run("add_rule",
          R"("api":"Produce","once":true,"action":"delay","delay_ms":5000,"point":")" + point + "\"");
  rig.send();
  rig.pass(10);
  REQUIRE(rig.simulated.cluster().partition("orders", 0)->leo == 2);
  CHECK_THAT(rig.at_the_end(),
             Contains("The client old has stored a duplicate in orders-0, at the offsets 0 and 1"));
}

TEST_CASE("a duplicate is found if a link has swallowed the response") {
  Rig rig;
  rig.run("add_client", R"("name":"old","kafka_producer":{"idempotent":false,"request_timeout_ms":1000})");
  rig.send();
  const std::string leader = std::to_string(rig.simulated.cluster().partition("orders", 0)->leader);
  rig.run("clog", R"("to":"client-old","from":"broker-)" + leader + "\"");
  rig.attempt("send", R"("client":"old","topic":"orders","value":["b"])");
  rig.run("crash_broker", R"("broker":)" + leader);
  rig.pass(60);
  REQUIRE(rig.simulated.cluster().partition("orders", 0)->leo == 3);
  CHECK_THAT(rig.flows(), Contains("old has stored a duplicate in orders-0, at the offsets 1 and 2"));
}

TEST_CASE("another producer's equal record is no duplicate of one whose response is only slow") {
  Rig rig;
  rig.run("add_client", R"("name":"old","kafka_producer":{"idempotent":false})");
  rig.run("add_rule",
          R"("point":"kafka.request.answered","api":"Produce","once":true,"action":"delay","delay_ms":5000)");
  rig.send();
  rig.run("write_records", R"("topic":"orders","records":[{"value":"a"}])");
  rig.pass(5);
  rig.send();
  CHECK(rig.at_the_end() == "");
}

TEST_CASE("a retry is named if later batches have overtaken it") {
  RawWriter rig(GENERATE(false, true));
  rig.produce("first", 1);
  rig.strike(kRefuses);
  rig.produce("a", 2);
  const bool is_overtaken = GENERATE(false, true);
  if (!is_overtaken) rig.produce("a", 2);
  rig.produce("b", 3);
  rig.produce("c", 4);
  if (is_overtaken) rig.produce("a", GENERATE(2, 5));
  CHECK(rig.flows() == (is_overtaken
                            ? "flow.reordered: The client shop has stored records out of order in orders-0: "
                              "offsets 1 to 2 overtook the retry at offset 3, whose first request got "
                              "NOT_ENOUGH_REPLICAS at 5.0 s, and enable.idempotence is off."
                            : ""));
}

TEST_CASE("a refused request is not taken for a later one with its correlation id") {
  UncountingWriter rig;
  // While a rule is left, no request takes the fast path.
  if (GENERATE(false, true))
    rig.run("add_rule", R"("api":"Produce","point":"kafka.request.received","action":"observe")");
  rig.run("add_rule", absl::StrCat(R"("api":"Produce","once":true,)", kRefuses));
  const bool is_overtaken = GENERATE(false, true);
  for (const char* const value : {"a", is_overtaken ? "b" : "a", is_overtaken ? "a" : "b"})
    rig.produce(value);
  REQUIRE(rig.simulated.cluster().partition("orders", 0)->leo == 2);
  CHECK_THAT(rig.flows(),
             Catch::Matches(is_overtaken ? "flow.reordered: .* overtook the retry at offset 1, .*" : ""));
}

TEST_CASE("batches that all fail and are retried in order are not reordered") {
  RawWriter rig;
  rig.run("add_rule", absl::StrCat(R"("api":"Produce","count":2,)", kRefuses));
  for (int round = 0; round < 2; ++round) {
    rig.produce("a", 1);
    rig.produce("b", 1);
  }
  CHECK(rig.at_the_end() == "");
}

}  // namespace wt::harness::diagnosis_test
