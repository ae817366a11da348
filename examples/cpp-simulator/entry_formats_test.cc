// Entry formats: how Pulsar's consumers see what Kafka's producers write.
#include "support.h"

// sample: entry_formats
TEST_CASE("pulsar_non_batched gives each Kafka record its own entry", "[embed]") {
  wavetank::Cluster cluster;
  cluster.create_topic("orders", {.entry_format = "pulsar_non_batched"});
  // The records of one call are one Kafka batch.
  cluster.write("orders", {{.value = "tea", .key = "ann"}, {.value = "jam", .key = "bo"}});

  wavetank::sim::PulsarConsumer warehouse(cluster, "orders", "warehouse");
  const auto messages = warehouse.poll();

  REQUIRE(messages.size() == 2);
  CHECK(messages[1].key == "bo");
  CHECK(messages[1].entry == 1);  // In the format "pulsar", both are in entry 0.
}
// end of sample

TEST_CASE("A scenario changes the format of a topic that has records", "[replay]") {
  const auto result = wavetank::run_scenario("scenarios/entry_formats.textproto");
  INFO(result.report);
  CHECK(result.ok());
}

using Orders = std::vector<std::pair<std::string, std::string>>;  // keys and values

static auto kafka_to_pulsar(const std::string& format, const Orders& orders) {
  return [=](sim::Run& run) {
    run.cluster().create_topic("orders", {.entry_format = format});
    sim::Producer shop(run);
    Orders accepted;
    for (const auto& [key, value] : orders) {
      if (!shop.send_record("orders", {.value = value, .key = key})) break;
      accepted.emplace_back(key, value);
    }
    run.heal();

    Orders received;
    for (const auto& message : sim::PulsarConsumer(run, "orders", "audit").poll())
      received.emplace_back(message.key, message.value);
    // A send that has failed may still have been stored.
    if (accepted != orders && received.size() > accepted.size()) received.pop_back();
    RC_ASSERT(received == accepted);
  };
}

TEST_CASE("Pulsar gets any Kafka records in any entry format", "[campaign]") {
  const sim::Campaign campaign;
  // A run with a sample input lists the faults that the program can meet.
  const auto sample = kafka_to_pulsar("pulsar", {{"ann", "tea"}, {"bo", "jam"}});
  const auto faults = sim::fault_lists(campaign.faults(sample));
  CHECK(rc::check([&] {
    const auto format =
        *rc::gen::element<std::string>("pulsar", "pulsar_non_batched", "kafka");
    const auto orders = *rc::gen::resize(8, rc::gen::arbitrary<Orders>());
    const auto result = campaign.run_with(kafka_to_pulsar(format, orders), *faults);
    if (!result.ok()) RC_FAIL(result.report());
  }));
}
