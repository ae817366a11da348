// Pulsar's clients inside the simulation. What they do under faults is in scenarios/pulsar_*.

#include "tests/catch.h"
#include "tests/unit/clients/client_sim.h"

namespace wt::test::pulsar_clients_test {
namespace {

using Catch::Contains;

cluster::ClusterOptions with_pulsar() {
  cluster::ClusterOptions options;
  options.pulsar = true;
  return options;
}

std::string subscriber(const std::string& name, const std::string& more = "") {
  return R"({"do":"add_client","name":")" + name +
         R"(","pulsar_consumer":{"topic":"orders","subscription":"s")" + more + "}}";
}

TEST_CASE("Pulsar's clients make their topic, and stay while nothing happens") {
  ClientSim sim(with_pulsar());
  sim.ask(R"({"do":"add_client","name":"shop","pulsar_producer":{"topic":"orders"}})");
  sim.ask(subscriber("mail"));
  CHECK(sim.ask(R"({"do":"send","client":"shop","key":"k","value":["a"]})") == R"({"ok":true,"entry":0})");
  CHECK(sim.ask(R"({"do":"poll","client":"mail"})") ==
        R"({"ok":true,"count":1,"records":[{"topic":"orders","partition":0,)"
        R"("entry":0,"batch_index":-1,"redelivery_count":0,"key":"k","value":"a"}]})");
  // On a new connection it would come again.
  CHECK_THAT(sim.ask(R"({"do":"poll","client":"mail","count":1,"wait_ms":300000})"), Contains("Timeout"));
  CHECK_THAT(sim.ask(R"({"do":"send","client":"shop","partition":1,"value":["a"]})"),
             Contains("TopicNotFound"));
  CHECK_THAT(sim.ask(R"({"do":"send","client":"shop","topic":"bills","value":["a"]})"), Contains("no other"));
}

TEST_CASE("A Pulsar consumer reads long batches in every entry format through a short queue") {
  const std::string format = GENERATE("pulsar", "pulsar_non_batched", "kafka");
  ClientSim sim(with_pulsar());
  sim.ask(R"({"do":"create_topic","name":"orders","properties":{"kafkaEntryFormat":")" + format + R"("}})");
  sim.ask(R"({"do":"add_client","name":"shop","kafka_producer":{}})");
  std::string send = R"({"do":"send","client":"shop","topic":"orders","value":["%")";
  for (int i = 1; i < 100; ++i) send += R"(,"%")";
  for (int i = 0; i < 2; ++i) sim.ask(send + "]}");
  sim.ask(subscriber("first", R"(,"receiver_queue_size":3)"));
  sim.ask(R"({"do":"poll","client":"first","count":170})");
  sim.ask(R"({"do":"acknowledge","client":"first"})");
  sim.ask(R"({"do":"leave","client":"first"})");
  sim.ask(subscriber("second"));
  CHECK_THAT(sim.ask(R"({"do":"poll","client":"second"})"),
             Contains(R"("count":30)") && Contains(R"("value":"170")"));
}

TEST_CASE("A Pulsar consumer is told what it cannot be or do") {
  CHECK_THAT(ClientSim().ask(subscriber("mail")), Contains("no port"));
  ClientSim sim(with_pulsar());
  CHECK_THAT(sim.ask(subscriber("mail", R"(,"type":"Mine")")), Contains("Key_Shared"));
  sim.ask(subscriber("mail", R"(,"type":"Shared")"));
  CHECK_THAT(sim.ask(R"({"do":"acknowledge","client":"mail","cumulative":true})"),
             Contains("INVALID_REQUEST"));
  CHECK_THAT(sim.ask(R"({"do":"commit","client":"mail"})"), Contains("INVALID_REQUEST"));
  CHECK_THAT(sim.ask(subscriber("other")), Contains("ConsumerBusy"));
  CHECK_THAT(sim.ask(R"({"do":"run_program","client":"other","operations":[{"do":"poll"}]})"),
             Contains("ConsumerBusy"));
}

}  // namespace
}  // namespace wt::test::pulsar_clients_test
