// Shared storage: a new leader rebuilds open transactions, and so the last stable offset.
#include <algorithm>

#include "support.h"

// sample: stale_leader
TEST_CASE("The storage fences a stale leader", "[embed]") {
  wavetank::Cluster cluster;
  cluster.create_topic("ledger");
  const int stale = cluster.partition("ledger").leader;
  cluster.on("append.wal.durable").topic("ledger").once().move_leader();
  cluster.on("append.head.before")
      .topic("ledger")
      .once()
      .delay(std::chrono::milliseconds(100));

  REQUIRE(wavetank::sim::Producer(cluster).send("ledger", "debit"));

  CHECK(cluster.partition("ledger").leader != stale);
  CHECK(cluster.records("ledger").size() == 1);
  const auto fences = cluster.incidents(wavetank::IncidentKind::storage_fence);
  REQUIRE(fences.size() == 1);
  CHECK(fences[0].broker == stale);
}
// end of sample

// sample: shared_storage
TEST_CASE("An open transaction holds the LSO across a failover", "[embed]") {
  wavetank::Cluster cluster;
  cluster.create_topic("ledger");
  wavetank::sim::Producer bank(cluster, {.transactional_id = "bank"});
  REQUIRE(bank.begin());
  REQUIRE(bank.send("ledger", "debit"));

  const int crashed = cluster.crash_leader("ledger");
  REQUIRE(bank.send("ledger", "credit"));

  const wavetank::Partition ledger = cluster.partition("ledger");
  CHECK(ledger.leader != crashed);
  CHECK(ledger.hw == 2);
  CHECK(ledger.lso == 0);
  REQUIRE(bank.commit());
  CHECK(cluster.wait_until([](auto& view) { return view.partition("ledger").lso == 3; }));
}
// end of sample

// sample: replay_scenario
TEST_CASE("A scenario fences a zombie after a failover", "[replay]") {
  const auto result = wavetank::run_scenario("scenarios/failover.textproto");
  INFO(result.report);
  CHECK(result.ok());
}
// end of sample

// sample: replay_recording
TEST_CASE("A recorded failover replays event by event", "[replay]") {
  wavetank::Cluster cluster;
  cluster.create_topic("ledger");
  cluster.on("kafka.produce.appended").once().crash_leader();
  REQUIRE(wavetank::sim::Producer(cluster).send("ledger", "debit"));
  cluster.stop_recording();

  const wavetank::Replay replay = wavetank::replay_bytes(cluster.recording());
  INFO(replay.text);
  CHECK(replay.ok());
}
// end of sample

// Each transfer writes two records, and then commits or aborts as `commits` says.
static Program transfers(const std::vector<bool>& commits, unsigned crash_at) {
  return [=](sim::Run& run) {
    enum class Outcome { committed, aborted, unknown };
    run.cluster().create_topic("ledger");
    run.cluster().on("kafka.produce.appended").topic("ledger").nth(crash_at).crash_leader();
    std::vector<Outcome> outcomes;
    for (const bool commit : commits) {
      const std::string id = std::to_string(outcomes.size());
      sim::Producer bank(run, "bank");
      const bool debited = bank.begin() && bank.send("ledger", id);
      // This pause outlasts the transaction's timeout.
      if (run.fault("bank stalls")) run.cluster().advance(std::chrono::seconds(75));
      if (debited && bank.send("ledger", id) && commit) {
        outcomes.push_back(bank.commit() ? Outcome::committed : Outcome::unknown);
      } else {
        bank.abort();
        outcomes.push_back(Outcome::aborted);
      }
    }
    run.heal();

    const std::vector<sim::Record> ledger = run.records("ledger");
    for (std::size_t id = 0; id < outcomes.size(); ++id) {
      const auto count =
          std::ranges::count(ledger, std::to_string(id), &sim::Record::value);
      run.expect(count == 0 || count == 2, "transfer.torn");
      run.expect(outcomes[id] != Outcome::committed || count == 2, "transfer.lost");
      run.expect(outcomes[id] != Outcome::aborted || count == 0, "abort.visible");
    }
  };
}

TEST_CASE("Any transactions stay atomic across a failover", "[campaign]") {
  const sim::Campaign campaign = small_campaign();
  const auto faults = sim::fault_lists(campaign.faults(transfers({true, false}, 1)));
  CHECK(rc::check([&] {
    const auto commits = *few(rc::gen::arbitrary<bool>(), 3);
    const unsigned crash_at = *rc::gen::element(1U, 2U, 3U, 4U);
    const sim::Result result = campaign.run_with(transfers(commits, crash_at), *faults);
    if (!result.ok()) RC_FAIL(result.report());
  }));
}
