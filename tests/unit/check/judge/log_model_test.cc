#include "harness/check/judge/log_model.h"

#include "harness/replay/scenario/play.h"
#include "tests/catch.h"

namespace wt::harness::scenario {
namespace {

using clients::History;

TEST_CASE("the model of the storage sees what all clients agree on and is not so") {
  const auto story = parse_scenario(R"(
    step { create_topic { name: "t" partitions: 1 } }
    step { add_client { name: "p" kafka_producer { transactional_id: "x" } } }
    step { begin_transaction { client: "p" } }
    step { send { client: "p" topic: "t" value: "aborted" } }
    step { abort_transaction { client: "p" } }
    step { begin_transaction { client: "p" } }
    step { send { client: "p" topic: "t" value: "committed" } }
    step { commit_transaction { client: "p" } }
    step { judge {} })");
  REQUIRE(story.ok());
  History history;
  SimulatedStage stage(story->options, history);
  REQUIRE(play(*story, stage, history).problem.empty());
  REQUIRE(history.reads.size() == 3);
  clients::Audit audit;
  audit.all = history.clients[history.reads.front().client].name;
  audit.committed = history.clients[history.reads.back().client].name;
  const auto kind = [&] {
    clients::Findings findings(history);
    check_storage(stage.cluster(), history, audit, {{{"t", 0}, 4}}, findings);
    return findings.anomalies().empty() ? "" : anomaly_name(findings.anomalies().front().kind);
  };
  REQUIRE(kind().empty());

  SECTION("everybody was told the same wrong offsets") {
    for (History::Write& write : history.writes) ++write.offset;
    for (History::Read& read : history.reads) ++read.offset;
    CHECK(clients::check_history(history, audit).empty());
    CHECK(kind() == "misplaced");
  }
  SECTION("another value") {
    history.reads.back().value = "other";
    CHECK(kind() == "misread");
  }
  SECTION("an aborted record") {
    history.reads.front().client = history.reads.back().client;
    CHECK(kind() == "misread");
  }
  SECTION("a record that a reader did not get") {
    history.reads.pop_back();
    CHECK(kind() == "withheld");
  }
  SECTION("objects are gone, and the leader reads from its memory") {
    objects::ObjectStore& store = stage.cluster().object_store();
    for (const objects::ObjectInfo& object : store.items("")) store.remove(object.key);
    CHECK(kind() == "damaged");
  }
}

}  // namespace
}  // namespace wt::harness::scenario
