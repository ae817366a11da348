// Each model accepts what the cluster really responds, and rejects it once a test has changed it in the
// history.
#include <absl/strings/str_replace.h>

#include "harness/check/judge/models.h"
#include "tests/catch.h"
#include "tests/unit/check/judge/saboteur_stage.h"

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
    for (const Registration& one : all) {
      const History::Moment begun = 2 * audit.registry_calls.size() + 1;
      audit.registry_calls.push_back(
          {"POST", "/subjects/s/versions",
           cluster::json::serialize(cluster::json::object{{"schema", avro(one.type)}}), one.status,
           one.id == 0 ? "{}" : absl::StrCat(R"({"id":)", one.id, "}"), begun, begun + 1, "s"});
    }
    const History history;
    clients::Findings findings(history);
    check_schema_ids(history, audit, findings);
    check_schemas(history, audit, findings);
    return findings.anomalies().empty() && findings.omissions().empty();
  };
  CHECK(is_sound({{"int", 200, 1}, {"long", 200, 2}, {"int", 200, 1}, {"string", 409}}));
  CHECK(is_sound({{"int", 0}, {"string", 409}}));
  CHECK(is_sound({{"int", 0}, {"string", 200, 1}}));
  CHECK_FALSE(is_sound({{"int", 0}, {"string", 409}, {"string", 200, 1}}));
  CHECK_FALSE(is_sound({{"int", 200, 1}, {"long", 200, 1}}));
  CHECK_FALSE(is_sound({{"int", 200, 1}, {"int", 200, 2}}));
  CHECK_FALSE(is_sound({{"long", 200, 1}, {"int", 200, 2}}));
  CHECK(is_sound({{"boolean", 200, 1}, {"int", 409}, {"no such type", 422}}));
  CHECK_FALSE(is_sound({{"boolean", 200, 1}, {"int", 200, 2}}));
}

TEST_CASE("a deletion of Pulsar's schemas uses up a version, and admits any schema") {
  const std::string steps = absl::StrReplaceAll(R"(
    step { create_topic { name: "t" partitions: 1 } }
    step { add_client { name: "p" pulsar_producer { topic: "t" schema { definition: 'OLD' } } } }
    step { pulsar_admin_request { method: "DELETE" path: "/admin/v2/schemas/public/default/t/schema" } }
    step { add_client { name: "q" pulsar_producer { topic: "t" schema { definition: 'NEW' } } } })",
                                                {{"OLD", avro("int")}, {"NEW", avro("string")}});
  REQUIRE(check_after(steps).empty());
  CHECK(check_after(steps, [](History& all) { all.schema_uses.back().version = 1; }) == "history.schema");
}

TEST_CASE("the model of schemas says what it cannot judge") {
  const Played played = play(
      parse_scenario("step { add_client { name: 'p' pulsar_producer { topic: 't' schema { definition: '" +
                     avro(R"(int","order":"ignore)") + "' } } } } step { judge {} }")
          .value());
  CHECK(played.gaps == std::set{Gap::unknown_schemas});
  CHECK_THAT(played.not_judged.at(0), Catch::Contains("Only the ids and versions of the schemas of 't'"));

  History history;
  for (const char* const type : {"AVRO", "JSON"}) {
    for (const char* const field : {"int", "long", "float", "double", "string"})
      history.schema_uses.push_back(
          {.topic = "t", .type = type, .definition = avro(field), .begun = ++history.last});
  }
  history.schema_uses.back().fate = Fate::done;
  history.schema_uses.back().ended = ++history.last;
  clients::Audit audit;
  audit.schema_strategy = "ALWAYS_COMPATIBLE";
  clients::Findings findings(history);
  check_schemas(history, audit, findings);
  CHECK(findings.anomalies().empty());
  REQUIRE(findings.omissions().size() == 1);
  CHECK_THAT(findings.omissions().begin()->second, Catch::EndsWith("because too many requests overlap."));
}

TEST_CASE("lists of groups, partitions and share offsets are judged") {
  const std::string members = R"(
    step { create_topic { name: "t" partitions: 1 } }
    step { write_records { topic: "t" record { value: "a" } } }
    step { add_client { name: "s" kafka_share_consumer { group: "w" topics: "t" } } }
    step { poll { client: "s" count: 1 } }
    step { acknowledge { client: "s" } }
    step { add_client { name: "ops" kafka_admin {} } })";
  const auto request = [](const char* fields) {
    return absl::StrCat(" step { request { client: 'ops' ", fields, " } }");
  };
  const auto notices = [&](const std::string& requests, const char* right, const char* wrong) {
    REQUIRE(check_after(members + requests).empty());
    return check_after(members + requests, [&](History& all) {
             absl::StrReplaceAll({{right, wrong}}, &all.exchanges.back().response);
           }) == "history.response";
  };
  CHECK(notices(request(R"(api: "ListGroups" version: 5 group: "w" body: '{"statesFilter":["stable"]}')"),
                "Stable", "Empty"));
  CHECK(notices(request(R"(api: "DescribeLogDirs" version: 4 topic: "t" body: '{"topics":null}')"),
                R"("partitions":[)", R"("partitions":[{"partitionIndex":0},)"));
  const std::string replicas =
      request(R"(api: "DescribeTopicPartitions" version: 0 body: '{"topics":[{"name":"t"}]}')");
  CHECK(notices(replicas, R"("leaderId":)", R"("leaderId":9)"));
  CHECK(notices(replicas, R"("isrNodes":[)", R"("isrNodes":[9,)"));
  const std::string starts = request(R"(api: "DescribeShareGroupOffsets" version: 1 group: "w"
      body: '{"groups":[{"groupId":"w","topics":null}]}')");
  CHECK(notices(starts, R"("startOffset":)", R"("startOffset":9)"));
  const std::string move = request(R"(api: "AlterShareGroupOffsets" version: 0 group: "idle"
      body: '{"groupId":"idle","topics":[{"topicName":"t","partitions":[{"startOffset":1}]}]}')");
  CHECK(notices(move + absl::StrReplaceAll(starts, {{R"("w")", R"("idle")"}}), R"("startOffset":1)",
                R"("startOffset":0)"));
}

TEST_CASE("the ids and the durability of any schema are judged") {
  const auto [type, text] = GENERATE(table<std::string, std::string>(
      {{"AVRO",
        R"({"type":"record","name":"R","fields":[{"name":"$","type":{"type":"map","values":"int"}}]})"},
       {"JSON", R"({"type":"object","properties":{"$":{"type":"string"}}})"},
       {"PROTOBUF", R"(syntax = "proto3"; message R { string $ = 1; })"}}));
  using Call = clients::Audit::RegistryCall;
  const auto registration = [schema_type = type, schema = text](const char* field, int id) {
    return Call{"POST", "/subjects/s/versions?normalize=False",
                cluster::json::serialize(cluster::json::object{
                    {"schemaType", schema_type}, {"schema", absl::StrReplaceAll(schema, {{"$", field}})}}),
                200, absl::StrCat(R"({"id":)", id, "}")};
  };
  const auto is_sound = [](std::vector<Call> calls) {
    History history;
    for (Call& call : calls) {
      call.subject = "s";
      call.begun = ++history.last;
      call.ended = ++history.last;
    }
    clients::Audit audit;
    audit.registry_calls = std::move(calls);
    clients::Findings findings(history);
    check_schema_ids(history, audit, findings);
    return findings.anomalies().empty();
  };
  const Call no_id{"GET", "/schemas/ids/1", "", 404, "{}"};
  const Call no_version{"GET", "/subjects/s/versions/latest", "", 404, "{}"};
  const Call deletion{"DELETE", "/subjects/s", "", 200, "[1]"};
  CHECK(is_sound(
      {no_id, registration("a", 1), registration("b", 2), registration("a", 1), deletion, no_version}));
  CHECK_FALSE(is_sound({registration("a", 1), registration("b", 1)}));
  CHECK_FALSE(is_sound({registration("a", 1), registration("a", 2)}));
  CHECK_FALSE(is_sound({registration("a", 1), deletion, no_id}));
  CHECK_FALSE(is_sound({registration("a", 1), no_version, deletion}));
}

TEST_CASE("a Pulsar producer writes nothing after an exclusive successor") {
  const std::string steps = R"(
    step { create_topic { name: "t" partitions: 1 } }
    step { add_client { name: "old" pulsar_producer { topic: "t" access_mode: "Exclusive" } } }
    step { send { client: "old" value: "a" } }
    step { add_client { name: "new" pulsar_producer { topic: "t" access_mode: "ExclusiveWithFencing" } } }
    step { send { client: "new" value: "b" } })";
  REQUIRE(check_after(steps).empty());
  CHECK(check_after(steps, [](History& all) { all.writes.back().client = 0; }) == "history.unfenced");
}

TEST_CASE("only one committed Pulsar transaction acknowledges a message") {
  const std::string round = R"(
    step { begin_transaction { client: "s" } }
    step { poll { client: "s" count: 1 } }
    step { acknowledge { client: "s" } })";
  const std::string steps = R"(
    step { create_topic { name: "t" partitions: 1 } }
    step { write_records { topic: "t" record { value: "a" } } }
    step { add_client { name: "s"
                        pulsar_consumer { topic: "t" subscription: "s" transaction_timeout_ms: 9000 } } })" +
                            round + "step { abort_transaction { client: 's' } }" + round +
                            "step { commit_transaction { client: 's' } }";
  REQUIRE(check_after(steps).empty());
  CHECK(check_after(steps, [](History& all) { all.transactions.front().fate = Fate::done; }) ==
        "history.reprocessed");
}

TEST_CASE("a confirmed administrative change must have its effect, and an offset has two bounds") {
  const std::string begin = R"(
    step { create_topic { name: "t" partitions: 1 } }
    step { write_records { topic: "t" record { value: "a" } record { value: "b" } } }
    step { add_client { name: "ops" kafka_admin {} } }
    step { delete_records { client: "ops" topic: "t" offset: 1 } }
    step { set_configs { type: "topic" name: "t" configs { key: "segment.ms" value: "5000" } } }
    step { crash_leader { topic: "t" } })";
  REQUIRE(check_after(begin).empty());
  for (const std::size_t index : {0U, 1U, 2U}) {
    CHECK(check_after(begin, [index](History& all) {
            ++all.changes.at(index).number;
            all.changes.at(index).value = "other";
          }) == "history.unapplied");
  }
  const auto check_with = [&begin](const std::string& request, const char* right, const char* wrong) {
    const std::string steps = begin + " step { request { client: 'ops' topic: 't' " + request +
                              " } } step { restart_controller {} }";
    REQUIRE(check_after(steps).empty());
    return check_after(steps, [&](History& all) {
      for (std::string* const text : {&all.exchanges.back().request, &all.exchanges.back().response})
        absl::StrReplaceAll({{right, wrong}}, text);
    });
  };
  CHECK(check_with(R"(api: "CreatePartitions" version: 3
      body: '{"timeoutMs":5000,"topics":[{"name":"t","count":3,"assignments":null}]}')",
                   R"("count":3)", R"("count":4)") == "history.unapplied");
  CHECK(check_with(R"(api: "AlterPartitionReassignments" version: 0
      body: '{"topics":[{"name":"t","partitions":[{"replicas":[1,2]}]}]}')",
                   "[1,2]", "[1,3]") == "history.unapplied");
  CHECK(check_with(R"(api: "UpdateFeatures" version: 1
      body: '{"featureUpdates":[{"feature":"transaction.version","maxVersionLevel":1,"upgradeType":2}]}')",
                   R"("maxVersionLevel":1)", R"("maxVersionLevel":3)") == "history.unapplied");
  const std::string look_up = R"(api: "ListOffsets" version: 7
      body: '{"replicaId":-1,"topics":[{"name":"t","partitions":[{"timestamp":)";
  for (const char* const wrong : {R"("offset":0)", R"("offset":3)"}) {
    CHECK(check_with(look_up + "-1}]}]}'", R"("offset":2)", wrong) == "history.response");
    CHECK(check_with(look_up + "-2}]}]}'", R"("offset":1)", wrong) == "history.response");
  }
}

TEST_CASE("a loss of committed records excuses only what follows it") {
  const std::string begin = R"(
    cluster { log_kind: "replicated" }
    step { create_topic { name: "t" partitions: 1 replicas: [1, 2] } }
    step { add_client { name: "p" kafka_producer { transactional_id: "p" } } }
    step { begin_transaction { client: "p" } }
    step { send { client: "p" topic: "t" value: ["a", "b"] } }
    step { commit_transaction { client: "p" } }
    step { add_client { name: "k" kafka_consumer { isolation: "read_committed" } } })";
  const std::string poll = R"(step { poll { client: "k" topic: "t" count: 2 } })";
  const std::string loss = R"(
    step { advance { ms: 100 } }
    step { stop_broker { broker: 2 } }
    step { write_records { topic: "t" record { value: "c" } } }
    step { crash_broker { broker: 1 } }
    step { restart_broker { broker: 2 } }
    step { elect_leader { topic: "t" unclean: true } })";
  const auto go_back = [](History& all) { all.reads.at(1) = all.reads.at(0); };
  const auto abort = [](History& all) { all.transactions.at(0) = {}; };
  REQUIRE(check_after(begin + poll + loss).empty());
  CHECK(check_after(begin + poll + loss, go_back) == "history.backwards");
  CHECK(check_after(begin + poll + loss, abort) == "history.aborted-read");
  CHECK(check_after(begin + loss + poll, go_back).empty());
  CHECK(check_after(begin + loss + poll, abort).empty());
}

TEST_CASE("many earlier losses elsewhere excuse nothing") {
  std::string steps = R"(
    cluster { log_kind: "replicated" }
    step { add_client { name: "k" kafka_consumer {} } })";
  constexpr int kTopics = 10;
  for (int i = 1; i <= kTopics; ++i) {
    const char* const poll = i == kTopics ? R"(step { poll { client: "k" topic: "NAME" count: 2 } })" : "";
    steps += absl::StrReplaceAll(absl::StrCat(R"(
      step { create_topic { name: "NAME" partitions: 1 replicas: [1, 2] } }
      step { write_records { topic: "NAME" record { value: "a" } record { value: "b" } } })",
                                              poll, R"(
      step { advance { ms: 100 } }
      step { stop_broker { broker: 2 } }
      step { write_records { topic: "NAME" record { value: "c" } } }
      step { crash_broker { broker: 1 } }
      step { restart_broker { broker: 2 } }
      step { elect_leader { topic: "NAME" unclean: true } }
      step { restart_broker { broker: 1 } })"),
                                 {{"NAME", absl::StrCat("t", i)}});
  }
  REQUIRE(check_after(steps).empty());
  CHECK(check_after(steps, [](History& all) { all.reads.at(1) = all.reads.at(0); }) == "history.backwards");
}

const std::string kRecreation = R"(
  step { delete_topic { name: "t" } }
  step { advance { ms: 1000 } }
  step { create_topic { name: "t" partitions: 1 } })";
const std::string kFormerTopic = R"(
  step { create_topic { name: "t" partitions: 1 } }
  step { write_records { topic: "t" record { value: "a" } record { value: "b" } record { value: "old" } } })";
const std::string kThreeRecords = R"(
  step { add_client { name: "p" kafka_producer {} } }
  step { send { client: "p" topic: "t" value: ["a", "b", "c"] batches: 3 } })";

TEST_CASE("a topic between two deletions is judged") {
  const std::string steps = kFormerTopic + kRecreation + R"(
    step { write_records { topic: "t" record { value: "x" } record { value: "y" } record { value: "z" } } }
    step { add_client { name: "k" kafka_consumer {} } }
    step { poll { client: "k" topic: "t" count: 3 } })" +
                            kRecreation + kThreeRecords;
  REQUIRE(check_after(steps).empty());
  CHECK(check_after(steps, [](History& all) { all.reads.at(2).offset = 0; }) == "history.inconsistent");
  CHECK(check_after(steps, [](History& all) { all.reads.at(2) = all.reads.at(1); }) == "history.backwards");
}

TEST_CASE("a judge before a deletion does not confuse the one after it") {
  CHECK(check_after(kFormerTopic + "step { judge {} }" + kRecreation + kThreeRecords).empty());
}

TEST_CASE("the trim of a deleted topic excuses no skip in its successor") {
  const std::string steps =
      kFormerTopic + R"(step { clear_topic { topic: "t" } })" + kRecreation + kThreeRecords + R"(
    step { add_client { name: "k" kafka_consumer {} } }
    step { poll { client: "k" topic: "t" count: 3 } }
    step { clear_topic { topic: "t" } })";
  REQUIRE(check_after(steps).empty());
  CHECK(check_after(steps, [](History& all) { all.reads.erase(all.reads.begin() + 1); }) ==
        "history.skipped");
}

TEST_CASE("whoever begins after a deletion must get all records of the successor") {
  const auto steps_of = [](const char* client, const char* confirmation) {
    return absl::StrCat(kFormerTopic, kRecreation, kThreeRecords, "step { add_client { name: 'k' ", client,
                        " } } step { poll { client: 'k' count: 3 } } step { ", confirmation,
                        " { client: 'k' } }");
  };
  const std::string group = steps_of("kafka_consumer { group: 'g' topics: 't' }", "commit");
  REQUIRE(check_after(group).empty());
  CHECK(check_after(group, [](History& all) { all.reads.pop_back(); }) == "history.unseen");
  const std::string subscription =
      steps_of("pulsar_consumer { topic: 't' subscription: 's' }", "acknowledge");
  REQUIRE(check_after(subscription).empty());
  CHECK(check_after(subscription, [](History& all) { all.deliveries.at(1) = all.deliveries.at(0); }) ==
        "history.undelivered");
  const std::string share_group = steps_of("kafka_share_consumer { group: 'g' topics: 't' }", "acknowledge");
  REQUIRE(check_after(share_group).empty());
  CHECK(check_after(share_group, [](History& all) { all.acquisitions.back().finished = Fate::refused; }) ==
        "history.abandoned");
}

TEST_CASE("a scenario names the groups whose progress a deletion keeps from being judged") {
  const Played played = play(parse_scenario(kFormerTopic + R"(
    step { add_client { name: "m" kafka_consumer { group: "early" topics: "t" } } }
    step { poll { client: "m" count: 3 } })" +
                                            kRecreation + kThreeRecords + R"(
    step { add_client { name: "n" kafka_consumer { group: "late" topics: "t" } } }
    step { judge {} })")
                                 .value());
  CHECK(played.check.empty());
  CHECK(
      std::ranges::count(
          played.not_judged,
          "The progress of 'early' is not judged there, because a member may have known a deleted topic.") ==
      1);
}

TEST_CASE("the successor of a deleted topic is judged") {
  const std::string steps = R"(
    step { create_topic { name: "t" partitions: 1 } }
    step { write_records { topic: "t" record { value: "old" } } }
    step { delete_topic { name: "t" } }
    step { create_topic { name: "t" partitions: 1 } }
    step { add_client { name: "p" kafka_producer { transactional_id: "p" } } }
    step { begin_transaction { client: "p" } }
    step { send { client: "p" topic: "t" value: ["a", "b", "c"] } }
    step { commit_transaction { client: "p" } }
    step { add_client { name: "k" kafka_consumer {} } }
    step { poll { client: "k" topic: "t" count: 3 } })";
  REQUIRE(check_after(steps).empty());
  CHECK(check_after(steps, [](History& all) { all.reads.erase(all.reads.begin() + 1); }) ==
        "history.skipped");
  CHECK(check_after(steps, [](History& all) { all.transactions.at(0) = {}; }) == "history.aborted-read");
  CHECK(check_after(steps, [](History& all) { all.writes.back().contents = {"other"}; }) ==
        "history.altered");
}

TEST_CASE("a subscription has its usual duties after a seek") {
  const std::string steps = R"(
    step { create_topic { name: "t" partitions: 1 } }
    step { add_client { name: "p" kafka_producer {} } }
    step { send { client: "p" topic: "t" value: ["a", "b", "c", "d"] batches: 4 } }
    step { add_client { name: "s" pulsar_consumer { topic: "t" subscription: "s" } } }
    step { pulsar_command { client: "s" command: "SEEK" entry: 1 } }
    step { poll { client: "s" count: 3 } }
    step { acknowledge { client: "s" } })";
  REQUIRE(check_after(steps).empty());
  CHECK(check_after(steps, [](History& all) { all.deliveries.at(1) = all.deliveries.at(0); }) ==
        "history.undelivered");
  CHECK(check_after(steps, [](History& all) { std::swap(all.deliveries.at(1), all.deliveries.at(2)); }) ==
        "history.overtaken");
  CHECK(check_after(steps, [](History& all) {
          History::Delivery again = all.deliveries.back();
          again.asked = again.seen = ++all.last;
          all.deliveries.push_back(again);
        }) == "history.undone");
  CHECK(check_after(steps + R"(step { delete_topic { name: "t" } })",
                    [](History& all) { all.seeks.back().entry = 2; }) == "history.position");
}

TEST_CASE("a share group keeps the start that the last confirmed request has given it") {
  const auto request = [](const char* api, const char* partitions) {
    return absl::StrCat("step { request { client: 'ops' group: 'idle' version: 0 api: '", api,
                        R"(ShareGroupOffsets' body: '{"groupId":"idle","topics":[{"topicName":"t")",
                        partitions, "}]}' } }");
  };
  const std::string steps = R"(
    step { create_topic { name: "t" partitions: 1 } }
    step { add_client { name: "ops" kafka_admin {} } })" +
                            request("Alter", R"(,"partitions":[{"startOffset":1}])") +
                            (GENERATE(true, false) ? request("Alter", R"(,"partitions":[{"startOffset":2}])")
                                                   : request("Delete", "")) +
                            R"(step { move_leaders { topic: "__share_group_state" } })";
  REQUIRE(check_after(steps).empty());
  CHECK(check_after(steps, [](History& all) { all.exchanges.pop_back(); }) == "history.unapplied");
  CHECK(check_after(steps, [](History& all) { all.exchanges.back().response.clear(); }).empty());
}

TEST_CASE("a scenario says that every send has failed") {
  const Played played = play(parse_scenario(R"(
    step { create_topic { name: "t" configs { key: "cleanup.policy" value: "compact" } } }
    step { add_client { name: "p" kafka_producer {} } }
    step { may_fail: true send { client: "p" topic: "t" value: "without a key" } }
    step { judge {} })")
                                 .value());
  CHECK(played.gaps == std::set{Gap::no_send});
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
