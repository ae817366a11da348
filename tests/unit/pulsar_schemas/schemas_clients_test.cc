// Simulated clients with a schema, and the schema that `read_records` shows.

#include "tests/catch.h"
#include "tests/unit/clients/client_sim.h"
#include "tests/unit/pulsar_schemas/schema_sim.h"

namespace wt::test::pulsar_schemas_clients_test {
namespace {

using Catch::Contains;

std::string add_client(ClientSim& sim, const std::string& kind, const std::string& fields) {
  JsonWriter out;
  out.begin_object().member("do", "add_client").member("name", kind + "-" + fields);
  out.name("pulsar_" + kind).begin_object().member("topic", "t");
  if (kind == "consumer") out.member("subscription", fields);
  out.name("schema").begin_object().member("definition", record_with(fields).schema_data.text());
  out.end_object().end_object().end_object();
  return sim.ask(out.take());
}

TEST_CASE("simulated clients say which field breaks them, and records show their schema version") {
  cluster::ClusterOptions options = with_pulsar();
  options.schema_compatibility_strategy = "BACKWARD";
  ClientSim sim(options);
  add_client(sim, "producer", "ab");
  add_client(sim, "consumer", "ab");
  CHECK_THAT(add_client(sim, "producer", "abc"), Contains("IncompatibleSchema") && Contains("The field 'c'"));
  add_client(sim, "producer", "a");
  sim.ask(R"({"do":"send","client":"producer-a","value":["x"]})");
  CHECK_THAT(sim.ask(R"({"do":"poll","client":"consumer-ab","count":1})"),
             Contains("SchemaSerializationError") && Contains("version 1") && Contains("The field 'b'"));
  CHECK_THAT(sim.ask(R"({"do":"read_records","topic":"t"})"),
             Contains(R"("schema":{"registry":"pulsar","type":"AVRO","version":1})"));
}

}  // namespace
}  // namespace wt::test::pulsar_schemas_clients_test
