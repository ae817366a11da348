// Streams groups in a cluster: a change of coordinator, and threads that time out.
#include <string>
#include <vector>

#include "tests/catch.h"
#include "tests/unit/kafka_groups_streams/application.h"

namespace wt::kafka {
namespace {

TEST_CASE("a new coordinator has the streams group as it was, and the group view shows its tasks") {
  StreamsApplication app(1);
  std::vector<StreamsThread> threads = {{"a", "p"}, {"b", "q"}};
  app.converge(threads);
  REQUIRE(app.cluster.partition("app-changelog", 2));
  const StreamsMembers before = app.group().members();
  const std::int32_t first = app.coordinator_of("app");
  app.crash_coordinator();
  REQUIRE(app.coordinator_of("app") != first);
  for (StreamsThread& thread : threads) {
    CHECK_FALSE(app.beat(thread).active_tasks);
    CHECK(app.group().members().at(thread.id).current == before.at(thread.id).current);
  }
  app.leave(threads[1]);
  app.beat(threads[0]);
  app.beat(threads[0]);
  app.beat(threads[0]);
  const std::string view = app.commands.query(R"({"get":"group","group":"app"})");
  CHECK_THAT(view, Catch::Contains(R"("kind":"streams")"));
  CHECK_THAT(view, Catch::Contains(R"("active_tasks":["0_0","0_1","1_0","1_1","1_2"],"standby_tasks":[])"));
  CHECK_THAT(view, Catch::Contains(R"({"topic":"app-repartition","partition":2})"));
}

TEST_CASE("a thread that is silent, or keeps a revoked task, is removed from its streams group") {
  StreamsApplication app;
  std::vector<StreamsThread> threads = {{"a", "p"}};
  app.converge(threads);
  const bool keeps_tasks = GENERATE(false, true);
  StreamsThread second{"b", "q"};
  app.beat(second);
  // The session lasts for 45 s and a revocation for 20 s.
  const int rounds = keeps_tasks ? 2 : 5;
  for (int round = 0; round < rounds; ++round) {
    CHECK(app.group().members().contains("a"));
    if (keeps_tasks) app.send_heartbeat(app.request_of(threads[0]));
    app.beat(second);
    CHECK(second.owned.active.empty());
    app.run(11 * kSecond_ns);
  }
  CHECK(app.beat(threads[0]).error_code == ErrorCode::kUnknownMemberId);
  app.beat(second);
  CHECK(second.owned.active.size() == 5);
}

}  // namespace
}  // namespace wt::kafka
