// What the account, the diagnosis and the judge make of clients that share an id, give up or come late.
#include "sim/clients/events.h"
#include "sim/traffic/commits.h"
#include "tests/unit/traffic/pulsar_wire_client.h"

namespace wt::harness::wire_test {

using Catch::Contains;

TEST_CASE("a group that skips is accused beside a group with the same client id") {
  WireRig rig;
  rig.tap();
  rig.write(3);
  WireConsumer billing(rig, "rdkafka", "billing");
  WireConsumer audit(rig, "rdkafka", "audit");
  billing.look_up();
  REQUIRE(billing.fetch(0) == 3);
  REQUIRE(billing.fetch(3) == 3);
  billing.disconnect();
  rig.write(3);
  billing.commit(6);
  audit.look_up();
  REQUIRE(audit.fetch(0) == 6);
  audit.commit(6);
  CHECK(rig.reading("billing")->delivered == Ranges{{0, 3}});
  CHECK_THAT(rig.unseen().anomaly.value().what,
             Contains("the group 'billing'") && Contains("at offset 3 of orders-0"));
}

TEST_CASE("groups whose readers cannot be told apart pass only if both readers have got the records") {
  WireRig rig;
  rig.tap();
  rig.write(2);
  WireConsumer billing(rig, "rdkafka", "billing");
  WireConsumer audit(rig, "rdkafka", "audit");
  const bool has_all = GENERATE(false, true);
  SECTION("they start together") {
    for (WireConsumer* const one : {&billing, &audit}) one->look_up();
    for (WireConsumer* const one : {&billing, &audit}) REQUIRE(one->fetch(0) == 2);
  }
  SECTION("they come back at the same offset") {
    for (WireConsumer* const one : {&billing, &audit}) {
      one->look_up();
      REQUIRE(one->fetch(0) == 2);
      REQUIRE(one->fetch(2) == 2);
    }
    rig.run("move_leader", R"("topic":"orders")");
    for (WireConsumer* const one : {&billing, &audit}) REQUIRE_FALSE(one->fetch(2));
    for (WireConsumer* const one : {&billing, &audit}) REQUIRE(one->fetch(2) == 2);
  }
  SECTION("one has no group, and fetches between the other's OffsetFetch and Fetch") {
    billing.look_up();
    for (WireConsumer* const one : {&audit, &billing}) REQUIRE(one->fetch(0) == 2);
  }
  rig.write();
  REQUIRE(audit.fetch(2) == 3);
  if (has_all) REQUIRE(billing.fetch(2) == 3);
  billing.commit(3);
  const oracle::Unseen unseen = rig.unseen();
  CHECK_FALSE(unseen.anomaly);
  CHECK(Contains("The group 'billing' has committed past").match(unseen.not_judged) == !has_all);
  CHECK_FALSE(rig.reading("billing")->is_complete);
  CHECK(rig.flows() == "");
}

TEST_CASE("a group that has begun at the end is not accused of what a lone namesake has left unread") {
  WireRig rig;
  rig.tap();
  rig.write(2);
  WireConsumer alone(rig, "rdkafka", "");
  WireConsumer billing(rig, "rdkafka", "billing");
  REQUIRE(alone.fetch(0) == 2);
  rig.write(2);
  billing.look_up();
  REQUIRE(billing.fetch(4) == 4);
  billing.commit(4);
  CHECK_FALSE(rig.unseen().anomaly);
}

TEST_CASE("two lives of one uncertain consumer do not count as two consumers") {
  WireRig rig;
  rig.tap();
  rig.write(2);
  WireConsumer billing(rig, "rdkafka", "billing");
  WireConsumer audit(rig, "rdkafka", "audit");
  for (WireConsumer* const one : {&billing, &audit}) one->look_up();
  for (WireConsumer* const one : {&billing, &audit}) REQUIRE(one->fetch(0) == 2);
  rig.write(2);
  REQUIRE(audit.fetch(2) == 4);
  audit.disconnect();
  for (WireConsumer* const one : {&billing, &audit}) one->look_up();
  REQUIRE(audit.fetch(0) == 4);
  rig.pass(20);
  billing.commit(3);
  REQUIRE(billing.fetch(3) == 4);
  // It stops at the same offset as the first life of audit.
  billing.disconnect();
  REQUIRE(billing.fetch(4) == 4);
  CHECK_THAT(rig.unseen().not_judged, Contains("The group 'billing' has committed past"));
}

TEST_CASE("a late Fetch of a client that has left does not use up the OffsetFetch of another group") {
  WireRig rig;
  rig.write(2);
  WireConsumer billing(rig, "rdkafka", "billing");
  WireConsumer audit(rig, "rdkafka", "audit");
  billing.look_up();
  REQUIRE(billing.fetch(0) == 2);
  rig.strike("Fetch", R"("point":"kafka.request.received","action":"delay","delay_ms":3000)");
  REQUIRE_FALSE(billing.fetch(2));
  REQUIRE(billing.fetch(2) == 2);
  audit.look_up();
  rig.pass(4);
  REQUIRE(audit.fetch(0) == 2);
  CHECK(rig.reading("audit").value().delivered == Ranges{{0, 2}});
}

TEST_CASE("a group is incomplete if a new connection goes on at its commit, beyond its position") {
  WireRig rig;
  rig.write(2);
  WireConsumer billing(rig, "app", "billing");
  billing.look_up();
  REQUIRE(billing.fetch(0) == 2);
  billing.disconnect();
  rig.write(3);
  billing.commit(3);
  const std::int64_t start = GENERATE(3, 4);
  REQUIRE(billing.fetch(start) == 5);
  CHECK(rig.reading("billing")->is_complete == (start == 4));
}

TEST_CASE("a Fetch where a group's consumer has quit may be that of a consumer without a group") {
  WireRig rig;
  rig.tap();
  rig.write(2);
  WireConsumer billing(rig, "rdkafka", "billing");
  if (GENERATE(false, true)) billing.join();
  billing.look_up();
  REQUIRE(billing.fetch(0) == 2);
  billing.end();
  // Its next life does not go on there.
  if (GENERATE(false, true)) {
    billing.commit(0);
    billing.look_up();
    REQUIRE(billing.fetch(0) == 2);
    rig.pass(11);
  }
  rig.write();
  REQUIRE(WireConsumer(rig, "rdkafka", "").fetch(2) == 3);
  billing.commit(3);
  CHECK_THAT(rig.unseen().not_judged, Contains("The group 'billing' has committed past"));
  CHECK(rig.reading("billing")->delivered == Ranges{{0, 2}});
  CHECK_FALSE(rig.reading("billing")->is_complete);
}

TEST_CASE("a consumer that had a reason to connect again stays its group's, until a second one comes there") {
  WireRig rig;
  rig.tap();
  rig.write(2);
  WireConsumer billing(rig, "rdkafka", "billing");
  const std::string reason = GENERATE(as<std::string>(), "member", "rule", "leader");
  if (reason == "member") billing.join();
  billing.look_up();
  REQUIRE(billing.fetch(0) == 2);
  rig.write();
  if (reason == "rule") rig.strike("Fetch", R"("point":"kafka.request.received","action":"drop_request")");
  if (reason == "leader") rig.run("move_leader", R"("topic":"orders")");
  if (reason != "member") REQUIRE_FALSE(billing.fetch(2));
  billing.disconnect();
  rig.pass(12);
  REQUIRE(billing.fetch(2) == 3);
  const bool has_second = GENERATE(false, true);
  if (has_second) REQUIRE(WireConsumer(rig, "rdkafka", "").fetch(2) == 3);
  billing.commit(3);
  CHECK(rig.reading("billing")->delivered == Ranges{{0, 3}});
  CHECK(rig.reading("billing")->is_complete == !has_second);
}

TEST_CASE("a reader whose evidence a limit has displaced is neither passed nor accused") {
  WireRig rig;
  rig.tap();
  rig.write(2);
  Kernel& kernel = rig.simulated.kernel();
  WireConsumer billing(rig, "rdkafka", "billing");
  billing.commit(0);
  SECTION("the OffsetFetch requests of one client id") {
    billing.look_up();
    for (int other = 0; other < 64; ++other)
      observe(kernel, events::OffsetLookup{"rdkafka", absl::StrCat("g", other), "orders", 0, 0});
  }
  SECTION("the OffsetFetch requests of all") {
    billing.look_up();
    for (int other = 1; other <= 100'000; ++other)
      observe(kernel, events::OffsetLookup{"monitor", "g", "t", other, 0});
  }
  SECTION("the members") {
    billing.join();
    for (int other = 0; other < 10'000; ++other)
      observe(kernel, events::Assignment{absl::StrCat("c", other), 0, "g", "m"});
  }
  REQUIRE(billing.fetch(0) == 2);
  billing.commit(2);
  const oracle::Unseen unseen = rig.unseen();
  CHECK_FALSE(unseen.anomaly);
  CHECK_THAT(unseen.not_judged, Contains("The group 'billing' has committed past"));
  CHECK((!rig.reading("billing") || !rig.reading("billing")->is_complete));
  CHECK(rig.flows() == "");
}

TEST_CASE("old OffsetFetch requests make room without any doubt") {
  WireRig rig;
  rig.write(2);
  for (int other = 1; other <= 100'000; ++other)
    observe(rig.simulated.kernel(), events::OffsetLookup{"monitor", "g", "t", other, 0});
  rig.pass(11);
  WireConsumer billing(rig, "rdkafka", "billing");
  billing.look_up();
  REQUIRE(billing.fetch(0) == 2);
  billing.commit(2);
  CHECK(rig.reading("billing").value().is_complete);
}

TEST_CASE("a simulated consumer whose name a limit has displaced does not count twice") {
  WireRig rig;
  rig.write(2);
  rig.run("add_client", R"("name":"app","kafka_consumer":{})");
  for (int other = 0; other < 100'000; ++other)
    observe(rig.simulated.kernel(), events::KafkaConsumerStart{absl::StrCat("c", other), ""});
  rig.run("poll", R"("client":"app","topic":"orders","count":2)");
  const auto readings = cluster::deliveries::account_of(rig.simulated.cluster()).readings;
  REQUIRE(readings.size() == 1);
  CHECK(readings[0].delivered == Ranges{{0, 2}});
}

TEST_CASE("a group whose transaction a limit has displaced is named as not judged") {
  WireRig rig;
  const wt::traffic::Commits narrow(rig.simulated.kernel(), 1);
  rig.write(2);
  WireConsumer copier(rig, "app", "billing");
  copier.look_up();
  REQUIRE(copier.fetch(0) == 2);
  for (const std::string name : {"billing", "audit"}) {
    CHECK(rig.flows() == "");
    rig.run("add_client",
            absl::StrCat(R"("name":")", name, R"(","kafka_producer":{"transactional_id":")", name, "\"}"));
    rig.run("begin_transaction", absl::StrCat(R"("client":")", name, "\""));
    rig.run("send_offset",
            absl::StrCat(R"("client":")", name, R"(","group":")", name, R"(","topic":"orders","offset":2)"));
  }
  CHECK_THAT(rig.flows(), Contains("flow.not_judged: The group billing is not judged in orders-0"));
}

TEST_CASE("what a deposed leader takes is lost, and what its successor has at those offsets is not") {
  using traffic::WriteState;
  WireRig rig(true);
  rig.tap();
  const auto acks = static_cast<std::int16_t>(GENERATE(0, 1));
  WireConnection deposed(rig, "shop", rig.depose_leader());
  WireConsumer billing(rig, "app", "billing");
  billing.look_up();
  WireConnection(rig, "shop", rig.leader()).produce("orders", {"new"}, 1, 1);
  rig.pass(2);
  REQUIRE(billing.fetch(0) == 1);
  deposed.produce("orders", {"first"}, 2, acks);
  deposed.produce("orders", {"second"}, 3, acks);
  WireConnection(rig, "shop", rig.leader()).produce("orders", {"newer"}, 4, 1);
  rig.pass(2);
  REQUIRE(billing.fetch(1) == 2);
  billing.commit(2);
  CHECK(rig.reading("billing")->delivered == Ranges{{0, 2}});
  CHECK(rig.flows() == "");
  const traffic::History history = rig.taps->finish();
  std::map<std::string, WriteState> states;
  for (const traffic::WrittenRecord& record : history.records) states[record.value.value()] = record.state;
  CHECK(states == std::map<std::string, WriteState>{{"new", WriteState::committed},
                                                    {"first", WriteState::lost},
                                                    {"second", WriteState::lost},
                                                    {"newer", WriteState::committed}});
  CHECK(history.losses.size() == 1);
}

TEST_CASE("a Pulsar message counts for nobody if the consumer has left before it") {
  WireRig rig;
  rig.tap();
  rig.write(2);
  PulsarWire consumer(rig, "orders");
  consumer.subscribe("mail", "clerk");
  consumer.allow(1);
  REQUIRE(consumer.take().size() == 1);
  delay_next(rig, "FLOW", "received", 3000);
  consumer.allow(1);
  const bool leaves = GENERATE(false, true);
  if (leaves) consumer.leave();
  rig.pass(5);
  CHECK(std::ssize(rig.taps->so_far().deliveries) == (leaves ? 1 : 2));
  CHECK(rig.reading("mail")->delivered == Ranges{{0, leaves ? 1 : 2}});
}

TEST_CASE("a Pulsar message that waits behind a late response counts when it leaves") {
  WireRig rig;
  rig.tap();
  rig.write();
  delay_next(rig, "SUBSCRIBE", "answered", 3000);
  PulsarWire consumer(rig, "orders");
  consumer.subscribe("mail", "clerk");
  consumer.allow(1);
  CHECK(rig.reading("mail").value().delivered.empty());
  const bool leaves = GENERATE(false, true);
  if (leaves) consumer.leave();
  rig.pass(5);
  CHECK(rig.taps->so_far().deliveries.empty() == leaves);
  CHECK(rig.reading("mail")->delivered == (leaves ? Ranges() : Ranges{{0, 1}}));
}

TEST_CASE("the history has the Pulsar messages of a topic that has been deleted") {
  WireRig rig;
  rig.tap();
  PulsarWire producer(rig, "orders");
  for (const char* const value : {"tea", "jam"}) producer.produce(value);
  producer.leave();
  rig.run("delete_topic", R"("name":"orders")");
  const traffic::History history = rig.taps->finish();
  REQUIRE(history.records.size() == 2);
  CHECK(history.records[1].value == "jam");
  CHECK(history.requests.at(history.records[1].pulsar_send.value()).api == "SEND");
  CHECK(history.problem.empty());
}

TEST_CASE("records count for nobody if the client has left before the response") {
  WireRig rig;
  rig.tap();
  rig.write(2);
  WireConsumer billing(rig, "app", "billing");
  billing.look_up();
  REQUIRE(billing.fetch(0) == 2);
  rig.write();
  rig.strike("Fetch", R"("point":"kafka.request.received","action":"delay","delay_ms":3000)");
  REQUIRE_FALSE(billing.fetch(2));
  REQUIRE(billing.fetch(2) == 3);
  rig.pass(5);
  const auto readings = cluster::deliveries::account_of(rig.simulated.cluster()).readings;
  REQUIRE(readings.size() == 1);
  CHECK(readings[0].delivered == Ranges{{0, 3}});
  CHECK(readings[0].repeated.empty());
  CHECK(readings[0].waiting.empty());
  CHECK(rig.taps->so_far().deliveries.size() == 3);
}

TEST_CASE("the account claims nothing about the time before a restart or a loaded commit") {
  WireRig rig;
  const bool restarts = GENERATE(false, true);
  WireRig earlier;
  earlier.write(3);
  WireConsumer(earlier, "app", "billing").commit(2);
  const auto result_of = [](WireRig& where, const std::string& command) {
    const auto response = cluster::parse_answer(where.execute(command));
    where.pass(5);
    return response.contains("pending")
               ? cluster::parse_answer(where.simulated.query(
                     R"({"get":"operation","id":)" + cluster::json::serialize(response.at("pending")) + "}"))
               : response;
  };
  const auto dump = result_of(earlier, R"({"do":"dump"})");
  rig.run("delete_topic", R"("name":"orders")");
  const cluster::json::object load{{"do", "load"}, {"data", dump.at("data")}};
  const auto loaded = result_of(rig, cluster::json::serialize(load));
  REQUIRE_THAT(cluster::json::serialize(loaded), !Contains("error"));
  // A restart is such a load with this event, and needs a cluster that has never had a topic.
  if (restarts)
    observe(rig.simulated.kernel(),
            events::LogRestored{*cluster::leader_log(rig.simulated.cluster(), "orders", 0)});
  WireConsumer billing(rig, "app", "billing");
  REQUIRE(billing.look_up() == 2);
  REQUIRE(billing.fetch(2) == 3);
  CHECK(rig.reading("billing")->skipped.empty());
  rig.write(2);
  REQUIRE(billing.fetch(4) == 5);
  CHECK(rig.reading("billing")->skipped == Ranges{{3, 4}});
  REQUIRE(WireConsumer(rig, "tail", "").fetch(5) == 5);
  CHECK(rig.reading("tail")->skipped == Ranges{{restarts ? 3 : 0, 5}});
}

TEST_CASE("what compaction has removed is neither received nor skipped") {
  WireRig rig;
  rig.run("delete_topic", R"("name":"orders")");
  rig.run("create_topic", R"("name":"orders","partitions":1,"configs":{"cleanup.policy":"compact",
      "segment.ms":"1000","min.cleanable.dirty.ratio":"0.01"})");
  rig.run("write_records", R"("topic":"orders","records":[{"key":"a","value":"1"},{"key":"b","value":"2"},
      {"key":"b","value":"3"}])");
  rig.pass(5);
  rig.run("write_records", R"("topic":"orders","records":[{"key":"c","value":"4"}])");
  rig.pass(60);
  if (GENERATE(false, true)) {
    WireConsumer app(rig, "app", "");
    for (std::int64_t offset = 0; offset < 4;) offset = app.fetch(offset).value();
  } else {
    rig.run("add_client", R"("name":"app","kafka_consumer":{})");
    rig.run("poll", R"("client":"app","topic":"orders","count":3)");
  }
  CHECK(rig.reading("app")->delivered == Ranges{{0, 1}, {2, 4}});
  CHECK(rig.reading("app")->skipped.empty());
}

TEST_CASE("a transaction is committed when its decision is in the log, whatever its producer is told") {
  WireRig rig;
  rig.tap();
  rig.begin();
  const auto state = [&rig] { return rig.taps->so_far().records.at(0).state; };
  CHECK(state() == traffic::WriteState::open);
  SECTION("the coordinator dies before it responds") {
    rig.run("add_rule", R"("point":"txn.appended","action":"crash","once":true)");
    rig.execute(R"({"do":"commit_transaction","client":"old"})");
    rig.run("add_rule", R"("point":"kafka.request.received","api":"EndTxn","action":"drop_request")");
    rig.pass(20);
    CHECK(state() == traffic::WriteState::committed);
  }
  SECTION("it times out") {
    rig.pass(80);
    CHECK(state() == traffic::WriteState::aborted);
  }
}

TEST_CASE("a write with acks=0 is dropped only once its broker is done with it") {
  WireRig rig;
  rig.tap();
  rig.strike("Produce", R"("point":"kafka.produce.received","action":"delay","delay_ms":3000)");
  const bool finds_leader = GENERATE(false, true);
  const bool waits = GENERATE(false, true);
  WireConnection(rig, "shop", finds_leader ? rig.leader() : rig.leader() % 3 + 1)
      .produce("orders", {"tea"}, 1, 0);
  if (waits) rig.pass(5);
  const traffic::History history = rig.taps->finish();
  std::vector<traffic::WriteState> states;
  states.reserve(history.records.size());
  for (const traffic::WrittenRecord& record : history.records) states.push_back(record.state);
  if (!waits) {
    CHECK(states.empty());
  } else {
    CHECK(states ==
          std::vector{finds_leader ? traffic::WriteState::committed : traffic::WriteState::dropped});
  }
}

TEST_CASE("a write with acks=0 that a rule swallows is dropped while its connection is still open") {
  WireRig rig;
  rig.tap();
  rig.strike("Produce", R"("point":"kafka.request.received","action":"drop_request")");
  WireConnection(rig, "shop", rig.leader()).produce("orders", {"tea"}, 1, 0);
  CHECK(rig.taps->finish().records.at(0).state == traffic::WriteState::dropped);
}

TEST_CASE("the records of a topic that is created again are no retries") {
  WireRig rig;
  rig.tap();
  WireConnection(rig, "shop", rig.leader()).produce("orders", {"tea"}, 1);
  rig.run("delete_topic", R"("name":"orders")");
  rig.run("create_topic", R"("name":"orders","partitions":1)");
  WireConnection(rig, "shop", rig.leader()).produce("orders", {"jam"}, 2);
  REQUIRE(rig.taps->so_far().records.size() == 2);
  CHECK(rig.taps->so_far().records[1].value == "jam");
}

TEST_CASE(
    "a commit that passes the input of an aborted transaction is named, unless that was fetched again") {
  WireRig rig;
  rig.write(2);
  rig.add_producer("old");
  WireConsumer copier(rig, "app", "billing");
  const auto transact = [&rig](int offset) {
    rig.run("begin_transaction", R"("client":"old")");
    rig.run("send_offset",
            absl::StrCat(R"("client":"old","group":"billing","topic":"orders","offset":)", offset));
  };
  copier.look_up();
  REQUIRE(copier.fetch(0) == 2);
  transact(2);
  const int rewinds_to = GENERATE(0, 1, 2);
  const bool rewinds_first = GENERATE(false, true);
  if (rewinds_first) copier.fetch(rewinds_to);
  rig.run("abort_transaction", R"("client":"old")");
  rig.write();
  REQUIRE(copier.fetch(rewinds_first ? 2 : rewinds_to) == 3);
  CHECK(rig.flows() == "");
  if (GENERATE(false, true)) {
    transact(3);
    rig.run("commit_transaction", R"("client":"old")");
  } else {
    copier.commit(3);
  }
  if (rewinds_to == 0) {
    CHECK(rig.flows() == "");
  } else {
    CHECK_THAT(rig.flows(),
               Contains(absl::StrCat("flow.skipped.abort: The group billing has committed past ",
                                     rewinds_to == 1 ? "offset 0" : "offsets 0 to 1", " of orders-0")) &&
                   Contains("the transaction billing was aborted at "));
  }
}

TEST_CASE(
    "records that are sent again in another order are duplicates only if the first request is in doubt") {
  WireRig rig;
  const bool is_in_doubt = GENERATE(false, true);
  if (is_in_doubt) rig.strike("Produce", R"("point":"kafka.request.received","action":"close_after")");
  WireConnection(rig, "shop", rig.leader()).produce("orders", {"tea", "jam", "ham"}, 1);
  WireConnection(rig, "shop", rig.leader()).produce("orders", {"new", "ham", "jam"}, 2);
  REQUIRE(rig.end() == 6);
  CHECK(Contains("shop has stored a duplicate in orders-0, at the offsets 1 and 5").match(rig.at_the_end()) ==
        is_in_doubt);
}

TEST_CASE("a duplicate is found if its first request has waited behind a slow one") {
  WireRig rig;
  if (GENERATE(false, true)) rig.tap();
  rig.strike("Produce", R"("point":"kafka.request.received","action":"delay","delay_ms":3000)");
  WireConnection first(rig, "shop", rig.leader());
  first.produce("orders", {"slow"}, 1);
  first.produce("orders", {"jam"}, 2);
  const bool gives_up = GENERATE(false, true);
  if (gives_up) first.leave();
  WireConnection(rig, "shop", rig.leader()).produce("orders", {"jam"}, GENERATE(2, 3));
  rig.pass(5);
  REQUIRE(rig.end() == 3);
  CHECK(Contains("shop has stored a duplicate in orders-0, at the offsets 0 and 2").match(rig.at_the_end()) ==
        gives_up);
}

TEST_CASE("a static member that its own late JoinGroup has fenced gets no rival") {
  WireRig rig;
  const std::int32_t coordinator = rig.leader("__consumer_offsets");
  rig.strike("JoinGroup", R"("point":"kafka.request.received","action":"delay","delay_ms":3000)");
  WireConnection first(rig, "worker", coordinator);
  first.join("pod");
  if (GENERATE(false, true)) first.leave();
  WireConnection retry(rig, "worker", coordinator);
  retry.join("pod");
  kafka::HeartbeatRequest heartbeat;
  heartbeat.group_id = "g";
  heartbeat.group_instance_id = "pod";
  heartbeat.member_id = retry.receive().value().get<kafka::JoinGroupResponse>()->member_id;
  rig.pass(5);
  retry.send(12, 3, heartbeat);
  CHECK_THAT(
      rig.at_the_end(),
      Contains("FENCED_INSTANCE_ID") && !Contains("another") && !Contains("joined with") &&
          Contains("The cause was a late JoinGroup of the client worker, which arrived at 4.0 s, before the "
                   "request that it has undone, and which a fault rule held back until 7.0 s."));
}

TEST_CASE("a producer that its own late InitProducerId has fenced gets no newer instance") {
  WireRig rig;
  rig.add_producer("other");
  rig.run("begin_transaction", R"("client":"other")");
  rig.strike("InitProducerId", R"("point":"kafka.request.received","action":"delay","delay_ms":8000)");
  kafka::InitProducerIdRequest request;
  request.transactional_id = "billing";
  request.transaction_timeout_ms = 60'000;
  WireConnection(rig, "old", rig.leader("__transaction_state")).send(22, 4, request);
  rig.begin();
  rig.pass(8);
  rig.attempt("send", R"("client":"old","topic":"orders","value":["a"])");
  CHECK_THAT(rig.at_the_end(), Contains("by a late InitProducerId of the client old, which arrived at ") &&
                                   !Contains("newer instance"));
}

}  // namespace wt::harness::wire_test
