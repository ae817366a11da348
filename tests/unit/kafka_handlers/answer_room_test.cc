// Small requests that ask for large answers.

#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/configs.h"
#include "sim/kafka/wire/messages/group_admin.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "tests/catch.h"
#include "tests/unit/kafka_groups/group_sim.h"

namespace answer_room_test {

using namespace wt;
using namespace wt::kafka;
using test::GroupSim;

namespace {

constexpr std::size_t kTimes = 10'000;
constexpr std::size_t kMostAnswer_bytes = 6 * 1024 * 1024;

template <class Response, class Request>
Response ask(GroupSim& sim, std::int16_t key, Version version, const Request& request) {
  auto& connection = sim.connection_to(1);
  sim.send(connection, key, version, request);
  const auto frame = sim.receive(connection);
  REQUIRE(frame);
  CHECK(frame->size() < kMostAnswer_bytes);
  auto response = decode_response(*find_api(key), version, *frame);
  REQUIRE(response.ok());
  return std::move(*response->body.template get<Response>());
}

// Everything has its answer, the first ones with all that there is, and some are told that it is enough.
template <class Items, class HasAll>
void check_items(const Items& items, const HasAll& has_all) {
  REQUIRE(items.size() == kTimes);
  std::size_t whole = 0;
  for (const auto& item : items) {
    if (item.error_code == ErrorCode::kInvalidRequest) continue;
    CHECK(item.error_code == ErrorCode::kNone);
    whole += has_all(item) ? 1 : 0;
  }
  CHECK(whole > 10);
  CHECK(whole < kTimes / 2);
  CHECK(items.back().error_code == ErrorCode::kInvalidRequest);
}

}  // namespace

TEST_CASE("a resource whose configs are asked for again and again does not make a huge answer") {
  GroupSim sim(test::group_cluster(1));
  DescribeConfigsRequest request;
  request.resources.resize(kTimes);
  SECTION("a broker") {
    for (auto& resource : request.resources) {
      resource.resource_type = 4;
      resource.resource_name = "1";
    }
    const auto answer = ask<DescribeConfigsResponse>(sim, 32, 4, request);
    check_items(answer.results, [](const auto& result) { return result.configs.size() > 200; });
  }
  SECTION("groups that have no configs") {
    for (std::size_t i = 0; i < kTimes; ++i) {
      request.resources[i].resource_type = 32;
      request.resources[i].resource_name = "group" + std::to_string(i);
    }
    const auto answer = ask<DescribeConfigsResponse>(sim, 32, 4, request);
    check_items(answer.results, [](const auto& result) { return result.configs.size() > 5; });
  }
}

TEST_CASE("more groups than there can be do not hold up the cluster", "[merge]") {
  GroupSim sim(test::group_cluster(1));
  DeleteGroupsRequest gone;
  for (int i = 0; i < 300'000; ++i) gone.groups_names.push_back(std::to_string(i));
  DescribeGroupsRequest described;
  described.groups = gone.groups_names;
  const auto deleted = ask<DeleteGroupsResponse>(sim, 42, 2, gone);
  CHECK(deleted.results.size() == 300'000);
  CHECK(deleted.results.front().error_code == ErrorCode::kGroupIdNotFound);
  CHECK(deleted.results.back().error_code == ErrorCode::kInvalidRequest);
  auto& connection = sim.connection_to(1);
  const auto answer = sim.call<DescribeGroupsResponse>(connection, 15, 5, described);
  REQUIRE(answer);
  CHECK(answer->groups.front().group_state == "Dead");
  CHECK(answer->groups.back().error_code == ErrorCode::kInvalidRequest);
  CHECK(sim.finding() == "");
}

TEST_CASE("offsets that are asked for again and again do not make a huge answer") {
  GroupSim sim(test::group_cluster(1));
  auto commit = GroupSim::commit_request("g", "orders", {{0, 7}, {1, 8}});
  for (auto& partition : commit.topics[0].partitions) partition.committed_metadata = std::string(4'000, 'm');
  REQUIRE(sim.commit(commit, 1));
  OffsetFetchRequest request;
  SECTION("of a group") {
    request.groups.resize(kTimes);
    for (auto& group : request.groups) {
      group.group_id = "g";
      group.topics.reset();
    }
    const auto answer = ask<OffsetFetchResponse>(sim, 9, 9, request);
    check_items(answer.groups, [](const auto& group) { return group.topics.size() == 1; });
  }
  SECTION("of a partition") {
    auto& group = request.groups.emplace_back();
    group.group_id = "g";
    auto& topic = group.topics->emplace_back();
    topic.name = "orders";
    topic.partition_indexes.resize(kTimes);
    const auto answer = ask<OffsetFetchResponse>(sim, 9, 9, request);
    check_items(answer.groups.at(0).topics.at(0).partitions,
                [](const auto& partition) { return partition.committed_offset == 7; });
  }
}

}  // namespace answer_room_test
