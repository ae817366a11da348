// Kafka's returning zombie is recognised in exactly its own case.
#include "harness/check/history/history_zombies.h"

#include "tests/catch.h"
#include "tests/unit/check/history/history_builder.h"

namespace wt::clients::history_zombies_test {
namespace {

// The successor aborts in epoch 1, the zombie's abort in epoch 0 returns epoch 1, and its commit there is
// lost.
struct ZombieHistory : test::HistoryBuilder {
  ZombieHistory() {
    audit.compacted.clear();
    const std::uint32_t aborted = begin_transaction();
    write("k", "aborted", -1).transaction = aborted;
    history.last = 10;
    history.epochs[aborted] = {kIdempotent, 7, 1, false, 3, 4, 1};
    history.epochs[begin_transaction()] = {kPlain, 7, 0, true, 5, 6, 1};
    lose_a_commit("lost", 1);
  }
  std::string kinds_after_excuse() {
    excuse_zombie(find_returned_zombies(history).at(0), history);
    return kinds();
  }
  void lose_a_commit(const char* value, std::int16_t epoch) {
    const std::uint32_t number = begin_transaction();
    write("k", value, epoch, kPlain).transaction = number;
    end_transaction(number, Fate::done);
    history.epochs[number] = {kPlain, 7, epoch, true, 0, history.last, static_cast<std::int16_t>(epoch + 1)};
  }
};

TEST_CASE("a returned zombie excuses only the transactions of the epoch that it shares") {
  ZombieHistory run;
  const bool loses_another = GENERATE(false, true);
  if (loses_another) run.lose_a_commit("later", 2);
  REQUIRE(run.kinds() == "lost");
  const std::vector<ReturnedZombie> zombies = find_returned_zombies(run.history);
  REQUIRE(zombies.size() == 1);
  CHECK(zombies.front().transactions == std::set<std::uint32_t>{3});
  excuse_zombie(zombies.front(), run.history);
  CHECK(run.kinds() == (loses_another ? "lost" : ""));
}

TEST_CASE("a returned zombie excuses no record that the other producer has left alone") {
  ZombieHistory run;
  History::Write& other = run.write("k", "other", 0, ZombieHistory::kPlain);
  other.place = {"elsewhere", 0};
  other.transaction = 3;
  run.end_transaction(3, Fate::done);
  const auto abort_successor = [&run] {
    run.history.epochs[run.begin_transaction()] = {ZombieHistory::kIdempotent, 7, 1, false,
                                                   ++run.history.last};
  };
  const bool aborts_before = GENERATE(false, true);
  if (aborts_before) abort_successor();
  run.history.epochs[3].ended = ++run.history.last;
  if (GENERATE(false, true)) abort_successor();
  CHECK(run.kinds_after_excuse() == (aborts_before ? "" : "lost"));
}

TEST_CASE("a returned zombie excuses no read before either producer has asked for an end") {
  ZombieHistory run;
  const std::uint32_t open = run.begin_transaction();
  run.history.epochs[open] = {ZombieHistory::kIdempotent, 7, 1, false};
  run.write("k", "open", 5).transaction = open;
  const bool is_early = GENERATE(false, true);
  if (is_early) run.read(ZombieHistory::kMember, 5, "open");
  run.end_transaction(3, Fate::done);
  run.history.epochs[3].ended = ++run.history.last;
  if (!is_early) run.read(ZombieHistory::kMember, 5, "open");
  run.read(ZombieHistory::kAudit, 5, "open");
  CHECK(run.kinds_after_excuse() == (is_early ? "early-read" : ""));
}

TEST_CASE("any other producer that gets past its fence is no returned zombie") {
  ZombieHistory run;
  History::ProducerEpoch& successor = run.history.epochs[1];
  History::ProducerEpoch& zombie = run.history.epochs[2];
  SECTION("the successor has version 2") {
    successor.is_version_2 = true;
  }
  SECTION("the successor has not aborted") {
    successor.abort_asked = 0;
  }
  SECTION("the successor aborts later") {
    successor.abort_asked = 7;
  }
  SECTION("the successor has another producer id") {
    successor.producer_id = 8;
  }
  SECTION("the zombie has version 1") {
    zombie.is_version_2 = false;
  }
  SECTION("the zombie has not aborted") {
    zombie.abort_asked = 0;
  }
  SECTION("the zombie is two epochs behind") {
    successor.epoch = zombie.next_epoch = run.history.epochs[3].epoch = 2;
  }
  CHECK(find_returned_zombies(run.history).empty());
}

}  // namespace
}  // namespace wt::clients::history_zombies_test
