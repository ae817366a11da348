// A record that a deposed coordinator has let into the earlier transaction is recognised in exactly that
// case.
#include "sim/clients/history_deposed.h"

#include "tests/catch.h"
#include "tests/unit/clients/history_builder.h"

namespace wt::clients::history_deposed_test {
namespace {

// Broker 1 ends the first transaction, and broker 2 confirms the partition for the second.
struct DeposedHistory : test::HistoryBuilder {
  DeposedHistory() {
    for (const char* const value : {"committed", "aborted"}) {
      const std::uint32_t number = begin_transaction();
      write("k", value, number - 1).transaction = number;
      history.epochs[number] = {kIdempotent, 7, 0, false, 0, 0, 0, {{place, 2}}, 1};
    }
  }
};

TEST_CASE("each record before the marker has joined the earlier transaction") {
  DeposedHistory run;
  run.write("k", "next", 2).transaction = 2;
  run.write("k", "after the marker", 4).transaction = 2;
  const std::vector<EarlyWrite> found = find_early_writes(run.history);
  REQUIRE(found.size() == 2);
  CHECK(found[0].write == 1);
  CHECK(found[1].write == 2);
  CHECK(found[1].transaction == 1);
}

TEST_CASE("no deposed coordinator explains any other record in the wrong transaction") {
  DeposedHistory run;
  SECTION("the coordinator that ended the first has confirmed the partition") {
    run.history.epochs[2].added_by[run.place] = 1;
  }
  SECTION("the producer has version 2, and so has added no partition") {
    run.history.epochs[2].added_by.clear();
  }
  SECTION("nobody has confirmed the end of the first") {
    run.history.epochs[1].ended_by = -1;
  }
  SECTION("the epoch has risen") {
    run.history.epochs[2].epoch = 1;
  }
  SECTION("a marker lies between the records") {
    run.history.writes[1].offset = 2;
  }
  CHECK(find_early_writes(run.history).empty());
}

}  // namespace
}  // namespace wt::clients::history_deposed_test
