// External schemas (PIP-420): Pulsar's clients keep their schemas in Kafka's registry.
#include <wavetank/api.h>

#include <algorithm>

#include "support.h"

// sample: external_schemas
static void create_prices(wavetank::Cluster& cluster) {
  cluster.create_topic("prices");
  wavetank::api::Client(cluster).registry_request(
      {.method = "POST",
       .path = "/subjects/prices-value/versions",
       .body = R"({"schemaType":"JSON","schema":"{\"type\":\"integer\"}"})"});
}

// A serializer writes a zero byte and the schema's id, which is 1 for the first one.
static std::string encoded(int price) {
  return std::string("\0\0\0\0\1", 5) + std::to_string(price);
}

TEST_CASE("Both protocols share one schema of the registry", "[embed]") {
  wavetank::Cluster cluster;
  create_prices(cluster);
  wavetank::sim::PulsarProducer shop(cluster, "prices", {.schema = {"EXTERNAL"}});
  wavetank::sim::PulsarConsumer till(cluster, "prices", "till", {.schema = {"EXTERNAL"}});

  REQUIRE(shop.send(encoded(7)));
  cluster.write("prices", {{.value_json = "8"}});  // It encodes as a Kafka producer does.

  CHECK(cluster.records("prices").at(0).value_json == "7");
  CHECK(till.poll().at(1).value == encoded(8));
  const wavetank::sim::PulsarProducer other(cluster, "prices", {.schema = {"STRING"}});
  CHECK(other.error() == "IncompatibleSchema");
}
// end of sample

TEST_CASE("A scenario sends external messages while the registry is down", "[replay]") {
  const auto result = wavetank::run_scenario("scenarios/external_schemas.textproto");
  INFO(result.report);
  CHECK(result.ok());
}

static Program pricing(const std::vector<int>& prices) {
  return [=](sim::Run& run) {
    create_prices(run.cluster());
    sim::PulsarProducer shop(run, "prices", {.schema = {"EXTERNAL"}});
    std::vector<int> accepted;
    for (const int price : prices) {
      if (shop.send(encoded(price))) accepted.push_back(price);
    }
    run.heal();

    std::vector<std::string> decoded;
    for (const wavetank::TopicRecord& record : run.cluster().records("prices")) {
      run.expect(record.value_json.has_value(), "price.damaged", record.value_error);
      decoded.push_back(record.value_json.value_or(""));
    }
    for (const int price : accepted)
      run.expect(std::ranges::count(decoded, std::to_string(price)) > 0, "price.lost");
  };
}

TEST_CASE("Kafka decodes whatever an external producer has sent", "[campaign]") {
  const sim::Campaign campaign;
  const auto faults = sim::fault_lists(campaign.faults(pricing({7, 8})));
  CHECK(rc::check([&] {
    const std::vector<int> prices = *few(rc::gen::arbitrary<int>());
    const sim::Result result = campaign.run_with(pricing(prices), *faults);
    if (!result.ok()) RC_FAIL(result.report());
  }));
}
