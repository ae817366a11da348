// Writing and reading records with their schemas, through the public API.
#include <string>
#include <vector>

#include "tests/catch.h"
#include "wavetank/cluster.h"

namespace record_values_records_test {

namespace {

using Catch::Contains;
using wavetank::TopicRecord;

constexpr const char* kOrder = R"({"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]})";

class Orders {
 public:
  Orders() : sim(options()) { add("orders-value", "AVRO", kOrder); }

  void add(const std::string& subject, const std::string& type, const std::string& text) {
    std::string escaped;
    for (const char letter : text) escaped += letter == '"' ? std::string("\\\"") : std::string(1, letter);
    REQUIRE_THAT(
        sim.execute(R"({"do":"registry_request","method":"POST","path":"/subjects/)" + subject +
                    R"(/versions","body":{"schemaType":")" + type + R"(","schema":")" + escaped + "\"}}"),
        Contains(R"("status":200)"));
  }
  TopicRecord write_and_read(const TopicRecord& record) {
    const std::int64_t offset = sim.write("orders", {record}).at(0).offset;
    return sim.records("orders", 0, offset).at(0);
  }

  wavetank::Cluster sim;

 private:
  static wavetank::Options options() {
    wavetank::Options made;
    made.clock = wavetank::Clock::virtual_time;
    made.topics["orders"] = {1};
    made.topics["plain"] = {1};
    return made;
  }
};

TopicRecord with_json(const std::string& json, std::optional<TopicRecord::Encoding> encoding = std::nullopt) {
  TopicRecord record;
  record.value_json = json;
  record.encoding = std::move(encoding);
  return record;
}

TEST_CASE("JSON is written under a subject and read back, also while the registry is down") {
  Orders orders;
  orders.add("orders-key", "AVRO", R"("string")");
  orders.sim.execute(R"({"do":"crash_registry"})");
  TopicRecord record = with_json(R"({"id": 9007199254740993})");
  record.key_json = R"("k")";
  record = orders.write_and_read(record);
  CHECK(record.value == std::string("\0\0\0\0\1\x82\x80\x80\x80\x80\x80\x80\x20", 13));
  CHECK(record.value_json == R"({"id":9007199254740993})");
  CHECK(record.key == std::string("\0\0\0\0\2\2k", 7));
  CHECK(record.key_json == R"("k")");
  CHECK_THAT(wt::test::stringify(record), Contains("value_json"));

  // A record that was read keeps its bytes, until it gets an encoding.
  record.value_json = R"({"id":2})";
  CHECK(orders.write_and_read(record).value == record.value);
  record.encoding = {"orders-value"};
  CHECK(orders.write_and_read(record).value_json == R"({"id":2})");
}

TEST_CASE("an encoding chooses the subject, the version and the message") {
  Orders orders;
  orders.add("events", "PROTOBUF", "package p; message A {} message B { optional bool on = 1; }");
  orders.add("events", "PROTOBUF", "package p; message A {} message B { optional bool lit = 1; }");
  const TopicRecord record = orders.write_and_read(with_json(R"({"on":true})", {{"events", 1, "B"}}));
  CHECK(record.value_json == R"({"on":true})");
  CHECK(record.schema->message == "p.B");
  CHECK(orders.write_and_read(with_json(R"({"lit":true})", {{"events", -1, "B"}})).schema->version == 2);

  const auto write = [&orders](const TopicRecord& one) { orders.sim.write("plain", {{"first"}, one}); };
  CHECK_THROWS_WITH(write(with_json("{}")), Contains("no subject 'plain-value'"));
  CHECK_THROWS_WITH(write(with_json("{}", {{"events", 3}})),
                    Contains("no version 3 of the subject 'events'"));
  CHECK_THROWS_WITH(write(with_json("{}", {{"orders-value", -1, "A"}})),
                    Contains("Only Protobuf has messages"));
  CHECK_THROWS_WITH(write(with_json("{", {{"events"}})), Contains("not valid JSON"));
  CHECK_THROWS_WITH(
      write(with_json(R"({"id":"a"})", {{"orders-value"}})),
      Contains("'records[1].value_json'") && Contains(R"(At $.id, "a" is not of the type long.)"));
  TopicRecord bytes{"text"};
  bytes.encoding = TopicRecord::Encoding();
  CHECK_THROWS_WITH(write(bytes), Contains("must be in 'value_json'"));
  CHECK(orders.sim.records("plain").empty());
}

TEST_CASE("a value that does not decode keeps its bytes and gets the reason") {
  Orders orders;
  const std::string cut_short("\0\0\0\0\1\x80", 6);
  const TopicRecord record = orders.write_and_read({cut_short});
  CHECK(record.value == cut_short);
  CHECK_FALSE(record.value_json);
  CHECK(record.value_error == "At $.id, the data ends early or is malformed.");
  const std::string unknown("\0\0\0\0\7\2", 6);
  CHECK(orders.write_and_read({unknown}).value_error == "The registry has no schema with the id 7.");
  CHECK_THAT(orders.write_and_read({"text"}).value_error,
             Contains("although the subject orders-value exists"));
  CHECK(orders.write_and_read({}).value_error.empty());
  CHECK(orders
            .write_and_read(
                {.value = "\2", .key = "key", .headers = {{"__value_schema_id", cut_short.substr(0, 5)}}})
            .value_json == R"({"id":1})");
  orders.sim.write("plain", {{unknown}});
  CHECK(orders.sim.records("plain").at(0).value_error.empty());
}

TEST_CASE("decoding changes no run, and a response that it fills is continued") {
  // Each of these records has 8,000 bytes, and almost 8 MB of JSON.
  constexpr std::size_t kItems = 8000;
  const std::string wide = std::string("\0\0\0\0\2\x80\x7d", 7) + std::string(kItems + 1, '\0');
  std::vector<std::uint64_t> hashes;
  for (const bool decodes : {true, false}) {
    Orders orders;
    orders.add("wide", "AVRO",
               R"({"type":"array","items":{"type":"enum","name":"E","symbols":[")" + std::string(1000, 'A') +
                   "\"]}}");
    orders.sim.write("orders", std::vector<TopicRecord>(11, {wide}));
    const std::string page = orders.sim.execute(R"({"do":"read_records","topic":"orders","decode":)" +
                                                std::string(decodes ? "true}" : "false}"));
    CHECK(page.ends_with(R"("more":[{"partition":0,"offset":9}]})") == decodes);
    CHECK((page.find("value_json") != std::string::npos) == decodes);
    hashes.push_back(orders.sim.trace_hash());
  }
  CHECK(hashes.front() == hashes.back());
}

}  // namespace

}  // namespace record_values_records_test
