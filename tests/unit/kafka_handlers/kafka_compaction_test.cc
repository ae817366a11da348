// What clients see of a topic that is compacted.

#include "sim/kafka/wire/messages/list_offsets.h"
#include "tests/catch.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::kafka_handlers_compaction_test {
namespace {

using namespace kafka;

struct Compacted {
  test::KafkaSim sim;

  explicit Compacted(const std::string& configs = R"("cleanup.policy":"compact")") {
    sim.do_command(R"({"do":"create_topic","name":"t","configs":{"segment.ms":"1000",)"
                   R"("min.cleanable.dirty.ratio":"0",)" +
                   configs + "}}");
  }
  // One batch; values are numbered.
  ErrorCode produce(std::initializer_list<const char*> keys) {
    formats::BatchBuilder builder;
    for (const char* key : keys) {
      const std::string value = std::to_string(++values);
      formats::NewRecord record;
      if (*key != 0) record.key = key;
      record.value = value;
      record.timestamp_ms = to_ms(sim.cluster.kernel().now()) + values;
      builder.add(record);
    }
    auto connection = sim.connect(sim.leader("t"));
    const auto request = sim.produce_request("t", builder.build());
    const auto answer = sim.call<ProduceResponse>(connection, 0, 9, request);
    REQUIRE(answer);
    return answer->responses.at(0).partition_responses.at(0).error_code;
  }
  // Closes the segment, and lets the cleaner come.
  void clean() {
    sim.run(2 * kSecond_ns);
    REQUIRE(produce({"last"}) == ErrorCode::kNone);
    sim.run(16 * kSecond_ns);
  }
  // Offsets of the records that a consumer gets from an offset on.
  std::vector<std::int64_t> fetch(std::int64_t offset) {
    auto connection = sim.connect(sim.leader("t"));
    const auto answer =
        sim.call<FetchResponse>(connection, 1, 11, test::KafkaSim::fetch_request("t", offset, 0));
    REQUIRE(answer);
    const auto& partition = answer->responses.at(0).partitions.at(0);
    REQUIRE(partition.error_code == ErrorCode::kNone);
    std::vector<std::int64_t> offsets;
    for (const Slice& batch : formats::split_batches(flatten(*partition.records)).batches) {
      const auto header = formats::parse_batch_header(batch.bytes());
      const auto records = formats::BatchRecords::open(batch, *header, 1 << 20);
      formats::RecordReader reader(*header, records->bytes());
      formats::RecordView record;
      while (reader.next(record)) offsets.push_back(header->base_offset + record.offset_delta);
    }
    return offsets;
  }
  std::int64_t offset_at(std::int64_t timestamp) {
    ListOffsetsRequest request;
    auto& topic = request.topics.emplace_back();
    topic.name = "t";
    topic.partitions.emplace_back().timestamp = timestamp;
    auto connection = sim.connect(sim.leader("t"));
    const auto answer = sim.call<ListOffsetsResponse>(connection, 2, 7, request);
    REQUIRE(answer);
    return answer->topics.at(0).partitions.at(0).offset;
  }

  int values = 0;
};

using Offsets = std::vector<std::int64_t>;

TEST_CASE("consumers of a compacted topic get the last record of each key, at its offset") {
  Compacted topic;
  const std::int64_t start_ms = to_ms(topic.sim.cluster.kernel().now());
  topic.produce({"a", "b", "a"});
  topic.produce({"c", "b"});
  topic.produce({"c"});
  CHECK(topic.fetch(0) == Offsets{0, 1, 2, 3, 4, 5});
  topic.clean();
  CHECK(topic.fetch(0) == Offsets{2, 4, 5, 6});
  CHECK(topic.fetch(3) == Offsets{4, 5, 6});
  CHECK(topic.offset_at(-2) == 0);
  CHECK(topic.offset_at(start_ms) == 2);
  CHECK(topic.offset_at(start_ms + 4) == 4);
  CHECK(topic.offset_at(-3) == 6);
  topic.sim.do_command(R"({"do":"crash_broker","broker":)" + std::to_string(topic.sim.leader("t")) + "}");
  topic.sim.run(kSecond_ns);
  CHECK(topic.fetch(0) == Offsets{2, 4, 5, 6});
  CHECK(topic.offset_at(start_ms + 4) == 4);
  CHECK(topic.produce({""}) == ErrorCode::kInvalidRecord);
  CHECK(topic.sim.finding() == "");
}

TEST_CASE("with compact,delete a topic is compacted, and old segments go") {
  Compacted topic(R"("cleanup.policy":"compact,delete","retention.ms":"3600000")");
  topic.produce({"a", "a"});
  topic.clean();
  CHECK(topic.fetch(0) == Offsets{1, 2});
  topic.sim.run(kHour_ns);
  topic.produce({"b"});
  topic.sim.run(10 * kMinute_ns);
  CHECK(topic.offset_at(-2) == 3);
  CHECK(topic.fetch(3) == Offsets{3});
  CHECK(topic.sim.finding() == "");
}

TEST_CASE("the cleaner can be turned off, and on again") {
  Compacted topic;
  topic.sim.do_command(
      R"({"do":"set_configs","type":"topic","name":"t","configs":{"cleanup.policy":"delete"}})");
  topic.produce({"a", "a"});
  topic.clean();
  CHECK(topic.fetch(0) == Offsets{0, 1, 2});
  topic.sim.do_command(
      R"({"do":"set_configs","type":"topic","name":"t","configs":{"cleanup.policy":"compact"}})");
  topic.sim.run(16 * kSecond_ns);
  CHECK(topic.fetch(0) == Offsets{1, 2});
}

}  // namespace
}  // namespace wt::kafka_handlers_compaction_test
