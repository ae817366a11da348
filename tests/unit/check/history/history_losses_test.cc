#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/check/history/history_losses.h"
#include "harness/check/history/share_check.h"
#include "tests/catch.h"

namespace wt::clients {
namespace {

// A producer was told that "old" is at offset 0, where the final log has "new".
struct ReplacedRecord {
  History history;
  Audit audit;
  const History::Place place{"orders", 0};

  ReplacedRecord() {
    history.clients = {{"producer"}, {"audit"}, {"reader"}};
    audit.all = "audit";
    history.writes.push_back({0, place, std::nullopt, "old", Fate::done, 0, 0, 1, 2});
    history.writes.push_back({0, place, std::nullopt, "new", Fate::done, 0, 0, 4, 5});
    history.reads.push_back({1, 0, place, 0, "new", 6});
  }
  bool passes() const { return check_history(history, audit).empty(); }
};

TEST_CASE("a loss above the high watermark excuses a write with acks=1 and nothing else") {
  ReplacedRecord run;
  run.audit.losses[run.place] = {{0, 0, 1}};
  CHECK_FALSE(run.passes());
  run.history.clients[0].leader_acks = true;
  CHECK(run.passes());
  run.history.reads.push_back({2, 0, run.place, 0, "old", 3});
  CHECK_FALSE(run.passes());
}

TEST_CASE("a loss of committed records excuses writes and reads in its own range only") {
  ReplacedRecord run;
  run.history.reads.push_back({2, 0, run.place, 0, "old", 3});
  run.history.reads.push_back({2, 0, run.place, 0, "new", 7});
  CHECK_FALSE(run.passes());
  run.audit.losses[run.place] = {{1, 2, 2}};
  CHECK_FALSE(run.passes());
  run.audit.losses[{"orders", 1}] = {{0, 1, 1}};
  CHECK_FALSE(run.passes());
  run.audit.losses[run.place] = {{0, 1, 1}};
  CHECK(run.passes());
}

// Both coordinator topics have two partitions. The name "a" belongs to partition 1.
struct CoordinatedRun {
  History history;
  Audit audit;
  const History::Place orders{"orders", 0};
  const History::Place bills{"bills", 0};

  CoordinatedRun() {
    history.clients = {{"all"}, {"committed", false, true}, {"client"}};
    audit.all = "all";
    audit.committed = "committed";
    audit.coordinator_partitions = {{"__consumer_offsets", 2}, {"__transaction_state", 2}};
  }
  void lose(const History::Place& place) { audit.losses = {{place, {{100, 101, 101}}}}; }
  std::string anomaly() const {
    const std::vector<Anomaly> found = check_history(history, audit);
    return found.empty() ? "" : anomaly_name(found.front().kind);
  }
};

TEST_CASE("a group's offsets may go back only after a loss in its coordinator's log or in that partition") {
  CoordinatedRun run;
  run.history.clients[2].group = "a";
  run.history.commits = {{2, run.orders, 5, Fate::done, false, 1, 2},
                         {2, run.orders, 3, Fate::done, false, 3, 4}};
  for (const History::Place& other : {run.bills, {"__consumer_offsets", 0}, {"__transaction_state", 1}}) {
    run.lose(other);
    CHECK(run.anomaly() == "rewound");
    CHECK(effects_of_losses(run.history, run.audit).stalled_clients.empty());
  }
  run.lose(run.orders);
  CHECK(run.anomaly().empty());
  run.lose({"__consumer_offsets", 1});
  CHECK(run.anomaly().empty());
  const LossEffects effects = effects_of_losses(run.history, run.audit);
  CHECK(effects.stalled_clients == std::set<std::string>{"client"});
  REQUIRE(describe_effects(effects).size() == 1);
  CHECK_THAT(describe_effects(effects).front().second, Catch::Contains("not judged for 'a'"));
}

TEST_CASE("a share group may abandon a record only after a loss in its state or in that partition") {
  CoordinatedRun run;
  run.history.clients[2].share = History::ShareMember{"a", true};
  run.history.reads.push_back({1, 0, run.orders, 0, "job", 9});
  run.audit.share_groups["a"] = {5, {{run.orders, 1}}};
  for (const History::Place& other : {run.bills, {"__consumer_offsets", 0}, {"__transaction_state", 1}}) {
    run.lose(other);
    Findings findings(run.history);
    check_share_groups(run.history, run.audit, findings);
    CHECK(findings.anomalies().size() == 1);
  }
  for (const History::Place& own : {run.orders, {"__consumer_offsets", 1}, {"__share_group_state", 0}}) {
    run.lose(own);
    Findings findings(run.history);
    check_share_groups(run.history, run.audit, findings);
    CHECK(findings.anomalies().empty());
    CHECK(describe_effects(effects_of_losses(run.history, run.audit)).size() == 1);
  }
}

TEST_CASE("a transaction may hang only after a loss in its coordinator's log or in that partition") {
  CoordinatedRun run;
  run.history.clients[2].transactional_id = "a";
  run.history.transactions = {{Fate::done, 3}};
  run.history.writes.push_back({2, run.orders, std::nullopt, "hangs", Fate::done, 0, 1, 1, 2});
  run.history.reads.push_back({0, 0, run.orders, 0, "hangs", 9});
  for (const History::Place& other : {run.bills, {"__transaction_state", 0}, {"__consumer_offsets", 1}}) {
    run.lose(other);
    CHECK(run.anomaly() == "lost");
  }
  for (const History::Place& own : {run.orders, {"__transaction_state", 1}}) {
    run.lose(own);
    CHECK(run.anomaly().empty());
    CHECK_THAT(describe_effects(effects_of_losses(run.history, run.audit)).back().second,
               Catch::StartsWith("Transactional records") && Catch::Contains("'orders-0'"));
  }
  // A record behind the hanging transaction must still be in the log.
  run.history.writes.push_back({2, run.orders, std::nullopt, "plain", Fate::done, 1, 0, 4, 5});
  CHECK(run.anomaly() == "lost");
  run.history.reads.push_back({0, 0, run.orders, 1, "plain", 10});
  CHECK(run.anomaly().empty());
}

}  // namespace
}  // namespace wt::clients
