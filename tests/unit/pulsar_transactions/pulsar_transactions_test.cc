// Pulsar's transactions through crashes, beside Kafka's, and with bad input.
#include <boost/json.hpp>

#include "sim/formats/records/record_batch.h"
#include "sim/formats/token/token.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_transactions/transaction_sim.h"

namespace pulsar_transactions_pulsar_transactions_test {

using namespace wt;
using namespace wt::pulsar;
using wt::test::PulsarTransactionSim;
using Texts = PulsarTransactionSim::Texts;

namespace {

// What a read_committed Kafka consumer gets, and the producers whose batches it is told to drop.
struct Fetched {
  Texts values;
  std::vector<std::int64_t> aborted;
};

Fetched fetch_committed(PulsarTransactionSim& sim, const std::string& topic) {
  auto connection = sim.connect(sim.leader(topic));
  kafka::FetchRequest request = PulsarTransactionSim::fetch_request(topic, 0, 0);
  request.isolation_level = 1;
  const auto response = sim.call<kafka::FetchResponse>(connection, 1, 12, request);
  REQUIRE(response);
  const auto& partition = response->responses.at(0).partitions.at(0);
  Fetched fetched;
  for (const auto& one : *partition.aborted_transactions) fetched.aborted.push_back(one.producer_id);
  for (Slice rest = flatten(*partition.records); !rest.empty();) {
    const auto header = formats::parse_batch_header(rest.bytes());
    REQUIRE(header.ok());
    const std::size_t size_bytes =
        static_cast<std::size_t>(header->batch_length) + formats::kBatchPrefix_bytes;
    formats::RecordReader reader(*header,
                                 rest.bytes().first(size_bytes).subspan(formats::kBatchHeader_bytes));
    for (formats::RecordView record; !header->control() && reader.next(record);)
      fetched.values.emplace_back(record.value->begin(), record.value->end());
    rest = rest.from(size_bytes);
  }
  return fetched;
}

void write_and_end(PulsarTransactionSim& sim, const std::string& topic, const std::string& value,
                   TxnAction action) {
  const TxnId id = sim.begin().value();
  REQUIRE(!sim.add_partition(id, topic));
  REQUIRE(sim.write(topic, value, id));
  REQUIRE(!sim.end(id, action));
}

}  // namespace

TEST_CASE("a Pulsar transaction is atomic whichever of its fault points crashes") {
  const std::string point = GENERATE("prepared", "appended", "markers.call", "marker.received",
                                     "marker.appended", "acks.written", "completing");
  const TxnAction action = GENERATE(TxnAction::commit, TxnAction::abort);
  CAPTURE(point, action);
  PulsarTransactionSim sim;
  sim.create_topic("in");
  sim.create_topic("out");
  REQUIRE(sim.write("in", "a"));
  const TxnId id = sim.begin().value();
  REQUIRE(!sim.add_partition(id, "out"));
  REQUIRE(!sim.add_subscription(id, "in", "s"));
  REQUIRE(sim.write("out", "A", id));
  REQUIRE(sim.consume("in", "s", "a", id) == Texts{"a"});
  CHECK(sim.consume("in", "s").empty());
  CHECK(sim.consume("out", "s").empty());

  sim.do_command(R"({"do":"add_rule","action":"crash","times":1,"point":"pulsar.txn.)" + point + "\"}");
  sim.end(id, action);
  REQUIRE(sim.cluster.rules().all().at(0).hits == 1);
  sim.restart_crashed();
  // Only a decision that was never written needs the client again.
  if (point == "prepared") CHECK(!sim.end(id, action));
  const bool commits = action == TxnAction::commit;
  CHECK(sim.state_of(id) == (commits ? "COMMITTED" : "ABORTED"));
  CHECK(sim.consume("out", "s") == (commits ? Texts{"A"} : Texts{}));
  CHECK(sim.consume("in", "s") == (commits ? Texts{} : Texts{"a"}));
  CHECK(sim.begin().value().sequence == id.sequence + 1);
  CHECK(sim.finding().empty());
}

TEST_CASE("the search for the last message reads an aborted tail only once") {
  cluster::ClusterOptions options;
  options.cache_entries = 0;
  PulsarTransactionSim sim(options);
  sim.create_topic("t");
  REQUIRE(sim.write("t", "first"));
  REQUIRE(sim.write("t", "kept"));
  for (int i = 0; i < 20; ++i) write_and_end(sim, "t", "dropped", TxnAction::abort);
  auto reader = sim.client(sim.leader("t"));
  REQUIRE(sim.subscribe(reader, sim.subscription(sim.partition_of("t"), "s")));
  REQUIRE(sim.next_message(reader) == "first");
  REQUIRE(sim.next_message(reader) == "kept");
  CHECK(sim.last_message(reader).value().last_message_id.entry_id == 1);
  write_and_end(sim, "t", "dropped", TxnAction::abort);
  // All entries together would now take longer than the client waits.
  sim.do_command(R"({"do":"add_rule","point":"objects.get","action":"delay","delay_ms":50})");
  CHECK(sim.last_message(reader).value().last_message_id.entry_id == 1);
  sim.do_command(R"({"do":"remove_rules"})");
  write_and_end(sim, "t", "new", TxnAction::commit);
  REQUIRE(sim.next_message(reader) == "new");
  CHECK(sim.last_message(reader).value().last_message_id.entry_id == sim.ids["new"].entry_id);
}

TEST_CASE("both kinds of transactions share a partition through a cleaning and a new leader") {
  PulsarTransactionSim sim;
  sim.do_command(
      R"({"do":"create_topic","name":"t","partitions":1,"configs":{"cleanup.policy":"compact","segment.ms":"1","min.cleanable.dirty.ratio":"0"}})");
  write_and_end(sim, "t", "dropped", TxnAction::abort);
  write_and_end(sim, "t", "kept", TxnAction::commit);
  // Kafka's producer 0 has the number of the aborted Pulsar transaction.
  formats::BatchOptions options;
  options.producer_id = 0;
  options.producer_epoch = 0;
  options.base_sequence = 0;
  formats::BatchBuilder builder(options);
  formats::NewRecord record;
  record.key = "k";
  record.value = "kafka";
  record.timestamp_ms = to_ms(sim.cluster.kernel().now());
  builder.add(record);
  auto producer = sim.connect(sim.leader("t"));
  REQUIRE(sim.call<kafka::ProduceResponse>(producer, 0, 9, sim.produce_request("t", builder.build())));
  sim.run(kSecond_ns);
  const TxnId open = sim.begin().value();
  REQUIRE(sim.write("t", "open", open));
  REQUIRE(sim.write("t", "behind"));

  const auto check_readers = [&sim] {
    const Fetched fetched = fetch_committed(sim, "t");
    CHECK(fetched.values == Texts{"dropped", "kept", "kafka", "open", "behind"});
    CHECK(fetched.aborted.empty());
    const Texts consumed = sim.consume("t", "s" + std::to_string(++sim.request_));
    REQUIRE(consumed.size() == 2);
    CHECK(consumed.front() == "kept");
  };
  check_readers();
  sim.run(kMinute_ns);
  REQUIRE(sim.cluster.broker(sim.leader("t"))->find("t", 0).partition->clean_end_offset() >= 2);
  check_readers();
  sim.cluster.crash(sim.leader("t"));
  sim.restart_crashed();
  check_readers();
}

TEST_CASE("a Pulsar transaction times out, also after its coordinator has moved") {
  PulsarTransactionSim sim;
  sim.create_topic("t");
  const TxnId id = sim.begin(20'000).value();
  REQUIRE(!sim.add_partition(id, "t"));
  REQUIRE(sim.write("t", "late", id));
  REQUIRE(sim.write("t", "plain"));
  sim.cluster.crash(sim.coordinator());
  sim.restart_crashed();
  CHECK(sim.state_of(id) == "OPEN");
  sim.run(15 * kSecond_ns);
  CHECK(sim.state_of(id) == "ABORTED");
  CHECK(sim.end(id, TxnAction::commit) == ServerError::transaction_not_found);
  CHECK(sim.consume("t", "s") == Texts{"plain"});
}

TEST_CASE("what no coordinator will end holds readers back for a minute at most") {
  PulsarTransactionSim sim;
  sim.create_topic("t");
  const TxnId ended = sim.begin().value();
  REQUIRE(!sim.end(ended, TxnAction::commit));
  const std::vector<TxnId> strays = {ended, {0, 77}, {900, 1}};
  const TxnId id = strays.at(GENERATE(0U, 1U, 2U));
  REQUIRE(sim.write("t", "first"));
  REQUIRE(sim.write("t", "stray", id));
  REQUIRE(sim.write("t", "plain"));
  REQUIRE(sim.consume("t", "s", "first", id) == Texts{"first"});
  REQUIRE(sim.consume("t", "s").empty());
  if (GENERATE(false, true)) {
    sim.cluster.crash(sim.leader("t"));
    sim.restart_crashed();
    REQUIRE(sim.consume("t", "s").empty());
  }
  sim.run(61 * kSecond_ns);
  CHECK(sim.consume("t", "s") == Texts{"first", "plain"});
  CHECK(!sim.write("t", "impossible", TxnId{~std::uint64_t{0}, ~std::uint64_t{0}}));
  CHECK(sim.finding().empty());
}

TEST_CASE("only its owner and superusers can change a Pulsar transaction") {
  cluster::ClusterOptions options;
  options.security.protocol = cluster::SecurityProtocol::sasl_plaintext;
  options.security.users = {{"admin", "password"}, {std::string(kTokenPrefix), "secret"}};
  PulsarTransactionSim sim(options, make_token("admin", "secret"));
  sim.create_topic("t");
  sim.token = make_token("alice", "secret");
  const TxnId id = sim.begin().value();
  // A successor knows the owner only from the log.
  if (GENERATE(false, true)) {
    sim.cluster.crash(sim.coordinator());
    sim.restart_crashed();
  }
  sim.token = make_token("bob", "secret");
  CHECK(sim.add_partition(id, "t") == ServerError::transaction_not_found);
  CHECK(sim.add_subscription(id, "t", "s") == ServerError::transaction_not_found);
  CHECK(sim.end(id, TxnAction::commit) == ServerError::transaction_not_found);
  CHECK(sim.end(id, TxnAction::abort) == ServerError::transaction_not_found);
  CHECK(sim.state_of(id) == "OPEN");
  CHECK(cluster::find_transaction(sim.cluster, id.text())->partitions.empty());
  sim.token = make_token(GENERATE("alice", "admin"), "secret");
  CHECK(!sim.end(id, TxnAction::commit));
  CHECK(sim.state_of(id) == "COMMITTED");
  CHECK(sim.finding().empty());
}

TEST_CASE("the commands for coordinators take the id of a Pulsar transaction") {
  PulsarTransactionSim sim;
  const TxnId id = sim.begin().value();
  const std::int32_t before = sim.coordinator();
  const std::string fields = R"("type":"transaction","key":")" + id.text() + "\"}";
  CHECK_THAT(sim.commands.query(R"({"get":"coordinator",)" + fields),
             Catch::Contains("transaction_coordinator_assign") &&
                 Catch::Contains(R"("broker":)" + std::to_string(before)));
  sim.do_command(R"({"do":"move_coordinator",)" + fields);
  sim.run(kSecond_ns);
  CHECK(sim.coordinator() != before);
  CHECK(!sim.end(id, TxnAction::commit));
}

TEST_CASE("write_records rejects Pulsar's transaction log") {
  PulsarTransactionSim sim;
  CHECK_THAT(sim.try_command(R"({"do":"write_records","records":[{"key":"k","value":"v"}],"topic":")" +
                             std::string(controller::kPulsarCoordinatorTopic) + "\"}"),
             Catch::Contains("Only the coordinators write"));
}

TEST_CASE("a Pulsar rule rejects a transaction id of another form") {
  PulsarTransactionSim sim;
  const auto add = [&sim](const std::string& point, const std::string& id) {
    return sim.try_command(R"({"do":"add_rule","action":"hold","point":")" + point +
                           R"(","transactional_id":")" + id + "\"}");
  };
  for (const char* const point : {"pulsar.txn.prepared", "pulsar.command.received"}) {
    CHECK_THAT(add(point, "payments"), Catch::Contains("can never match"));
    CHECK_THAT(add(point, "(0, 1)"), Catch::Contains("can never match"));
    CHECK_THAT(add(point, "(0,1)"), Catch::Contains(R"("rule":)"));
  }
}

TEST_CASE("compact_topic fails if an owner crashes, and can be repeated") {
  const std::string point = GENERATE("started", "copied", "activated");
  const std::string action = GENERATE("crash", "hold");
  CAPTURE(point, action);
  PulsarTransactionSim sim;
  sim.create_topic("t", 2);
  REQUIRE(sim.write("t", "a"));
  sim.do_command(R"({"do":"add_rule","topic":"t","partition":0,"times":1,"point":"pulsar.compaction.)" +
                 point + R"(","action":")" + action + "\"}");
  const auto compact = [&sim](bool crashes_owner) {
    std::string response = sim.try_command(R"({"do":"compact_topic","topic":"t"})");
    if (crashes_owner) sim.cluster.crash(sim.leader("t"));
    sim.run(kSecond_ns);
    const boost::json::object fields = boost::json::parse(response).get_object();
    if (!fields.contains("pending")) return response;
    return sim.commands.query(boost::json::object{{"get", "operation"}, {"id", fields.at("pending")}});
  };
  CHECK_THAT(compact(action == "hold"), Catch::Contains("went down during the compaction"));
  sim.restart_crashed();
  CHECK(compact(false) == R"({"ok":true})");
  CHECK(sim.finding().empty());
}

TEST_CASE("a slow Pulsar transaction is no stray, and the control API can abort it") {
  PulsarTransactionSim sim;
  sim.create_topic("t");
  const TxnId id = sim.begin().value();
  REQUIRE(!sim.add_partition(id, "t"));
  REQUIRE(sim.write("t", "slow", id));
  sim.run(2 * kMinute_ns);
  CHECK(sim.cluster.partition("t", 0)->decided == 0);
  CHECK(cluster::transactional_ids(sim.cluster) == Texts{"(0,0)"});
  sim.do_command(R"json({"do":"abort_transaction","transaction":"(0,0)"})json");
  sim.run(kSecond_ns);
  CHECK(sim.state_of(id) == "ABORTED");
  CHECK(sim.cluster.partition("t", 0)->decided == 2);
}

}  // namespace pulsar_transactions_pulsar_transactions_test
