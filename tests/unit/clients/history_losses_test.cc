#include <catch2/catch.hpp>
#include <optional>

#include "sim/clients/history_check.h"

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

}  // namespace
}  // namespace wt::clients
