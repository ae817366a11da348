// A deposed coordinator's confirmation excuses the records that relied on it, and no others.
#include "harness/check/history/history_deposed.h"

#include "tests/catch.h"
#include "tests/unit/check/history/history_builder.h"

namespace wt::clients::history_deposed_test {
namespace {

// The confirmation comes while "first" is being sent. The readers of committed records get all four, although
// the second transaction is aborted.
struct DeposedHistory : test::HistoryBuilder {
  StaleConfirmation stale{"shop", 2, 7, 0, {place}};

  DeposedHistory() {
    audit.compacted.clear();
    transact({"before"}, Fate::done);
    transact({"first", "second"}, Fate::refused);
    transact({"after"}, Fate::done);
    stale.at = history.writes[1].begun;
    for (const History::Write& one : history.writes) read(kAudit, one.offset, one.value);
  }
  void transact(const std::vector<std::string>& values, Fate fate) {
    const std::uint32_t number = begin_transaction();
    for (const std::string& value : values)
      write("k", value, std::ssize(history.writes)).transaction = number;
    end_transaction(number, fate);
    history.epochs[number] = {kIdempotent, 7, 0, false, 0, ++history.last, 0};
  }
  // Returns the values of the writes whose outcome has become unknown.
  std::string excuse() {
    const History original = history;
    const bool any = excuse_stale_confirmation(stale, original, history);
    std::string values;
    for (const History::Write& one : history.writes) {
      if (history.transactions[one.transaction - 1].fate == Fate::unknown) values += one.value + " ";
    }
    CHECK(any == !values.empty());
    return values;
  }
};

TEST_CASE("a stale confirmation excuses the rest of its transaction in its partition") {
  DeposedHistory run;
  REQUIRE(run.kinds() == "aborted-read");
  SECTION("it has added or verified the partition") {}
  SECTION("it has confirmed the end") {
    run.stale.places.clear();
    run.stale.at = run.history.writes[2].ended;
  }
  SECTION("it has verified a batch that arrived after the end") {
    run.history.writes[1].fate = Fate::unknown;
    run.stale.at = run.history.last;
  }
  CHECK(run.excuse() == "first second ");
  CHECK(run.kinds().empty());
}

TEST_CASE("a stale confirmation excuses no record that did not rely on it") {
  DeposedHistory run;
  SECTION("it was for another partition") {
    run.stale.places = {{"t", 1}};
  }
  SECTION("it was for another producer") {
    run.stale.producer_id = 8;
  }
  SECTION("it was for another epoch") {
    run.stale.epoch = 1;
  }
  SECTION("no record was being sent") {
    run.stale.at = run.history.writes[2].ended;
  }
  SECTION("it has confirmed an end that the producer already knew") {
    run.stale.places.clear();
    run.stale.at = run.history.epochs[2].ended;
  }
  CHECK(run.excuse().empty());
  CHECK(run.kinds() == "aborted-read");
}

}  // namespace
}  // namespace wt::clients::history_deposed_test
