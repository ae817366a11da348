// The invariants of consumer groups fire on a broken step, but not on a conflict that clients have brought.
#include "tests/catch.h"

#include <limits>
#include <string>

#include "sim/kafka/groups/consumer/invariants.h"
#include "tests/unit/invariants/violation.h"

namespace wt::kafka {
namespace {

Uuid orders_id() {
  return Uuid::from_halves(7, 1);
}

TopicPartitions orders(const std::set<std::int32_t>& numbers) {
  return numbers.empty() ? TopicPartitions() : TopicPartitions{{orders_id(), numbers}};
}

ConsumerMember member_at(std::int32_t epoch, const std::set<std::int32_t>& assigned,
                         const std::set<std::int32_t>& revoking = {}) {
  ConsumerMember member;
  member.member_id = "a";
  member.epoch = epoch;
  member.assigned = with_epoch(orders(assigned), epoch);
  member.pending_revocation = with_epoch(orders(revoking), epoch);
  return member;
}

// At epoch 4 the member holds partitions 0 and 1. Its target of epoch 5 is 1, 2 and 3; another member
// holds 3.
std::string violated_by_step(const ConsumerMember& next, const std::set<std::int32_t>& claimed) {
  const TopicPartitions target = orders({1, 2, 3});
  const std::set<Uuid> topics = {orders_id()};
  OwnedTopics owned;
  auto& topic = owned.emplace().emplace_back();
  topic.topic_id = orders_id();
  topic.partitions.assign(claimed.begin(), claimed.end());
  const std::function<bool(const Uuid&, std::int32_t)> is_held = [](const Uuid&, std::int32_t number) {
    return number == 0 || number == 1 || number == 3;
  };
  const ReconcileInput input{5, target, false, topics, owned, is_held};
  return test::violation_of([&] { check_reconciliation("g", member_at(4, {0, 1}), next, input); });
}

TEST_CASE("a member that gets a partition of another member is a finding") {
  CHECK(violated_by_step(member_at(5, {1, 2}), {1}).empty());
  CHECK(violated_by_step(member_at(5, {1, 2, 3}), {1}) == "group.consumer.single_owner");
  CHECK(violated_by_step(member_at(5, {1, 9}), {1}) == "group.consumer.single_owner");
}

TEST_CASE("a partition that is freed while its member still claims it is a finding") {
  CHECK(violated_by_step(member_at(4, {1}, {0}), {0, 1}).empty());
  CHECK(violated_by_step(member_at(5, {1, 2}), {0, 1}) == "group.consumer.revocation");
}

TEST_CASE("a member moves only to the target epoch, and only after revoking") {
  CHECK(violated_by_step(member_at(5, {1}, {0}), {0, 1}) == "group.consumer.member_epoch");
  CHECK(violated_by_step(member_at(3, {1}), {1}) == "group.consumer.member_epoch");
}

TEST_CASE("a group epoch grows by one, and wraps around as a broker's does") {
  using Limits = std::numeric_limits<std::int32_t>;
  CHECK(test::violation_of([] { check_group_epoch("g", 4, 4); }) == "group.consumer.epoch");
  CHECK(test::violation_of([] { check_group_epoch("g", Limits::max(), Limits::min()); }).empty());
}

TEST_CASE("overlapping targets are a finding, unless the assignor inherited them") {
  AssignorInput input;
  input.partition_counts[orders_id()] = 2;
  input.members.push_back({"a", std::nullopt, {orders_id()}, orders({0})});
  input.members.push_back({"b", std::nullopt, {orders_id()}, orders({1})});
  const TargetAssignment overlapping = {{"a", orders({0})}, {"b", orders({0})}};
  const auto check_overlapping = [&] { check_target_assignment("g", input, overlapping); };
  CHECK(test::violation_of(check_overlapping) == "group.consumer.target");

  // The leader of a classic group can do this before an upgrade, and the sticky assignor keeps it.
  input.members[1].target = orders({0});
  REQUIRE(assign_uniform(input) == overlapping);
  CHECK(test::violation_of(check_overlapping).empty());
}

}  // namespace
}  // namespace wt::kafka
