// The judge that ends each run of a campaign, and what a campaign says when it has shown nothing.
#include <absl/strings/str_cat.h>

#include "harness/campaign/run_tally.h"
#include "harness/embed/api/cluster_impl.h"
#include "sim/clients/history.h"
#include "tests/catch.h"
#include "wavetank/campaign.h"

namespace wavetank::campaign_judge_test {
namespace {

std::string check_of(const sim::Result& result) {
  UNSCOPED_INFO(result.report());
  return result.ok() ? "" : result.failures.front().check;
}

TEST_CASE("a campaign finds a broken guarantee without an assertion") {
  const bool is_broken = GENERATE(false, true);
  const auto program = [is_broken](sim::Run& run) {
    sim::Producer shop(run, "shop");
    run.expect(shop.begin() && shop.send("orders", "tea") && shop.commit(), "refused");
    // So it would look if the broker had committed what the producer has aborted.
    if (is_broken) detail::ClusterImpl::of(run.cluster()).history->transactions.back() = {};
  };
  CHECK(check_of(sim::Campaign{.explain = false}.run_with(program, {})) ==
        (is_broken ? "history.aborted-read" : ""));
}

TEST_CASE("what settings permit fails a campaign only after expect_exactly_once") {
  const bool is_strict = GENERATE(false, true);
  sim::Campaign campaign{.explain = false};
  const auto doubles = [is_strict](sim::Run& run) {
    if (is_strict) run.expect_exactly_once();
    sim::Producer(run, {.idempotent = false}).send("orders", "tea");
  };
  CHECK(check_of(campaign.run_with(doubles, {})).empty());
  CHECK(check_of(campaign.run_with(doubles, {{"kafka.produce.appended", "crash_leader"}})) ==
        (is_strict ? "history.duplicate" : ""));
  const auto loses = [is_strict](sim::Run& run) {
    if (is_strict) run.expect_exactly_once();
    run.cluster().create_topic("orders");
    run.cluster().execute(R"({"do":"add_rule","point":"replica.fetch","action":"refuse"})");
    run.cluster().advance(std::chrono::seconds(1));
    sim::Producer(run, {.acks = sim::ProducerOptions::Acks::leader}).send("orders", "tea");
    run.cluster().crash_leader("orders");
  };
  campaign.cluster.log_kind = LogKind::replicated;
  CHECK(check_of(campaign.run_with(loses, {})) == (is_strict ? "history.lost" : ""));
}

TEST_CASE("expect_exactly_once judges each incarnation of a deleted topic") {
  const int faulty_round = GENERATE(-1, 0, 1, 2);
  const std::string anomaly = GENERATE("history.duplicate", "history.lost");
  const bool loses = anomaly == "history.lost";
  const auto program = [&](sim::Run& run) {
    run.expect_exactly_once();
    Cluster& cluster = run.cluster();
    for (int round = 0; round < 3; ++round) {
      if (round > 0) cluster.delete_topic("orders");
      if (round == faulty_round && loses)
        cluster.execute(R"({"do":"add_rule","point":"replica.fetch","action":"refuse"})");
      cluster.create_topic("orders");
      cluster.advance(std::chrono::seconds(1));
      if (round == faulty_round && !loses)
        cluster.on("kafka.request.received").api("Produce").once().close_after();
      sim::Producer(run, {.acks = sim::ProducerOptions::Acks::leader}).send("orders", "tea");
      if (round == faulty_round && loses) cluster.crash_leader("orders");
      cluster.advance(std::chrono::seconds(1));
      run.heal();
      const std::size_t faulty_count = loses ? 0 : 2;
      run.expect(cluster.records("orders").size() == (round == faulty_round ? faulty_count : 1), "setup");
    }
  };
  sim::Campaign campaign{.explain = false};
  if (loses) campaign.cluster.log_kind = LogKind::replicated;
  const sim::Result result = campaign.run_with(program, {});
  CAPTURE(faulty_round);
  CHECK(check_of(result) == (faulty_round < 0 ? "" : anomaly));
  CHECK_THAT(result.report(), !Catch::Contains("does not cover"));
}

TEST_CASE("a campaign says that SASL keeps its judge out") {
  sim::Campaign campaign{.explain = false};
  campaign.cluster.security_protocol = SecurityProtocol::sasl_plaintext;
  campaign.cluster.sasl_users = {{"shop", "secret"}};
  const sim::Result result =
      campaign.run_with([](sim::Run& run) { run.cluster().create_topic("orders"); }, {});
  CHECK(result.ok());
  CHECK_THAT(result.report(), Catch::Contains("because the cluster demands SASL"));
  CHECK(check_of(campaign.run_with([](sim::Run& run) { run.expect_exactly_once(); }, {})) ==
        "liveness.reader");
}

TEST_CASE("seeded input does not hide that every send has failed") {
  const bool sends = GENERATE(false, true);
  const auto program = [sends](sim::Run& run) {
    run.cluster().create_topic("orders");
    run.cluster().write("orders", "tea");
    run.cluster().create_topic("prices", {.configs = {{"cleanup.policy", "compact"}}});
    if (sends) sim::Producer(run).send("prices", "without a key");
  };
  const std::string report = sim::Campaign().run_with(program, {}).report();
  CHECK((report.find("No record was written") != std::string::npos) == sends);
}

TEST_CASE("an error that a rule has forged is a note and no failure") {
  const auto program = [](sim::Run& run) {
    sim::Producer shop(run);
    shop.send("orders", "tea");
    run.cluster().execute(R"({"do":"add_rule","point":"kafka.request.received","action":"answer_after",)"
                          R"("api":"Produce","error":"INVALID_RECORD"})");
    shop.send("orders", "jam");
  };
  const sim::Result result = sim::Campaign().run_with(program, {});
  CHECK(check_of(result).empty());
  CHECK_THAT(result.report(), Catch::Contains("despite history.refused-read, because a rule has injected"));
}

TEST_CASE("a request to Pulsar's admin API excuses only the subscription that it has moved") {
  const std::string moved = GENERATE("billing", "other");
  const auto program = [&moved](sim::Run& run) {
    run.cluster().create_topic("orders");
    sim::PulsarProducer(run, "orders").send("tea");
    sim::PulsarConsumer billing(run, "orders", "billing");
    run.cluster().execute(
        R"({"do":"pulsar_admin_request","method":"PUT","path":"/admin/v2/persistent/public/default/orders/subscription/other"})");
    run.cluster().execute(
        R"({"do":"pulsar_admin_request","method":"POST","path":"/admin/v2/persistent/public/default/orders/subscription/)" +
        moved + R"(/skip_all"})");
    run.expect(billing.poll().size() == 1, "setup");
    // So it would look if the message had come again after its acknowledgement.
    auto& deliveries = detail::ClusterImpl::of(run.cluster()).history->deliveries;
    deliveries.back().confirmed = 1;
    deliveries.back().by_owner = true;
    deliveries.push_back(deliveries.back());
  };
  const sim::Result result = sim::Campaign{.explain = false}.run_with(program, {});
  CHECK(check_of(result) == (moved == "other" ? "history.undone" : ""));
  CHECK(Catch::Contains("despite history.undone").match(result.report()) == (moved == "billing"));
}

TEST_CASE("a refused send of an equal value hides no duplicate from expect_exactly_once") {
  const auto program = [](sim::Run& run) {
    run.expect_exactly_once();
    sim::Producer shop(run, {.idempotent = false});
    shop.send("status", "open");
    run.cluster().on("kafka.request.received").api("Produce").once().answer("MESSAGE_TOO_LARGE");
    shop.send("status", "PAID");
    run.cluster().on("kafka.produce.appended").once().close_after();
    shop.send("status", "PAID");
  };
  CHECK(check_of(sim::Campaign{.explain = false}.run_with(program, {})) == "history.duplicate");
}

TEST_CASE("no unrelated or later event hides an aborted read") {
  const std::string command = GENERATE(
      R"({"do":"add_rule","point":"kafka.request.received","api":"Metadata","action":"delay","delay_ms":5})",
      R"({"do":"request","client":"ops","api":"InitProducerId","version":4,"body":"{\"transactionalId\":null}"})",
      R"({"do":"pulsar_admin_request","method":"DELETE","path":"/admin/v2/namespaces/public/default/retention"})",
      R"({"do":"send","client":"slow","topic":"other","value":["open for 15 minutes"]})",
      R"({"do":"damage","what":"observed_end","offset":9,"topic":"orders"})",
      R"({"do":"delete_topic","name":"orders"})", R"({"do":"reset"})");
  const auto program = [&command](sim::Run& run) {
    sim::Producer shop(run, "shop");
    run.expect(shop.begin() && shop.send("orders", "tea") && shop.commit(), "refused");
    run.expect(sim::Consumer(run, "audit", {"orders"}).poll().size() == 1, "unread");
    detail::ClusterImpl::of(run.cluster()).history->transactions.back() = {};
    for (const char* const one :
         {R"({"do":"add_client","name":"ops","kafka_admin":{}})",
          R"({"do":"add_client","name":"slow",)"
          R"("kafka_producer":{"transactional_id":"slow","transaction_timeout_ms":900000}})",
          R"({"do":"begin_transaction","client":"slow"})", command.c_str()})
      run.expect(!run.cluster().execute(one).starts_with(R"({"error")"), "command", one);
  };
  CAPTURE(command);
  CHECK(check_of(sim::Campaign{.explain = false}.run_with(program, {})) == "history.aborted-read");
}

TEST_CASE("a late EndTxn of transaction version 1 is a note and no failure") {
  const auto program = [](sim::Run& run) {
    run.cluster().execute(R"({"do":"add_client","name":"ops","kafka_admin":{}})");
    run.cluster().execute(R"({"do":"request","client":"ops","api":"UpdateFeatures","version":1,"body":
      "{\"featureUpdates\":[{\"feature\":\"transaction.version\",\"maxVersionLevel\":1,\"upgradeType\":2}]}"})");
    run.cluster().advance(std::chrono::seconds(1));
    sim::Producer shop(run, "shop");
    const Rule late = run.cluster().on("kafka.request.received").api("EndTxn").once().hold();
    run.expect(shop.begin() && shop.send("orders", "tea") && shop.commit() && shop.begin() &&
                   shop.send("orders", "jam"),
               "refused");
    late.release();
    run.cluster().advance(std::chrono::seconds(1));
    shop.abort();
  };
  const sim::Result result = sim::Campaign{.explain = false}.run_with(program, {});
  CHECK(check_of(result).empty());
  CHECK_THAT(result.report(), Catch::Contains("a late request can end the next transaction"));
}

TEST_CASE("the tally counts the runs with each kind of omission") {
  sim::RunTally tally;
  wt::cluster::json::object details;
  tally.count_omissions(details);
  CHECK(tally.omissions_text().empty());
  sim::RunTally::put_omissions(
      {{wt::clients::Gap::unfinished, "One."}, {wt::clients::Gap::unfinished, "Two."}}, details);
  tally.count_omissions(details);
  tally.count_omissions(details);
  CHECK(tally.omissions_text() ==
        "wavetank: In 2 of 3 runs, the judge could not read the final logs:\n  One.\n  Two.\n");
}

// Returns the failed check of a run in which the broker seems to have stored a refused record of "orders".
std::string check_despite(const std::vector<std::string>& commands) {
  const auto program = [&commands](sim::Run& run) {
    for (const char* const topic : {"other", "orders"}) sim::Producer(run).send(topic, "tea");
    for (const std::string& command : commands) {
      const std::string response = run.cluster().execute(command);
      run.expect(!response.starts_with(R"({"error")"), "command", response);
    }
    sim::Producer(run).send("other", "jam");
    detail::ClusterImpl::of(run.cluster()).history->writes.at(1).fate = wt::clients::Fate::refused;
  };
  sim::Campaign campaign{.explain = false};
  campaign.cluster.storage_profile = "BOOKKEEPER_WAL_ONLY";
  campaign.cluster.bookies = 3;
  return check_of(campaign.run_with(program, {}));
}

TEST_CASE("what a function does excuses only the anomalies that it can cause") {
  const auto forgery = [](const std::string& filter) {
    return R"({"do":"add_rule","point":"kafka.request.received","action":"answer_after",)"
           R"("error":"INVALID_RECORD","times":3,)" +
           filter + "}";
  };
  const auto damage = [](const std::string& topic) {
    return R"({"do":"damage","what":"observed_end","offset":9,"topic":")" + topic + R"("})";
  };
  const std::string found = "history.refused-read";
  CHECK(check_despite({forgery(R"("api":"Produce")")}) == found);
  CHECK(check_despite({forgery(R"("api":"Produce","skip":99)")}) == found);
  CHECK(check_despite({forgery(R"("api":"Produce","topic":"other")")}) == found);
  CHECK(check_despite({forgery(R"("api":"Metadata")")}) == found);
  CHECK(check_despite({damage("orders")}) == found);
  CHECK(check_despite({damage("other")}) == found);
  CHECK(check_despite({R"({"do":"crash_bookie","bookie":1,"lose_data":true})"}) == found);
  CHECK(check_despite({R"({"do":"add_client","name":"ops","kafka_admin":{}})",
                       R"({"do":"request","client":"ops","api":"OffsetCommit","version":8,"body":"{}"})"}) ==
        found);
}

TEST_CASE("no forged response fails a campaign that asserts nothing", "[long]") {
  const std::string api = GENERATE("Produce", "InitProducerId", "EndTxn", "Metadata", "Fetch", "ListOffsets",
                                   "OffsetCommit", "OffsetFetch");
  const std::string action = GENERATE("answer", "answer_after");
  const std::string error = GENERATE("INVALID_RECORD", "DUPLICATE_SEQUENCE_NUMBER", "OFFSET_OUT_OF_RANGE",
                                     "UNKNOWN_PRODUCER_ID", "TRANSACTION_ABORTABLE");
  const auto program = [&](sim::Run& run) {
    run.cluster().create_topic("orders");
    run.cluster().execute(
        absl::StrCat(R"({"do":"add_rule","point":"kafka.request.received","every":2,"times":3,"api":")", api,
                     R"(","action":")", action, R"(","error":")", error, R"("})"));
    sim::Producer plain(run);
    sim::Producer shop(run, "shop");
    for (const std::string round : {"1", "2", "3"}) {
      plain.send("orders", "tea " + round);
      if (!shop.begin() || !shop.send("orders", "jam " + round) || !shop.commit()) shop.abort();
      sim::Consumer reader(run, "readers", {"orders"});
      reader.poll();
      reader.commit();
    }
  };
  INFO(api << " " << action << " " << error);
  CHECK(check_of(sim::Campaign{.explain = false}.run_with(program, {})).empty());
}

TEST_CASE("a campaign says that real clients need the scheduler, and that no record was written") {
  const sim::Result refused =
      sim::Campaign().run_with([](sim::Run& run) { (void)run.cluster().client_config(); }, {});
  CHECK(check_of(refused) == "no.scheduler");
  CHECK_THAT(refused.report(),
             Catch::Contains("wavetank::scheduler") && Catch::Contains("'wavetank test -- "));
  CHECK_THAT(sim::Campaign().run_with([](sim::Run&) {}, {}).report(),
             Catch::Contains("No record was written"));
  const auto writes = [](sim::Run& run) { sim::Producer(run).send("orders", "tea"); };
  CHECK(sim::Campaign{.without = {"cluster:"}}.run(writes).notes.empty());
}

}  // namespace
}  // namespace wavetank::campaign_judge_test
