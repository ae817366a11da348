// What the diagnosis says about a leader that fails in the middle of an append.
#include "absl/strings/str_cat.h"
#include "tests/unit/core/diagnosis/rig.h"

namespace wt::harness::diagnosis_test {

TEST_CASE("a duplicate is named exactly if a fault in the append has caused one") {
  const auto [point, action, copies] = GENERATE(table<std::string, std::string, int>({
      {"append.wal.durable", "crash_leader", 1},
      {"append.head.before", "crash_leader", 1},
      {"append.head.before", "refuse", 1},
      {"append.head.committed", "crash_leader", 2},
      {"append.index.written", "crash_leader", 2},
      {"broker.derived.before", "crash_leader", 2},
  }));
  const std::string producer =
      GENERATE(R"("kafka_producer":{"idempotent":false})", R"("pulsar_producer":{"topic":"orders"})");
  INFO(point << " " << action << " " << producer);
  Rig rig;
  rig.run("add_client", R"("name":"old",)" + producer);
  rig.run("add_rule",
          absl::StrCat(R"("topic":"orders","once":true,"point":")", point, R"(","action":")", action, "\""));
  rig.send();
  rig.pass(5);
  REQUIRE(rig.simulated.cluster().partition("orders", 0)->leo == copies);
  CHECK(Catch::Contains("old has stored a duplicate in orders-0").match(rig.live()) == (copies == 2));
}

}  // namespace wt::harness::diagnosis_test
