// The topic property kafkaEntryFormat.

#include "sim/broker/broker.h"
#include "sim/kafka/wire/messages/topics.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_admin/admin_sim.h"

namespace entry_format_test {

using namespace wt;
using namespace wt::pulsar;
using wt::test::AdminSim;

namespace {

const std::string kPath = "persistent/public/default/one";

struct Formatted : AdminSim {
  explicit Formatted(const std::string& format, const cluster::ClusterOptions& options = {})
      : AdminSim(options) {
    REQUIRE(ask("PUT " + kPath, R"({"kafkaEntryFormat":")" + format + R"("})").status == 204);
  }

  kafka::ProduceResponse::PartitionProduceResponse write(const Slice& records) {
    Connection client = connect(leader("one"));
    const auto answer = call<kafka::ProduceResponse>(client, 0, 9, produce_request("one", records));
    REQUIRE(answer);
    return answer->responses[0].partition_responses[0];
  }
  Slice three_records() {
    formats::BatchBuilder builder{formats::BatchOptions()};
    for (const char* const value : {"a", "b", "c"}) {
      formats::NewRecord record;
      record.value = value;
      record.timestamp_ms = to_ms(cluster.kernel().now());
      builder.add(record);
    }
    return builder.build();
  }
  bool has_entries(int count) {
    const std::string stats = ask("GET " + kPath + "/internalStats").body;
    return stats.find("\"numberOfEntries\":" + std::to_string(count) + ",") != std::string::npos;
  }
};

struct Warnings final : TraceObserver {
  explicit Warnings(Kernel& kernel) : trace(kernel.trace()) { trace.observe(this); }
  ~Warnings() override { trace.unobserve(this); }
  void on_record(const TraceRecord& record) override {
    if (record.label->hash == ("pulsar.producer.kafka_format"_label).hash()) ++count;
  }
  Trace& trace;
  int count = 0;
};

}  // namespace

TEST_CASE("a batch of three is one entry to Pulsar's clients, or one for each record") {
  const auto [format, entries] =
      GENERATE(table<std::string, int>({{"kafka", 1}, {"pulsar", 1}, {"pulsar_non_batched", 3}}));
  Formatted sim(format);
  CHECK(sim.write(sim.three_records()).error_code == kafka::ErrorCode::kNone);
  CHECK(sim.has_entries(entries));
}

TEST_CASE("records that were deleted one by one are nobody's backlog") {
  Formatted sim("pulsar_non_batched");
  REQUIRE(sim.ask("PUT " + kPath + "/subscription/s").status == 204);
  CHECK(sim.write(sim.three_records()).error_code == kafka::ErrorCode::kNone);
  kafka::DeleteRecordsRequest request;
  request.timeout_ms = 1000;
  auto& topic = request.topics.emplace_back();
  topic.name = "one";
  topic.partitions.emplace_back().offset = 2;
  auto client = sim.connect(sim.leader("one"));
  REQUIRE(sim.call<kafka::DeleteRecordsResponse>(client, 21, 2, request));
  sim.run(kSecond_ns);
  CHECK(sim.ask("GET " + kPath + "/stats").body.find(R"("msgBacklog":1,)") != std::string::npos);
}

TEST_CASE("on the engine Ursa nothing comes record by record") {
  cluster::ClusterOptions options;
  options.ursa = true;
  Formatted sim("pulsar_non_batched", options);
  CHECK(sim.write(sim.three_records()).error_code == kafka::ErrorCode::kNone);
  CHECK(sim.has_entries(1));
}

TEST_CASE("Kafka's producers are told of a format that there is not") {
  Formatted sim("avro");
  const auto refused = sim.write(sim.batch("a"));
  CHECK(refused.error_code == kafka::ErrorCode::kInvalidConfig);
  CHECK(refused.error_message ==
        "Topic one has the kafkaEntryFormat 'avro'; there are: kafka pulsar pulsar_non_batched");
  CHECK(sim.cluster.partition("one", 0)->leo == 0);
  REQUIRE(sim.ask("PUT " + kPath + "/properties", R"({"kafkaEntryFormat":"pulsar"})").status == 204);
  CHECK(sim.write(sim.batch("a")).error_code == kafka::ErrorCode::kNone);
}

TEST_CASE("a Pulsar producer in Kafka's format is a warning, or is refused") {
  cluster::ClusterOptions options;
  options.strict_entry_format = GENERATE(false, true);
  const std::string format = GENERATE("kafka", "pulsar");
  Formatted sim(format, options);
  const Warnings warnings(sim.cluster.kernel());
  auto client = sim.client(sim.leader("one"));
  const bool is_kafka = format == "kafka";
  if (is_kafka && options.strict_entry_format) {
    const auto refused = sim.produce_to<CommandError>(client, "one");
    REQUIRE(refused);
    CHECK(refused->error == ServerError::not_allowed);
    CHECK(refused->message ==
          "Topic persistent://public/default/one has the format kafka: only Kafka clients write to it");
  } else {
    CHECK(sim.produce_to(client, "one"));
    CHECK(sim.publish(client, "a", 0));
  }
  CHECK(warnings.count == (is_kafka ? 1 : 0));
}

}  // namespace entry_format_test
