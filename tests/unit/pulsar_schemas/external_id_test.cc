// The schema id that PIP-420 puts into a message's metadata.
#include "sim/pulsar/schemas/types.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_handlers/pulsar_sim.h"

namespace wt::pulsar::external_id_test {

TEST_CASE("a record is decoded by the schema id in its metadata") {
  const auto [schema, data] = GENERATE(table<std::string, std::string>({
      {R"({"schema":"{\"type\":\"record\",\"name\":\"A\",)"
       R"(\"fields\":[{\"name\":\"item\",\"type\":\"string\"}]}"})",
       "\6tea"},
      {R"({"schemaType":"JSON","schema":"{}"})", R"({"item":"tea"})"},
      {R"({"schemaType":"PROTOBUF","schema":"syntax = \"proto3\"; message A { string item = 1; }"})",
       std::string("\0\n\3tea", 6)},
      {R"({"schemaType":"PROTOBUF","schema":"syntax = \"proto3\"; message A { string item = 1; }"})",
       "\n\3tea"},
  }));
  cluster::ClusterOptions options;
  options.registry = true;
  test::PulsarSim sim(options);
  sim.create_topic("orders");
  sim.do_command(
      R"({"do":"registry_request","method":"POST","path":"/subjects/orders-value/versions","body":)" +
      schema + "}");
  auto producer = sim.client(sim.leader("orders"));
  CommandProducer command;
  command.topic = "persistent://public/default/orders-partition-0";
  command.producer_id = 1;
  command.schema = make_schema("EXTERNAL", "").value();
  const bool is_pair = GENERATE(false, true);
  if (is_pair) {
    command.schema->type = SchemaType::key_value;
    command.schema->schema_data = Slice::copy_of(std::string(8, '\0'));
    command.schema->properties = {{"key.schema.type", "EXTERNAL"},
                                  {"value.schema.type", "EXTERNAL"},
                                  {"kv.encoding.type", "SEPARATED"}};
  }
  sim.say(producer, command);
  REQUIRE(sim.hear<CommandProducerSuccess>(producer));

  const std::string framing("\0\0\0\0\1", 5);
  const std::string one = framing.substr(GENERATE(0U, 1U));
  const std::string sized = std::string(3, '\0') + static_cast<char>(one.size()) + one;
  const std::string id = is_pair ? "\xfe" + sized + sized : "\xff" + one;
  sim.change_metadata = [&id](formats::MessageMetadata& metadata) {
    metadata.schema_version = encode_schema_version(0);
    const std::string field_32 = std::string("\x82\x02") + static_cast<char>(id.size()) + id;
    const std::string bytes = std::string(protobuf::encode(metadata).text()) + field_32;
    metadata = protobuf::decode<formats::MessageMetadata>(Slice::copy_of(bytes)).value();
  };
  const bool is_framed_too = GENERATE(false, true) && !data.starts_with('\n');
  REQUIRE(sim.publish(producer, is_framed_too ? framing + data : data, 0, data));
  const std::string read = sim.do_command(R"({"do":"read_records","topic":"orders"})");
  CHECK(Catch::Contains(R"("key_json":"{\"item\":\"tea\"}")").match(read) == is_pair);
  CHECK(Catch::Contains(R"("message":"A")").match(read) == Catch::Contains("PROTOBUF").match(schema));
  CHECK_THAT(read, Catch::Contains(R"("value_json":"{\"item\":\"tea\"}")"));
}

}  // namespace wt::pulsar::external_id_test
