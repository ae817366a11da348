// Streams groups: the assignor by itself, and members in a cluster whose coordinators crash.
#include <rapidcheck.h>

#include <algorithm>
#include <catch2/catch.hpp>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/kafka/groups/streams/assignor.h"
#include "sim/kafka/groups/streams/group.h"
#include "tests/unit/kafka_groups/group_sim.h"

namespace wt::kafka {
namespace {

using Request = StreamsGroupHeartbeatRequest;
using Response = StreamsGroupHeartbeatResponse;

// It behaves as a thread of Kafka Streams does: it owns what it was told last, and reports that.
struct Thread {
  std::string id;
  std::string process;
  std::int32_t epoch = 0;
  StreamsTasks owned = {};
};

// The application repartitions "orders", which has two partitions, and keeps a store behind the repartition
// topic.
class Application : public test::GroupSim {
 public:
  explicit Application(std::int32_t standby_replicas = 0) : GroupSim(options_with(standby_replicas)) {}

  Request request_of(const Thread& thread) const {
    Request request;
    request.group_id = "app";
    request.member_id = thread.id;
    request.member_epoch = thread.epoch;
    request.active_tasks = list_tasks<Request::TaskIds>(thread.owned.active);
    request.standby_tasks = list_tasks<Request::TaskIds>(thread.owned.standby);
    request.warmup_tasks.emplace();
    if (thread.epoch != 0) return request;
    request.process_id = thread.process;
    request.rebalance_timeout_ms = 20'000;
    std::vector<StreamsSubtopology>& parts = request.topology.emplace().subtopologies;
    parts.push_back({"0", {"orders"}, {}, {}, {"app-repartition"}, {}, {}});
    parts.push_back({"1", {}, {}, {{"app-changelog", 0, 0, {}}}, {}, {{"app-repartition", 3, 0, {}}}, {}});
    return request;
  }
  Response send_heartbeat(const Request& request) {
    return call<Response>(connection_to(coordinator_of("app")), 88, 1, request).value();
  }
  Response beat(Thread& thread) {
    Response response = send_heartbeat(request_of(thread));
    if (response.error_code == ErrorCode::kNone) {
      thread.epoch = response.member_epoch;
      if (response.active_tasks)
        thread.owned = {read_tasks(*response.active_tasks), read_tasks(*response.standby_tasks)};
    } else if (response.error_code == ErrorCode::kUnknownMemberId ||
               response.error_code == ErrorCode::kFencedMemberEpoch) {
      thread = {thread.id, thread.process};
    }
    return response;
  }
  void leave(Thread& thread) {
    thread = {thread.id, thread.process, -1};
    send_heartbeat(request_of(thread));
    thread.epoch = 0;
  }
  void converge(std::vector<Thread>& threads) {
    for (int round = 0; round < 6; ++round) {
      for (Thread& thread : threads) beat(thread);
      settle();
    }
  }
  void crash_coordinator() {
    const std::string broker = std::to_string(coordinator_of("app"));
    do_command(R"({"do":"crash_broker","broker":)" + broker + "}");
    settle();
    do_command(R"({"do":"restart_broker","broker":)" + broker + "}");
    settle();
  }
  const StreamsGroup& group() { return *shard_of("app")->find_as<StreamsGroup>("app"); }

 private:
  static cluster::ClusterOptions options_with(std::int32_t standby_replicas) {
    cluster::ClusterOptions options = test::group_cluster(2, 1);
    options.group_configs["group.streams.initial.rebalance.delay.ms"] = 0;
    options.group_configs["group.streams.assignment.interval.ms"] = 0;
    options.group_configs["group.streams.num.standby.replicas"] = standby_replicas;
    return options;
  }
};

// No task is active twice, and no process has a task twice.
void check_exclusive(const std::vector<Thread>& threads) {
  StreamsTaskSet active;
  std::map<std::string, StreamsTaskSet> by_process;
  for (const Thread& thread : threads) {
    for (const StreamsTask& task : thread.owned.active) {
      RC_ASSERT(active.insert(task).second);
      RC_ASSERT(by_process[thread.process].insert(task).second);
    }
    for (const StreamsTask& task : thread.owned.standby)
      RC_ASSERT(by_process[thread.process].insert(task).second);
  }
}

void check_complete(const std::vector<Thread>& threads, std::size_t tasks, std::size_t standbys) {
  check_exclusive(threads);
  std::size_t active = 0;
  std::size_t standby = 0;
  for (const Thread& thread : threads) {
    RC_ASSERT(thread.owned.active.size() >= tasks / threads.size());
    RC_ASSERT(thread.owned.active.size() <= (tasks + threads.size() - 1) / threads.size());
    active += thread.owned.active.size();
    standby += thread.owned.standby.size();
  }
  RC_ASSERT(active == tasks);
  RC_ASSERT(standby == standbys);
}

TEST_CASE("the sticky assignor is complete and balanced, and moves no task without need") {
  CHECK(rc::check([](const std::vector<std::uint8_t>& changes) {
    const auto stateless = *rc::gen::inRange<std::int32_t>(1, 8);
    const auto stateful = *rc::gen::inRange<std::int32_t>(1, 8);
    const auto replicas = *rc::gen::inRange<std::size_t>(0, 3);
    const std::map<std::string, SubtopologyTasks> tasks = {{"0", {stateless, false}},
                                                           {"1", {stateful, true}}};
    const std::size_t total = static_cast<std::size_t>(stateless) + static_cast<std::size_t>(stateful);
    std::map<std::string, StreamsCandidate> members;
    for (const std::uint8_t change : changes) {
      const std::string id = std::to_string(change % 6);
      const bool joins = members.erase(id) == 0;
      if (joins) members[id].process_id = std::to_string(change % 3);
      if (members.empty()) continue;
      const auto assignment = assign_tasks(members, tasks, static_cast<std::int32_t>(replicas));
      std::vector<Thread> threads;
      std::set<std::string> processes;
      std::size_t moved = 0;
      for (auto& [member_id, member] : members) {
        const StreamsTasks& now = assignment.at(member_id);
        for (const StreamsTask& task : member.previous.active) moved += now.active.contains(task) ? 0U : 1U;
        member.previous = now;
        threads.push_back({member_id, member.process_id, 0, now});
        processes.insert(member.process_id);
      }
      check_complete(threads, total,
                     std::min(replicas, processes.size() - 1) * static_cast<std::size_t>(stateful));
      // Only a new member takes tasks from the others.
      RC_ASSERT(moved <= (joins ? assignment.at(id).active.size() : 0U));
    }
  }));
}

TEST_CASE(
    "threads never share a task, through lost responses and coordinator crashes, and end with all tasks") {
  CHECK(rc::check([] {
    const auto script = *rc::gen::scale(
        0.5, rc::gen::container<std::vector<int>>(rc::gen::resize(100, rc::gen::inRange(0, 96))));
    Application app(1);
    std::vector<Thread> threads = {{"a", "p"}, {"b", "p"}, {"c", "q"}, {"d", "r"}};
    for (const int step : script) {
      const auto number = static_cast<std::size_t>(step);
      Thread& thread = threads[number % threads.size()];
      const std::size_t action = number / threads.size() % 24;
      if (action == 0) {
        app.crash_coordinator();
      } else if (action <= 2) {
        app.leave(thread);
      } else if (action == 3) {
        // A thread that gets no response gives up its tasks and joins again.
        app.send_heartbeat(app.request_of(thread));
        thread = {thread.id, thread.process};
      } else {
        app.beat(thread);
      }
      check_exclusive(threads);
    }
    app.converge(threads);
    check_complete(threads, 5, 3);
    RC_ASSERT(std::string(app.group().state_name()) == "Stable");
    RC_ASSERT(app.finding().empty());
  }));
}

TEST_CASE("a new coordinator has the streams group as it was, and the group view shows its tasks") {
  Application app(1);
  std::vector<Thread> threads = {{"a", "p"}, {"b", "q"}};
  app.converge(threads);
  REQUIRE(app.cluster.partition("app-changelog", 2));
  const StreamsMembers before = app.group().members();
  const std::int32_t first = app.coordinator_of("app");
  app.crash_coordinator();
  REQUIRE(app.coordinator_of("app") != first);
  for (Thread& thread : threads) {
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
  Application app;
  std::vector<Thread> threads = {{"a", "p"}};
  app.converge(threads);
  const bool keeps_tasks = GENERATE(false, true);
  Thread second{"b", "q"};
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
