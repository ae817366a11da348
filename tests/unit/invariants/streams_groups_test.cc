// The invariants of streams groups fire on a broken assignment or step.
#include <set>
#include <string>

#include "sim/kafka/groups/streams/invariants.h"
#include "tests/catch.h"
#include "tests/unit/invariants/violation.h"

namespace wt::kafka {
namespace {

StreamsTasks tasks_numbered(const std::set<std::int32_t>& active,
                            const std::set<std::int32_t>& standby = {}) {
  StreamsTasks tasks;
  for (const std::int32_t number : active) tasks.active.insert({"0", number});
  for (const std::int32_t number : standby) tasks.standby.insert({"0", number});
  return tasks;
}

// There are two tasks. The members "a" and "b" are threads of one process, and "c" is one of another.
std::string violated_by_targets(const StreamsTasks& a, const StreamsTasks& b, const StreamsTasks& c) {
  const std::map<std::string, StreamsCandidate> members = {
      {"a", {"p", {}}}, {"b", {"p", {}}}, {"c", {"q", {}}}};
  const std::map<std::string, SubtopologyTasks> subtopologies = {{"0", {2, true}}};
  return test::violation_of([&] {
    check_task_assignment("g", members, subtopologies, {{"a", a}, {"b", b}, {"c", c}});
  });
}

CurrentTasks tasks_at(std::int32_t epoch, const std::set<std::int32_t>& assigned,
                      const std::set<std::int32_t>& revoking = {}) {
  CurrentTasks current;
  current.epoch = epoch;
  current.assigned = tasks_numbered(assigned);
  current.revoking = tasks_numbered(revoking);
  if (!revoking.empty()) current.state = StreamsMemberState::unrevoked_tasks;
  return current;
}

// At epoch 4 the member runs tasks 0 and 1. Its target of epoch 6 is 1, 2 and 3, and another member is still
// revoking 3.
std::string violated_by_task_step(const CurrentTasks& next, const std::set<std::int32_t>& claimed) {
  StreamsMembers members;
  members["a"].current = tasks_at(4, {0, 1});
  members["b"].current = tasks_at(4, {}, {3});
  const StreamsTasks target = tasks_numbered({1, 2, 3});
  const std::optional<StreamsTasks> owned = tasks_numbered(claimed);
  return test::violation_of([&] {
    check_task_reconciliation("a", members["a"].current, next, {6, target, owned, members});
  });
}

TEST_CASE("a task that is active twice, twice in a process or nowhere is a finding") {
  CHECK(violated_by_targets(tasks_numbered({0}), tasks_numbered({}, {1}), tasks_numbered({1}, {0})).empty());
  CHECK(violated_by_targets(tasks_numbered({0, 1}), {}, tasks_numbered({1})) == "group.streams.target");
  CHECK(violated_by_targets(tasks_numbered({0}), tasks_numbered({1}, {0}), {}) == "group.streams.target");
  CHECK(violated_by_targets(tasks_numbered({0}), {}, tasks_numbered({}, {1})) == "group.streams.unassigned");
}

TEST_CASE("a thread that gets a task too early or outside its target is a finding") {
  CHECK(violated_by_task_step(tasks_at(6, {1, 2}), {1}).empty());
  CHECK(violated_by_task_step(tasks_at(6, {1, 2, 3}), {1}) == "group.streams.single_owner");
  CHECK(violated_by_task_step(tasks_at(6, {1, 9}), {1}) == "group.streams.single_owner");
  CHECK(violated_by_task_step(tasks_at(4, {1, 2}, {0}), {0, 1}) == "group.streams.single_owner");
}

TEST_CASE("a task that is freed while its thread still claims it is a finding") {
  CHECK(violated_by_task_step(tasks_at(4, {1}, {0}), {0, 1}).empty());
  CHECK(violated_by_task_step(tasks_at(6, {1}), {0, 1}) == "group.streams.revocation");
}

TEST_CASE("a thread's epoch lies between its last one and the target's only while it revokes") {
  CHECK(violated_by_task_step(tasks_at(5, {1}, {0}), {0, 1}).empty());
  CHECK(violated_by_task_step(tasks_at(5, {1}), {1}) == "group.streams.member_epoch");
  CHECK(violated_by_task_step(tasks_at(7, {1}, {0}), {0, 1}) == "group.streams.member_epoch");
}

}  // namespace
}  // namespace wt::kafka
