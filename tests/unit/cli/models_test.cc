// Each model accepts what the cluster really responds, and rejects it once a test has changed it in the
// history.
#include <absl/strings/str_replace.h>

#include "harness/judge/models.h"
#include "tests/catch.h"
#include "tests/unit/cli/saboteur_stage.h"

namespace wt::harness::scenario::models_test {
namespace {

using clients::Fate;
using clients::History;

std::string check_after(
    const std::string& steps, const std::function<void(History&)>& change = [](History&) {}) {
  const Scenario parsed = parse_scenario(steps + " step { advance { ms: 7 } } step { judge {} }").value();
  History history;
  SaboteurStage stage(parsed, history, [&](Stage&) { change(history); });
  const Played played = play(parsed, stage, history);
  UNSCOPED_INFO(played.problem);
  return played.check;
}

TEST_CASE("each part of a record is judged in both protocols and each entry format") {
  const std::string format = GENERATE("pulsar", "pulsar_non_batched", "kafka");
  const std::string writer =
      GENERATE("kafka_producer { compression: 'lz4' }", "pulsar_producer { topic: 't' compression: 'zstd' }");
  const std::string steps = absl::StrReplaceAll(R"(
    step { create_topic { name: "t" partitions: 1 properties { key: "kafkaEntryFormat" value: "FORMAT" } } }
    step { add_client { name: "p" WRITER } }
    step { send { client: "p" topic: "t" key: "k" value: ["a", "b", "c", ""] tombstones: true batches: 2
                  timestamp_ms: 1577836800500 header_list { name: "h" value: "1" } } }
    step { add_client { name: "k" kafka_consumer {} } }
    step { poll { client: "k" topic: "t" count: 4 } }
    step { add_client { name: "s" pulsar_consumer { topic: "t" subscription: "s" } } }
    step { poll { client: "s" count: 4 } })",
                                                {{"FORMAT", format}, {"WRITER", writer}});
  REQUIRE(check_after(steps).empty());
  const History::Contents right{"k", true, {{"h", "1"}}, 1'577'836'800'503};
  std::vector<History::Contents> wrong(4, right);
  wrong[0].key.reset();
  wrong[1].is_null = false;
  wrong[2].headers.clear();
  --wrong[3].timestamp_ms;
  CHECK(check_after(steps, [&](History& all) { all.reads.back().contents = right; }).empty());
  for (History::Contents& contents : wrong) {
    CHECK(check_after(steps, [&](History& all) { all.reads.back().contents = contents; }) ==
          "history.altered");
    CHECK(check_after(steps, [&](History& all) {
            contents.publish_time_ms = all.deliveries.back().contents.value_or(right).publish_time_ms;
            all.deliveries.back().contents = contents;
          }) == "history.altered");
  }
}

TEST_CASE("offsets count only if their transaction commits, and each input has one output") {
  const std::string steps = R"(
    step { create_topic { name: "in" partitions: 1 } }
    step { write_records { topic: "in" record { value: "a" } record { value: "b" } } }
    step { add_client { name: "c" kafka_producer { transactional_id: "c" }
                        kafka_consumer { group: "g" topics: "in" } } }
    step { begin_transaction { client: "c" } }
    step { transform { client: "c" topic: "out" } }
    step { abort_transaction { client: "c" } }
    step { begin_transaction { client: "c" } }
    step { transform { client: "c" topic: "out" } }
    step { commit_transaction { client: "c" } }
    step { read_records { topic: "out" } expect { record { value: "c-2 of a" } record { value: "c-3 of b" } } })";
  REQUIRE(check_after(steps).empty());
  CHECK(check_after(steps, [](History& all) { all.offset_reads.back().offset = 2; }) == "history.offset");
  CHECK(check_after(steps, [](History& all) { all.offset_reads.back().begun = ++all.last; }) ==
        "history.offset");
  CHECK(check_after(steps, [](History& all) {
          all.writes.back().input = {{"in", 0}, 0};
        }) == "history.reprocessed");
  CHECK(check_after(steps, [](History& all) { all.writes.back().input.reset(); }) == "history.unprocessed");
}

TEST_CASE("a look-up by time finds the first stable record, and a seek its target") {
  const std::string steps = R"(
    step { create_topic { name: "t" partitions: 1 } }
    step { add_client { name: "p" kafka_producer {} } }
    step { send { client: "p" topic: "t" value: ["a", "b", "c"] batches: 3 timestamp_ms: 1577836800500 } }
    step { add_client { name: "ops" kafka_admin {} } }
    step { request { client: "ops" api: "ListOffsets" version: 7 topic: "t"
      body: '{"replicaId":-1,"topics":[{"name":"t","partitions":[{"timestamp":1577836800501}]}]}' } }
    step { add_client { name: "k" kafka_consumer {} } }
    step { seek { client: "k" topic: "t" offset: 1 } }
    step { poll { client: "k" count: 1 } }
    step { add_client { name: "s" pulsar_consumer { topic: "t" subscription: "s" } } }
    step { poll { client: "s" count: 3 } }
    step { acknowledge { client: "s" } }
    step { pulsar_command { client: "s" command: "SEEK" entry: 1 } }
    step { poll { client: "s" count: 1 } expect { record { value: "b" } } }
    step { acknowledge { client: "s" } })";
  REQUIRE(check_after(steps).empty());
  for (const char* const wrong : {R"("offset":0)", R"("offset":2)", R"("offset":-1)"}) {
    CHECK(check_after(steps, [&](History& all) {
            absl::StrReplaceAll({{R"("offset":1)", wrong}}, &all.exchanges.back().response);
          }) == "history.response");
  }
  CHECK(check_after(steps, [](History& all) { all.reads.back().fetch_offset = 0; }) == "history.skipped");
  for (const int entry : {0, 2})
    CHECK(check_after(steps, [&](History& all) { all.seeks.back().entry = entry; }) == "history.position");
  CHECK(check_after(steps, [](History& all) { all.last_message_ids.back().id.first = 1; }) ==
        "history.position");
}

std::string avro(const std::string& type) {
  return R"({"type":"record","name":"R","fields":[{"name":"a","type":")" + type + R"("}]})";
}

TEST_CASE("Pulsar's schema versions and refusals follow the strategy across a failover") {
  const std::string offer = "pulsar_command { client: 'p' command: 'GET_OR_CREATE_SCHEMA' definition: '";
  const std::string steps = R"(
    cluster { broker_configs { key: "schemaCompatibilityStrategy" value: "BACKWARD" } }
    step { create_topic { name: "t" partitions: 1 } }
    step { add_client { name: "p" pulsar_producer { topic: "t" schema { definition: ')" +
                            avro("int") + "' } } } } step { crash_leader { topic: 't' } } step { " + offer +
                            avro("long") + "' } } step { " + offer + avro("string") +
                            "' } expect { error: 'IncompatibleSchema' } }";
  REQUIRE(check_after(steps).empty());
  CHECK(check_after(steps, [](History& all) { all.schema_uses.back().fate = Fate::done; }) ==
        "history.schema");
  CHECK(check_after(steps, [](History& all) { all.schema_uses.end()[-2].version = 0; }) == "history.schema");
}

TEST_CASE("the registry's ids are unique, and a request without a response may count or not") {
  struct Registration {
    std::string type;
    int status;
    int id = 0;
  };
  const auto is_sound = [](const std::vector<Registration>& all) {
    clients::Audit audit;
    audit.schema_strategy = "";
    for (const Registration& one : all) {
      const History::Moment begun = 2 * audit.registry_calls.size() + 1;
      audit.registry_calls.push_back(
          {"POST", "/subjects/s/versions",
           cluster::json::serialize(cluster::json::object{{"schema", avro(one.type)}}), one.status,
           one.id == 0 ? "{}" : absl::StrCat(R"({"id":)", one.id, "}"), begun, begun + 1});
    }
    return !check_schemas({}, audit);
  };
  CHECK(is_sound({{"int", 200, 1}, {"long", 200, 2}, {"int", 200, 1}, {"string", 409}}));
  CHECK(is_sound({{"int", 0}, {"string", 409}}));
  CHECK(is_sound({{"int", 0}, {"string", 200, 1}}));
  CHECK_FALSE(is_sound({{"int", 0}, {"string", 409}, {"string", 200, 1}}));
  CHECK_FALSE(is_sound({{"int", 200, 1}, {"long", 200, 1}}));
  CHECK_FALSE(is_sound({{"int", 200, 1}, {"int", 200, 2}}));
  CHECK_FALSE(is_sound({{"long", 200, 1}, {"int", 200, 2}}));
}

TEST_CASE("the judge names the partition that it has waited for") {
  const Played played = play(parse_scenario(R"(
    step { create_topic { name: "idle" partitions: 1 } }
    step { add_client { name: "p" kafka_producer { transactional_id: "p" } } }
    step { begin_transaction { client: "p" } }
    step { send { client: "p" topic: "payments" value: "a" } }
    step { within_ms: 3000 judge {} })")
                                 .value());
  CHECK_THAT(played.problem,
             Catch::Contains("payments-0 has the LSO 0 below its HW 1") && !Catch::Contains("idle"));
}

}  // namespace
}  // namespace wt::harness::scenario::models_test
