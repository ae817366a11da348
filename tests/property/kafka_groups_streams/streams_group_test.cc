// Streams groups: the assignor by itself, and members in a cluster whose coordinators crash.
#include <rapidcheck.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/kafka/groups/streams/assignor.h"
#include "tests/catch.h"
#include "tests/unit/kafka_groups_streams/application.h"

namespace wt::kafka {
namespace {

using Application = StreamsApplication;
using Thread = StreamsThread;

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

}  // namespace
}  // namespace wt::kafka
