// The simulated clients of wavetank::sim::Campaign.
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tests/catch.h"
#include "wavetank/campaign.h"

namespace sim = wavetank::sim;

namespace {

sim::Result run_clients(const std::function<void(sim::Run&)>& program,
                        const std::vector<sim::Fault>& faults = {}) {
  sim::Campaign campaign;
  campaign.explain = false;
  campaign.cluster.topics["orders"] = {};
  campaign.cluster.broker_configs = {{"offsets.topic.num.partitions", "1"}};
  return campaign.run_with(program, faults);
}

void check_clients(const std::function<void(sim::Run&)>& program,
                   const std::vector<sim::Fault>& faults = {}) {
  const sim::Result result = run_clients(program, faults);
  INFO(result);
  CHECK(result.ok());
}

void reject_fetches(sim::Run& run, const std::string& topic) {
  run.cluster().on("kafka.request.received").api("Fetch").topic(topic).answer("TOPIC_AUTHORIZATION_FAILED");
}

}  // namespace

TEST_CASE("Keys, values and headers of a simulated client keep their bytes") {
  check_clients([](sim::Run& run) {
    const std::string bytes("\xff\0\x80", 3);
    const sim::OutgoingRecord binary{
        .value = bytes, .key = bytes, .headers = {{"hop", "a"}, {"hop", bytes}, {"none"}, {"empty", ""}}};
    sim::Producer shop(run);
    CHECK(shop.send_record("orders", binary) == 0);
    CHECK(shop.send("orders", "100% wool") == 1);
    run.cluster().write("orders", {{.key = ""}});
    sim::Consumer billing(run, "billing", {"orders"});
    sim::ShareConsumer packing(run, "packing", {"orders"});
    for (const auto& records : {billing.poll(), packing.poll(), run.records("orders")}) {
      REQUIRE(records.size() == 3);
      CHECK(records[0].key == bytes);
      CHECK(records[0].value == bytes);
      CHECK(records[0].headers == binary.headers);
      CHECK(records[1].value == "100% wool");
      CHECK_FALSE(records[1].key.has_value());
      CHECK(records[2].key.has_value());
      CHECK_FALSE(records[2].value.has_value());
      CHECK(records[2].topic == "orders");
    }
    CHECK(wt::test::stringify(run.records("orders")[1])
              .starts_with(R"({partition: 0, offset: 1, key: null, value: "100% wool")"));
  });
}

TEST_CASE("A key chooses the partition that Cluster::write gives it") {
  check_clients([](sim::Run& run) {
    run.cluster().create_topic("wide", {7});
    sim::Producer shop(run);
    for (const char* const key : {"a", "customer 1", "customer 2"}) {
      const wavetank::TopicRecord written =
          run.cluster().write("wide", {{.value = "first", .key = key}}).front();
      CHECK(shop.send_record("wide", {.value = "second", .key = key}) == written.offset + 1);
      CHECK(run.cluster().records("wide", written.partition).back().value == "second");
    }
  });
}

TEST_CASE("Only an idempotent producer survives a lost response without a duplicate") {
  using Acks = sim::ProducerOptions::Acks;
  const auto copies = [](const sim::ProducerOptions& options) {
    std::size_t count = 0;
    check_clients(
        [&](sim::Run& run) {
          run.heal();  // The leader opens its log, and the faults begin with the first client.
          CHECK(sim::Producer(run, options).send("orders", "order 1").has_value());
          count = run.records("orders").size();
        },
        {{"kafka.request.received", "close_after", 1, "Produce"}});
    return count;
  };
  CHECK(copies({}) == 1);
  CHECK(copies({Acks::all, false}) == 2);
  CHECK(copies({Acks::leader}) == 2);
  CHECK(run_clients([](sim::Run& run) { sim::Producer(run, {Acks::leader, true}); }).failures.size() == 1);
}

TEST_CASE("A producer with the acks of the leader does not wait for the followers") {
  sim::Campaign campaign;
  campaign.cluster.log_kind = wavetank::LogKind::replicated;
  const auto program = [](sim::Run& run) {
    run.cluster().create_topic("orders");
    run.heal();
    run.cluster().on("replica.fetch").hold();
    sim::Producer hasty(run, {sim::ProducerOptions::Acks::leader});
    CHECK(hasty.send("orders", "order 1") == 0);
    CHECK(run.cluster().partition("orders", 0).hw == 0);
  };
  CHECK(campaign.run_with(program, {}).ok());
}

TEST_CASE("A share consumer gets a released record again, and no other") {
  check_clients([](sim::Run& run) {
    using Acknowledgement = sim::ShareConsumer::Acknowledgement;
    run.cluster().write("orders", {{"accepted"}, {"50% released"}, {"rejected"}});
    sim::ShareConsumer packing(run, "packing", {"orders"});
    CHECK(packing.poll().size() == 3);
    CHECK(packing.acknowledge("50% released", Acknowledgement::release));
    CHECK(packing.acknowledge("rejected", Acknowledgement::reject));
    CHECK(packing.acknowledge());
    const std::vector<sim::Record> again = packing.poll();
    REQUIRE(again.size() == 1);
    CHECK(again[0].offset == 1);
    CHECK(again[0].delivery_count == 2);
  });
}

TEST_CASE("Pulsar's clients of a campaign fence, abort and acknowledge") {
  check_clients([](sim::Run& run) {
    sim::PulsarProducer old(run, "orders", {"Exclusive"});
    CHECK(old.send_record({.value = "order 1", .key = "customer", .headers = {{"origin", "till"}}}) == 0);
    sim::PulsarProducer till(run, "orders", {"ExclusiveWithFencing", true});
    CHECK_FALSE(old.send("stale").has_value());
    CHECK(old.error() == "ProducerFenced");
    CHECK((till.begin() && till.send("aborted") && till.abort()));
    CHECK((till.begin() && till.send("order 2") && till.commit()));
    CHECK_THROWS_WITH(till.send_record({.value = "order", .headers = {{"origin"}}}),
                      Catch::Contains("must be text"));

    sim::PulsarConsumer audit(run, "orders", "audit", {"Shared"});
    CHECK(sim::PulsarConsumer(run, "orders", "audit").error() == "ConsumerBusy");
    const std::vector<sim::Record> messages = audit.poll();
    REQUIRE(messages.size() == 2);
    CHECK(messages[0].headers == std::vector<sim::Record::Header>{{"origin", "till"}});
    CHECK(messages[0].key == "customer");
    CHECK(messages[0].entry == 0);
    CHECK(audit.acknowledge("order 1"));
    CHECK(audit.negative_acknowledge());
    const std::vector<sim::Record> again = audit.poll();
    REQUIRE(again.size() == 1);
    CHECK(again[0].value == "order 2");
    CHECK(again[0].delivery_count == 2);
  });
}

TEST_CASE("A poll that fails does not pass for an empty topic") {
  const bool looks = GENERATE(false, true);
  const sim::Result result = run_clients([looks](sim::Run& run) {
    sim::Consumer billing(run, "billing", {"orders"});
    run.heal();
    reject_fetches(run, "orders");
    CHECK_FALSE(billing.try_poll().has_value());
    run.expect(billing.poll().empty(), "order.unexpected");
    if (looks) CHECK(billing.error() == "TOPIC_AUTHORIZATION_FAILED");
  });
  REQUIRE(result.ok() == looks);
  if (!looks) CHECK(result.failures.front().check == "poll.unchecked");
}

TEST_CASE("A poll that fails halfway returns what it has read, and a success clears the error") {
  check_clients([](sim::Run& run) {
    run.cluster().create_topic("returns");
    run.cluster().write("orders", {{"order 1"}});
    reject_fetches(run, "returns");
    sim::Consumer billing(run, "billing", {"orders", "returns"});
    CHECK(billing.poll().size() == 1);
    CHECK(billing.poll().empty());
    CHECK(billing.error() == "TOPIC_AUTHORIZATION_FAILED");
    CHECK(billing.commit());
    CHECK(billing.error().empty());
  });
}

TEST_CASE("A run's records are complete, or an error") {
  check_clients([](sim::Run& run) {
    run.cluster().write("orders", std::vector<wavetank::TopicRecord>(10'001, {"x"}));
    CHECK(run.records("orders").size() == 10'001);
    CHECK_THROWS_AS(run.records("missing"), wavetank::Error);
    for (const int broker : run.cluster().brokers()) run.cluster().crash(broker);
    CHECK_THROWS_AS(run.records("orders"), wavetank::Error);
  });
}

TEST_CASE("Healing ends the wait for a request that a fault has dropped") {
  check_clients(
      [](sim::Run& run) {
        run.cluster().write("orders", {{"order 1"}});
        sim::Consumer billing(run, "billing", {"orders"});
        CHECK_FALSE(billing.try_poll().has_value());
        run.heal();
        CHECK(billing.poll().size() == 1);
      },
      {{"kafka.request.received", "drop_request", 1, "JoinGroup"}});
}

TEST_CASE("A campaign refuses a raw Pulsar connection, which its checker cannot follow") {
  const bool is_removed = GENERATE(false, true);
  const sim::Result result = run_clients([is_removed](sim::Run& run) {
    run.cluster().execute(R"({"do":"add_client","name":"raw","pulsar_connection":{"broker":1}})");
    if (is_removed) run.cluster().execute(R"({"do":"remove_client","client":"raw"})");
  });
  CHECK_FALSE(result.ok());
  CHECK_THAT(wt::test::stringify(result), Catch::Contains("cannot follow a 'pulsar_connection'"));
}
