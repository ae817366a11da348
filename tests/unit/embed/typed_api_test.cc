// The generated interface of the library.

#include "tests/catch.h"
#include "wavetank/api.h"

namespace {

wavetank::Options virtual_cluster() {
  wavetank::Options options;
  options.clock = wavetank::Clock::virtual_time;
  return options;
}

}  // namespace

TEST_CASE("the typed interface writes and reads records") {
  wavetank::Cluster sim(virtual_cluster());
  const wavetank::api::Client api(sim);
  CHECK(api.create_topic({.name = "orders", .partitions = 2, .configs = {{"retention.ms", "60000"}}})
            .partitions == 2);
  CHECK(api.get_topic({"orders"}).configs.at("retention.ms") == "60000");
  wavetank::api::WriteRecordsRequest written{"orders"};
  written.records.push_back({.key = "a", .value = "say \"1\"", .partition = 1, .headers = {{"h", "x"}}});
  written.records.push_back({.partition = 1, .key_base64 = "/w=="});
  CHECK(api.write_records(written).records.at(1).offset == 1);
  const std::vector<wavetank::api::StoredRecord> records = api.read_records({"orders"}).records;
  REQUIRE(records.size() == 2);
  CHECK(records[0].value == "say \"1\"");
  CHECK(records[0].headers.at("h") == "x");
  CHECK(records[1].key_base64 == "/w==");
  CHECK_FALSE(records[1].value.has_value());
  api.set_configs({"topic", "orders", {{"retention.ms", std::nullopt}}});
  CHECK(api.get_topic({"orders"}).configs.empty());
}

TEST_CASE("the typed interface drives simulated clients and rules") {
  wavetank::Cluster sim(virtual_cluster());
  const wavetank::api::Client api(sim);
  api.create_topic({"orders"});
  api.add_client({.name = "shop", .kafka_producer = wavetank::api::KafkaProducer()});
  const std::int64_t rule =
      api.add_rule({.point = "kafka.produce.appended", .action = "observe", .probability = 1.0}).rule;
  api.run_program(
      {.client = "shop", .rounds = 3, .operations = {{R"({"do":"send","topic":"orders","value":["%"]})"}}});
  CHECK(api.get_rule({rule}).hits == 3);
  api.add_client({.name = "ops", .kafka_admin = wavetank::api::Nothing()});
  CHECK_THAT(api.request({"ops", "ListGroups", 4}).response.text, Catch::Contains(R"("groups":[])"));
}

TEST_CASE("the typed interface throws what the cluster rejects") {
  wavetank::Cluster sim(virtual_cluster());
  const wavetank::api::Client api(sim);
  CHECK_THROWS_WITH(api.block({"broker-1", "moon"}), "There is no node 'moon'.");
  CHECK_THROWS_WITH(api.crash_broker({-1}), "The field 'broker' must be between 0 and 1000000.");
  CHECK_THROWS_WITH(api.run_program({.client = "shop", .operations = {{"{"}}}),
                    Catch::Contains("is not JSON"));
}
