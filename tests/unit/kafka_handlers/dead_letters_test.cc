// The dead-letter queues of share groups. The records and the errors are those of Kafka 4.4.0.

#include "sim/cluster/json_fields.h"
#include "sim/kafka/wire/messages/configs.h"
#include "tests/catch.h"
#include "tests/unit/kafka_handlers/share_rig.h"

namespace wt::kafka::share_test {
namespace {

using Lines = std::vector<std::string>;

constexpr std::int32_t kSource = 2;

// The group reads partition 2 of "jobs", delivers a record twice, and has the dead-letter topic "dlq.jobs".
struct DeadLetterRig : ShareRig {
  static cluster::ClusterOptions with(bool replicated, std::int16_t share_version) {
    cluster::ClusterOptions made = options("kafka-4.4");
    made.replicated = replicated;
    made.features["share.version"] = share_version;
    return made;
  }
  explicit DeadLetterRig(bool replicated = false, std::int16_t share_version = 2)
      : ShareRig(with(replicated, share_version), 3) {
    configure("share.auto.offset.reset", "earliest");
    configure("share.delivery.count.limit", "2");
    configure("errors.deadletterqueue.copy.record.enable", "true");
    REQUIRE(configure("errors.deadletterqueue.topic.name", "dlq.jobs") == ErrorCode::kNone);
  }
  ErrorCode configure(const std::string& name, const std::string& value) {
    constexpr std::int8_t kGroup = 32;
    IncrementalAlterConfigsRequest request;
    request.resources.push_back({kGroup, "g", {{name, 0, value}}});
    return at_coordinator<IncrementalAlterConfigsResponse>(44, 1, request).responses.at(0).error_code;
  }
  void create_queue(const std::string& more_configs = "") {
    sim.do_command(R"({"do":"create_topic","name":"dlq.jobs","partitions":2,"configs":{)" + more_configs +
                   R"("errors.deadletterqueue.group.enable":"true"}})");
  }
  void write(const std::string& value) {
    sim.do_command(R"({"do":"write_records","topic":"jobs","records":[{"partition":2,"key":"k","value":")" +
                   value + R"(","headers":{"own":"h"}}]})");
  }
  // Returns the key, the value and the headers' values of each record in partition 0.
  Lines letters() {
    sim.run(kSecond_ns);
    auto connection = sim.connect(sim.leader("dlq.jobs"));
    const auto response =
        sim.call<FetchResponse>(connection, 1, 12, KafkaSim::fetch_request("dlq.jobs", 0, 0));
    const Slice all = flatten(response.value().responses.at(0).partitions.at(0).records.value());
    const auto text = [](const auto& bytes) {
      return bytes ? std::string(bytes->begin(), bytes->end()) : "-";
    };
    Lines lines;
    for (auto rest = all.bytes(); !rest.empty();) {
      const formats::BatchHeader header = formats::parse_batch_header(rest).value();
      const auto batch = rest.first(static_cast<std::size_t>(header.size_bytes()));
      rest = rest.subspan(batch.size());
      formats::RecordReader reader(header, batch.subspan(formats::kBatchHeader_bytes));
      for (formats::RecordView record; reader.next(record);) {
        std::string line = text(record.key) + " " + text(record.value);
        for (const formats::HeaderView& one : record.headers()) {
          REQUIRE(one.key.starts_with("__dlq.errors."));
          line += " " + std::string(one.key.substr(13)) + "=" + text(one.value);
        }
        lines.push_back(line);
      }
    }
    return lines;
  }
  std::string state() { return sim.commands.query(R"({"get":"share_group","share_group":"g"})"); }
  std::string warnings() { return sim.commands.query(R"({"get":"warnings"})"); }
};

std::string letter(const std::string& content, int offset, int deliveries) {
  return content + " topic=jobs partition=2 offset=" + std::to_string(offset) +
         " group=g delivery.count=" + std::to_string(deliveries) + " message=" +
         (deliveries == 1 ? "Offset rejected by client." : "Offset delivery count exceeded the threshold.");
}

TEST_CASE("a record that is rejected or reaches the delivery limit gets a dead letter", "[dead_letters]") {
  DeadLetterRig rig(GENERATE(false, true));
  rig.create_queue();
  for (const char* value : {"accepted", "rejected", "released", "expired", "gap"}) rig.write(value);
  Worker worker(rig, "a", kSource);
  REQUIRE(worker.fetch().size() == 5);
  worker.acknowledge(0, AcknowledgeType::accept);
  worker.acknowledge(1, AcknowledgeType::reject);
  worker.acknowledge(2, AcknowledgeType::release);
  worker.acknowledge(3, AcknowledgeType::release);
  worker.acknowledge(4, AcknowledgeType::gap);
  CHECK(rig.letters() == Lines{letter("k rejected", 1, 1)});
  REQUIRE(worker.fetch().size() == 2);
  worker.acknowledge(2, AcknowledgeType::release);
  rig.sim.run(31 * kSecond_ns);
  CHECK(rig.letters() ==
        Lines{letter("k rejected", 1, 1), letter("k released", 2, 2), letter("k expired", 3, 2)});
  CHECK_THAT(rig.state(), Catch::Contains(R"("start_offset":5)"));
  CHECK_THAT(rig.warnings(), !Catch::Contains("dead"));
  CHECK(rig.sim.finding() == "");
}

TEST_CASE("a broker may create the dead-letter topic, and copies no record by default", "[dead_letters]") {
  DeadLetterRig rig;
  rig.configure("errors.deadletterqueue.copy.record.enable", "false");
  rig.sim.do_command(R"({"do":"set_configs","type":"broker",)"
                     R"("configs":{"errors.deadletterqueue.auto.create.topics.enable":"true"}})");
  rig.write("v");
  Worker worker(rig, "a", kSource);
  worker.fetch();
  worker.acknowledge(0, AcknowledgeType::reject);
  rig.sim.run(kSecond_ns);
  REQUIRE(rig.sim.cluster.partition("dlq.jobs", 0));
  CHECK(rig.letters() == Lines{letter("- -", 0, 1)});
}

TEST_CASE("a record is dropped with a warning if its dead-letter topic may not be used", "[dead_letters]") {
  const auto [name, is_created, reason] = GENERATE(table<std::string, bool, std::string>(
      {{"dlq.jobs", false, "it does not exist"},
       {"dlq.jobs", true, "it lacks the config errors.deadletterqueue.group.enable"},
       {"failures", true, "its name does not begin with 'dlq.'"}}));
  DeadLetterRig rig;
  CHECK(rig.configure("errors.deadletterqueue.topic.name", "__x") == ErrorCode::kInvalidConfig);
  rig.configure("errors.deadletterqueue.topic.name", name);
  if (is_created) rig.sim.create_topic(name);
  rig.write("v");
  Worker worker(rig, "a", kSource);
  worker.fetch();
  CHECK(worker.acknowledge(0, AcknowledgeType::reject) == ErrorCode::kNone);
  rig.sim.run(kSecond_ns);
  CHECK_THAT(rig.warnings(), Catch::Contains(reason));
  CHECK_THAT(rig.state(), Catch::Contains(R"("start_offset":1)"));
  if (is_created) CHECK(rig.sim.cluster.partition(name, 0)->leo == 0);
}

TEST_CASE("a record that is too large for the dead-letter topic is not copied", "[dead_letters]") {
  DeadLetterRig rig;
  rig.create_queue(R"("max.message.bytes":"1000",)");
  // The second one fits only without the headers, so Kafka loses it.
  for (const std::size_t size : {2000, 900, 1}) rig.write(std::string(size, 'x'));
  Worker worker(rig, "a", kSource);
  worker.fetch();
  for (const std::int64_t offset : {0, 1, 2}) worker.acknowledge(offset, AcknowledgeType::reject);
  CHECK(rig.letters() == Lines{letter("- -", 0, 1), letter("k x", 2, 1)});
  CHECK_THAT(rig.warnings(), Catch::Contains("max.message.bytes"));
}

TEST_CASE("the next leader writes the dead letter that its predecessor has left", "[dead_letters]") {
  DeadLetterRig rig;
  rig.create_queue();
  rig.write("v");
  Worker worker(rig, "a", kSource);
  worker.fetch();
  // The record is `archiving` in the stored state when the leader dies.
  rig.sim.do_command(R"({"do":"add_rule","point":"share.state.appended","action":"hold","count":1})");
  ShareAcknowledgeRequest reject;
  reject.group_id = "g";
  reject.member_id = "a";
  reject.share_session_epoch = worker.epoch;
  reject.topics.push_back({rig.topic_id, {{kSource, {{0, 0, {3}}}}}});
  rig.sim.send(worker.connection, 79, 2, reject);
  rig.sim.run(kSecond_ns);
  rig.sim.cluster.crash(rig.sim.leader("jobs", kSource));
  rig.sim.do_command(R"({"do":"remove_rules"})");
  CHECK(rig.letters().empty());
  CHECK_THAT(rig.state(), Catch::Contains("archiving"));
  Worker successor(rig, "b", kSource);
  CHECK(successor.fetch().empty());
  CHECK(rig.letters() == Lines{letter("k v", 0, 1)});
  CHECK_THAT(rig.state(), Catch::Contains(R"("start_offset":1)"));
}

TEST_CASE("no dead letter is written before share.version 2, or for a record from before a reset",
          "[dead_letters]") {
  const bool resets = GENERATE(false, true);
  DeadLetterRig rig(false, resets ? 2 : 1);
  rig.create_queue();
  rig.write("v");
  Worker worker(rig, "a", kSource);
  worker.fetch();
  worker.acknowledge(0, AcknowledgeType::release);
  REQUIRE(worker.fetch() == Deliveries{{0, 2}});
  if (resets) rig.sim.do_command(R"({"do":"reset"})");
  rig.sim.run(31 * kSecond_ns);
  CHECK(rig.sim.cluster.partition("dlq.jobs", 0)->leo == 0);
  CHECK((rig.warnings().find("only with the feature share.version=2") == std::string::npos) == resets);
}

TEST_CASE("a dead letter whose write was lost does not outlast a reset", "[dead_letters]") {
  DeadLetterRig rig;
  rig.write("v");
  Worker worker(rig, "a", kSource);
  worker.fetch();
  const std::int32_t source = rig.sim.leader("jobs", kSource);
  const auto coordinator = cluster::parse_object(rig.state())->at("partitions").at(kSource).at("coordinator");
  std::int32_t target = 1;
  while (target == source || target == coordinator.to_number<std::int32_t>()) ++target;
  rig.sim.do_command(R"({"do":"create_topic","name":"dlq.jobs","replicas":[)" + std::to_string(target) +
                     R"(],"configs":{"errors.deadletterqueue.group.enable":"true"}})");
  rig.sim.do_command(R"({"do":"block","from":"broker-)" + std::to_string(source) + R"(","to":"broker-)" +
                     std::to_string(target) + R"("})");
  REQUIRE(worker.acknowledge(0, AcknowledgeType::reject) == ErrorCode::kNone);
  REQUIRE_THAT(rig.state(), Catch::Contains("archiving"));
  rig.sim.do_command(R"({"do":"reset"})");
  rig.sim.run(kMinute_ns);
  const auto queue = rig.sim.cluster.partition("dlq.jobs", 0).value();
  CHECK(queue.log_start == queue.leo);
}

}  // namespace
}  // namespace wt::kafka::share_test
