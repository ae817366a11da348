// The rule actions that are aimed at a client, as that client and the outside world see them.

#include "sim/cluster/client_faults.h"
#include "sim/faults/points.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/transactions.h"
#include "tests/catch.h"
#include "tests/unit/kafka_groups/group_sim.h"
#include "tests/unit/pulsar_transactions/transaction_sim.h"

namespace wt::client_actions_test {
namespace {

using kafka::ErrorCode;
using Notices = std::vector<FaultNotice::Kind>;

// A cluster with one member in the group "g".
struct OneMember : test::GroupSim {
  OneMember() {
    cluster.rules().set_listener([this](const FaultNotice& notice) { notices.push_back(notice.kind); });
    kafka::JoinGroupRequest join;
    join.group_id = "g";
    join.session_timeout_ms = 45'000;
    join.rebalance_timeout_ms = 300'000;
    join.protocol_type = "other";
    join.protocols.emplace_back().name = "range";
    send(line, 11, 3, join);
    const auto joined = receive_as<kafka::JoinGroupResponse>(line, 11, 3, kMinute_ns);
    REQUIRE(joined);
    REQUIRE(joined->error_code == ErrorCode::kNone);
    kafka::SyncGroupRequest sync;
    sync.group_id = "g";
    offsets.member_id = sync.member_id = joined->member_id;
    offsets.generation_id_or_member_epoch = sync.generation_id = joined->generation_id;
    REQUIRE(call<kafka::SyncGroupResponse>(line, 14, 3, sync).value().error_code == ErrorCode::kNone);
  }

  RuleId arm(FaultAction action, std::int32_t api_key = 8, DurationNs delay_ns = 0) {
    FaultRule rule;
    rule.point = "kafka.request.received";
    rule.action = action;
    rule.api_key = api_key;
    rule.count = 1;
    rule.delay_ns = delay_ns;
    const absl::StatusOr<RuleId> id = cluster.rules().add(rule);
    REQUIRE(id.ok());
    return *id;
  }
  std::optional<ErrorCode> commit_result() {
    const auto response = receive_as<kafka::OffsetCommitResponse>(line, 8, 8, kSecond_ns);
    if (!response) return std::nullopt;
    return response->topics.at(0).partitions.at(0).error_code;
  }
  std::optional<ErrorCode> member_commits() {
    send(line, 8, 8, offsets);
    return commit_result();
  }
  void skip(DurationNs by_ns) {
    cluster.kernel().run_until(cluster.kernel().now() + by_ns, SilenceClock::stands);
  }

  Connection line = connect(coordinator_of("g"));
  kafka::OffsetCommitRequest offsets = commit_request("g", "orders", {{0, 5}});
  Notices notices;
};

TEST_CASE("expire_member removes the sender from its group before its commit is handled") {
  OneMember sim;
  REQUIRE(sim.member_commits() == ErrorCode::kNone);
  sim.arm(FaultAction::expire_member);
  CHECK(sim.member_commits() == ErrorCode::kUnknownMemberId);
  CHECK(sim.cluster.group("g").value().members.empty());
}

TEST_CASE("a member that only commits after a rule closed its connection still expires when it dies") {
  OneMember sim;
  sim.arm(FaultAction::close_after);
  REQUIRE_FALSE(sim.member_commits());
  SECTION("it never comes back") {}
  SECTION("it commits over a new connection first") {
    sim.line = sim.connect(sim.coordinator_of("g"));
    REQUIRE(sim.member_commits() == ErrorCode::kNone);
    sim.skip(15 * kMinute_ns);
    REQUIRE(sim.cluster.group("g").value().members.size() == 1);
    sim.cluster.streams().external_reset(sim.line.id);
  }
  sim.skip(15 * kMinute_ns);
  CHECK(sim.cluster.group("g").value().members.empty());
}

TEST_CASE("a kill closes the connection, and only kill_client_after handles the request") {
  const FaultAction action = GENERATE(FaultAction::kill_client, FaultAction::kill_client_after);
  OneMember sim;
  sim.arm(action);
  CHECK_FALSE(sim.member_commits());
  CHECK(sim.line.closed);
  CHECK(sim.notices == Notices{FaultNotice::Kind::hit, FaultNotice::Kind::kill});
  CHECK(sim.cluster.group("g").value().offsets.size() == (action == FaultAction::kill_client ? 0U : 1U));
}

TEST_CASE("pause_client holds the request until the release or the time limit") {
  OneMember sim;
  const RuleId rule = sim.arm(FaultAction::pause_client, 8, 10 * kSecond_ns);
  CHECK_FALSE(sim.member_commits());
  CHECK(sim.notices == Notices{FaultNotice::Kind::hit, FaultNotice::Kind::pause});
  SECTION("release") {
    sim.cluster.rules().release(rule);
  }
  SECTION("time limit") {
    sim.skip(9 * kSecond_ns);
  }
  CHECK(sim.commit_result() == ErrorCode::kNone);
  CHECK(sim.cluster.rules().state(rule)->holding == 0);
  sim.skip(kMinute_ns);
  CHECK(sim.notices == Notices{FaultNotice::Kind::hit, FaultNotice::Kind::pause, FaultNotice::Kind::resume});
}

TEST_CASE("abort_transaction fences the producer before its commit is handled") {
  OneMember sim;
  kafka::FindCoordinatorRequest find;
  find.key = "t";
  find.key_type = 1;
  sim.call<kafka::FindCoordinatorResponse>(sim.line, 10, 2, find);
  sim.settle();
  auto producer = sim.connect(sim.call<kafka::FindCoordinatorResponse>(sim.line, 10, 2, find)->node_id);
  kafka::InitProducerIdRequest init;
  init.transactional_id = "t";
  init.transaction_timeout_ms = 60'000;
  const auto id = sim.call<kafka::InitProducerIdResponse>(producer, 22, 4, init);
  REQUIRE(id->error_code == ErrorCode::kNone);
  kafka::AddOffsetsToTxnRequest add;
  kafka::EndTxnRequest end;
  end.transactional_id = add.transactional_id = "t";
  end.producer_id = add.producer_id = id->producer_id;
  end.producer_epoch = add.producer_epoch = id->producer_epoch;
  add.group_id = "g";
  end.committed = true;
  REQUIRE(sim.call<kafka::AddOffsetsToTxnResponse>(producer, 25, 3, add)->error_code == ErrorCode::kNone);
  sim.arm(FaultAction::abort_transaction, 26);
  CHECK(sim.call<kafka::EndTxnResponse>(producer, 26, 3, end)->error_code == ErrorCode::kProducerFenced);
}

TEST_CASE("abort_transaction times out a Pulsar transaction before its commit is handled") {
  test::PulsarTransactionSim sim;
  sim.create_topic("t");
  const pulsar::TxnId other = sim.begin().value();
  const pulsar::TxnId id = sim.begin().value();
  const auto openers = cluster::pulsar_transaction_openers(sim.cluster);
  CHECK(openers.at(id.text()) > openers.at(other.text()));
  REQUIRE(!sim.add_partition(id, "t"));
  sim.do_command(
      R"({"do":"add_rule","point":"pulsar.command.received","api_key":56,"action":"abort_transaction"})");
  CHECK(sim.end(id, pulsar::TxnAction::commit).has_value());
  sim.run(kSecond_ns);
  CHECK(sim.state_of(id) == "ABORTED");
  CHECK(sim.state_of(other) == "OPEN");
}

TEST_CASE("the successor of a zombie gets the member id that wins the zombie's partition") {
  const std::int32_t partition = GENERATE(0, 1);
  OneMember sim;
  sim.offsets.topics.at(0).partitions.at(0).partition_index = partition;
  sim.do_command(
      R"({"do":"add_rule","point":"kafka.request.received","api_key":8,"action":"pause_client","restart":true})");
  REQUIRE_FALSE(sim.member_commits());
  const auto next_id = [&sim] {
    kafka::JoinGroupRequest join;
    join.group_id = "g";
    join.session_timeout_ms = 45'000;
    join.protocol_type = "other";
    join.protocols.emplace_back().name = "range";
    auto line = sim.connect(sim.coordinator_of("g"));
    return sim.call<kafka::JoinGroupResponse>(line, 11, 4, join).value().member_id;
  };
  const auto wins = Catch::Contains(partition == 0 ? "-00000000-" : "-ffffffff-");
  CHECK_THAT(next_id(), wins);
  CHECK_THAT(next_id(), !wins);
  // The request is still held, and the listener must not hear of its end.
  sim.cluster.rules().set_listener(nullptr);
}

TEST_CASE("campaigns do not draw the actions on clients") {
  const FaultPoint& point = "kafka.request.received"_point;
  CHECK(fault_actions_at(point).back() == "close_after");
  CHECK(all_fault_actions_at(point).back() == "pause_client");
}

TEST_CASE("a star in a topic filter stands for any text") {
  CHECK(topic_matches("orders-*", "orders-4f2a"));
  CHECK(topic_matches("*.dlq", "a1.dlq"));
  CHECK_FALSE(topic_matches("orders-*", "invoices-4f2a"));
  CHECK_FALSE(topic_matches("ab*bc", "abc"));
  CHECK_FALSE(topic_matches("*", ""));
  CHECK_FALSE(topic_matches("orders", "orders-1"));
}

}  // namespace
}  // namespace wt::client_actions_test
