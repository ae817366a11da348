// Share groups as their members and administrators see them.
#include <bit>
#include <map>

#include "harness/check/history/share_check.h"
#include "sim/kafka/share/window.h"
#include "sim/kafka/wire/messages/client_quotas.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/group_admin.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/kafka/wire/messages/share_groups.h"
#include "sim/kafka/wire/messages/share_offsets.h"
#include "sim/kafka/wire/messages/share_state.h"
#include "sim/kafka/wire/messages/topics.h"
#include "sim/kernel/random.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"
#include "tests/unit/kafka_handlers/share_rig.h"

namespace kafka_handlers_share_test {

using namespace wt;
using namespace wt::kafka;
using share_test::Deliveries;
using share_test::ShareRig;
using share_test::Worker;

namespace {

// The states of single records, to compare a window with.
struct ModelRecord {
  int count = 0;
  bool finished = false;
  ShareWindow::Lock lock;
};

ShareWindow window_at_zero() {
  ShareState state;
  state.start_offset = 0;
  return ShareWindow(state);
}

std::string acquire_ranges(ShareWindow& window, const std::vector<ShareWindow::LogBatch>& log,
                           const ShareWindow::Demand& demand) {
  std::string text;
  for (const ShareWindow::Range& range : window.acquire(window.next_available(), log, demand))
    text += std::to_string(range.first_offset) + "-" + std::to_string(range.last_offset) + " ";
  return text;
}

}  // namespace

TEST_CASE("members of a share group divide the partitions and are fenced by their epochs",
          "[kafka_handlers/share]") {
  ShareRig rig(2);
  const auto partitions = [](const ShareGroupHeartbeatResponse& response) {
    return response.assignment.value().topic_partitions.at(0).partitions;
  };
  CHECK(rig.heartbeat("a", 1).error_code == ErrorCode::kGroupIdNotFound);
  CHECK(partitions(rig.heartbeat("a", 0)) == std::vector{0, 1});
  CHECK(partitions(rig.heartbeat("b", 0)) == std::vector{1});
  CHECK(partitions(rig.heartbeat("c", 0)) == std::vector{0});
  CHECK(partitions(rig.heartbeat("a", 3)) == std::vector{0});
  CHECK(partitions(rig.heartbeat("a", 3)) == std::vector{0});
  CHECK_FALSE(rig.heartbeat("a", 5).assignment);
  CHECK(rig.heartbeat("a", 9).error_code == ErrorCode::kFencedMemberEpoch);
  CHECK(rig.heartbeat("d", 3).error_code == ErrorCode::kUnknownMemberId);
  CHECK(rig.at_coordinator<ListGroupsResponse>(16, 5, ListGroupsRequest()).groups.at(0).group_type ==
        "share");
  const auto remove = [&rig] {
    return rig.at_coordinator<DeleteGroupsResponse>(42, 2, DeleteGroupsRequest{{"g"}})
        .results.at(0)
        .error_code;
  };
  CHECK(remove() == ErrorCode::kNonEmptyGroup);
  rig.sim.run(46 * kSecond_ns);
  CHECK(rig.at_coordinator<ShareGroupDescribeResponse>(77, 1, ShareGroupDescribeRequest{{"g"}, false})
            .groups.at(0)
            .group_state == "Empty");
  CHECK(remove() == ErrorCode::kNone);
  CHECK_FALSE(rig.sim.cluster.group("g"));
  const ReadShareGroupStateRequest read{"g", {{rig.topic_id, {{0, -1}}}}};
  CHECK(rig.at_share_coordinator<ReadShareGroupStateResponse>(84, read).error_code ==
        ErrorCode::kInvalidRequest);
}

TEST_CASE("a record is locked by one member until it is acknowledged or the lock expires",
          "[kafka_handlers/share]") {
  ShareRig rig;
  rig.produce(1);
  Worker a(rig, "a");
  Worker b(rig, "b");
  CHECK(a.fetch().empty());
  rig.produce(4);
  CHECK(a.fetch(3) == Deliveries{{1, 1}, {2, 1}, {3, 1}});
  CHECK(b.fetch() == Deliveries{{4, 1}});
  CHECK(b.acknowledge(1, AcknowledgeType::accept) == ErrorCode::kInvalidRecordState);
  CHECK(a.acknowledge(1, AcknowledgeType::reject) == ErrorCode::kNone);
  CHECK(a.acknowledge(2, AcknowledgeType::release) == ErrorCode::kNone);
  CHECK(b.fetch() == Deliveries{{2, 2}});
  CHECK(b.acknowledge(2, AcknowledgeType::accept) == ErrorCode::kNone);
  CHECK(rig.start_offset() == 3);
  const TimeNs start_ns = rig.sim.cluster.kernel().now();
  rig.sim.run(10 * kSecond_ns);
  CHECK(b.acknowledge(4, AcknowledgeType::renew) == ErrorCode::kNone);
  CHECK(b.fetch(100, 25'000) == Deliveries{{3, 2}});
  CHECK(rig.sim.cluster.kernel().now() - start_ns == 30 * kSecond_ns);
  CHECK(a.acknowledge(3, AcknowledgeType::accept) == ErrorCode::kInvalidRecordState);

  rig.sim.cluster.streams().external_reset(b.connection.id);
  rig.sim.run(kMillisecond_ns);
  CHECK(a.fetch() == Deliveries{{3, 3}, {4, 2}});
  for (int count = 4; count <= 6; ++count) {
    a.acknowledge(3, AcknowledgeType::release);
    CHECK(a.fetch() == (count <= 5 ? Deliveries{{3, count}} : Deliveries()));
  }
  ++a.epoch;
  CHECK(a.send_fetch(1, 0).error_code == ErrorCode::kInvalidShareSessionEpoch);
}

TEST_CASE("every lock expires on time, also after an earlier one has expired", "[kafka_handlers/share]") {
  ShareRig rig;
  Worker a(rig, "a");
  a.fetch();
  rig.produce(1);
  REQUIRE(a.fetch() == Deliveries{{0, 1}});
  for (const int count : {2, 3}) {
    const TimeNs locked_ns = rig.sim.cluster.kernel().now();
    CHECK(a.fetch(100, 40'000) == Deliveries{{0, count}});
    CHECK(rig.sim.cluster.kernel().now() - locked_ns == 30 * kSecond_ns);
  }
}

TEST_CASE("acknowledgements outlive the leader and the coordinator, and locks do not",
          "[kafka_handlers/share]") {
  const std::string victim = GENERATE("jobs", "__consumer_offsets", "__share_group_state");
  ShareRig rig;
  Worker a(rig, "a");
  a.fetch();
  rig.produce(3);
  a.fetch();
  a.acknowledge(1, AcknowledgeType::accept);
  a.acknowledge(2, AcknowledgeType::release);
  for (const std::string& topic : {victim, std::string("jobs")}) {
    const std::int32_t broker = rig.sim.leader(topic);
    rig.sim.cluster.crash(broker);
    rig.sim.run(kSecond_ns);
    rig.sim.cluster.restart(broker);
    rig.sim.run(5 * kSecond_ns);
  }
  CHECK(rig.heartbeat("a", 3).error_code == ErrorCode::kNone);
  Worker b(rig, "b");
  CHECK(b.fetch() == Deliveries{{0, 1}, {2, 2}});
  CHECK(rig.sim.finding().empty());
}

TEST_CASE("a lost response of the coordinator does not fail an acknowledgement", "[kafka_handlers/share]") {
  ShareRig rig;
  Worker a(rig, "a");
  a.fetch();
  rig.produce(1);
  a.fetch();
  rig.sim.do_command(
      R"({"do":"add_rule","point":"share.state.call","group":"g","action":"lose_answer","count":1})");
  CHECK(a.acknowledge(0, AcknowledgeType::accept) == ErrorCode::kNone);
  CHECK(rig.sim.cluster.rules().all().at(0).hits == 1);
  CHECK(rig.start_offset() == 1);
}

TEST_CASE("the next fetch undoes an acknowledgement that failed but was stored", "[kafka_handlers/share]") {
  ShareRig rig;
  Worker a(rig, "a");
  a.fetch();
  rig.produce(1);
  REQUIRE(a.fetch() == Deliveries{{0, 1}});
  rig.sim.do_command(R"({"do":"add_rule","point":"share.state.call","group":"g","action":"lose_answer"})");
  REQUIRE(a.acknowledge(0, AcknowledgeType::accept) == ErrorCode::kCoordinatorNotAvailable);
  REQUIRE(rig.start_offset() == 1);
  rig.sim.do_command(R"({"do":"remove_rules"})");
  CHECK(a.fetch().empty());
  CHECK(rig.start_offset() == 0);
}

TEST_CASE("a share group's offsets have the epoch of the leader that loaded them", "[kafka_handlers/share]") {
  ShareRig rig;
  rig.sim.do_command(R"({"do":"move_leaders","topic":"jobs"})");
  rig.sim.run(kSecond_ns);
  const std::int32_t epoch = rig.sim.cluster.partition("jobs", 0)->leader_epoch;
  REQUIRE(epoch > 0);
  Worker a(rig, "a");
  a.fetch();
  const DescribeShareGroupOffsetsRequest all{{{"g", std::nullopt}}};
  for (const Version version : {Version{0}, Version{1}}) {
    const auto response = rig.at_coordinator<DescribeShareGroupOffsetsResponse>(90, version, all);
    CHECK(response.groups.at(0).topics.at(0).partitions.at(0).leader_epoch == epoch);
  }
}

TEST_CASE("an administrator resets the offsets of a share group without members", "[kafka_handlers/share]") {
  ShareRig rig;
  rig.produce(3);
  Worker a(rig, "a");
  a.fetch();
  const AlterShareGroupOffsetsRequest reset{"g", {{"jobs", {{0, 1}}}}};
  CHECK(rig.at_coordinator<AlterShareGroupOffsetsResponse>(91, 0, reset).error_code ==
        ErrorCode::kNonEmptyGroup);
  rig.heartbeat("a", -1);
  CHECK(rig.at_coordinator<AlterShareGroupOffsetsResponse>(91, 0, reset).error_code == ErrorCode::kNone);
  const DescribeShareGroupOffsetsRequest all{{{"g", std::nullopt}}};
  const auto described = rig.at_coordinator<DescribeShareGroupOffsetsResponse>(90, 1, all)
                             .groups.at(0)
                             .topics.at(0)
                             .partitions.at(0);
  CHECK(described.start_offset == 1);
  CHECK(described.lag == 2);
  Worker b(rig, "b");
  CHECK(b.fetch() == Deliveries{{1, 1}, {2, 1}});
  rig.heartbeat("b", -1);
  rig.at_coordinator<DeleteShareGroupOffsetsResponse>(92, 0, DeleteShareGroupOffsetsRequest{"g", {{"jobs"}}});
  CHECK(rig.sim.cluster.group("g").value().offsets.empty());
}

TEST_CASE("from Kafka 4.4 on, a share group reads an added partition from its start",
          "[kafka_handlers/share]") {
  const std::string profile = GENERATE("kafka-4.3", "kafka-4.4");
  const std::string known_by = GENERATE("heartbeat", "administrator", "nobody");
  CAPTURE(profile, known_by);
  ShareRig rig(1, profile);
  if (known_by == "heartbeat") REQUIRE(rig.heartbeat("a", 0).error_code == ErrorCode::kNone);
  if (known_by == "administrator") {
    const AlterShareGroupOffsetsRequest reset{"g", {{"jobs", {{0, 0}}}}};
    REQUIRE(rig.at_coordinator<AlterShareGroupOffsetsResponse>(91, 0, reset).error_code == ErrorCode::kNone);
  }
  const CreatePartitionsRequest grow{{{"jobs", 2, std::nullopt}}, 1'000, false};
  REQUIRE(rig.at_coordinator<CreatePartitionsResponse>(37, 3, grow).results.at(0).error_code ==
          ErrorCode::kNone);
  rig.sim.run(kSecond_ns);
  rig.produce(2, 1);
  Worker b(rig, "b", 1);
  const bool from_start = profile == "kafka-4.4" && known_by != "nobody";
  CHECK(b.fetch() == (from_start ? Deliveries{{0, 1}, {1, 1}} : Deliveries()));
  rig.produce(1, 1);
  CHECK(b.fetch() == Deliveries{{2, 1}});
}

TEST_CASE("an acknowledgement waits for the next share coordinator", "[kafka_handlers/share]") {
  const std::string point = GENERATE("share.state.prepared", "share.state.appended");
  ShareRig rig;
  Worker first(rig, "a");
  rig.sim.do_command(R"({"do":"move_leader","topic":"__share_group_state","to":)" +
                     std::to_string(rig.sim.leader("jobs") % 3 + 1) + "}");
  rig.sim.run(kSecond_ns);
  const std::int32_t coordinator = rig.sim.leader("__share_group_state");
  first.fetch();
  rig.produce(2);
  first.fetch();
  rig.sim.do_command(R"({"do":"add_rule","group":"g","action":"crash","count":1,"point":")" + point +
                     R"("})");
  CHECK(first.acknowledge(0, AcknowledgeType::accept) == ErrorCode::kNone);
  CHECK(rig.sim.leader("__share_group_state") != coordinator);
  CHECK(rig.start_offset() == 1);
}

TEST_CASE("the share coordinator fences old epochs and merges writes", "[kafka_handlers/share]") {
  ShareRig rig;
  const Worker creates_the_topic(rig, "a");
  const auto initialize = [&rig](std::int32_t partition, std::int32_t state_epoch) {
    const InitializeShareGroupStateRequest request{"h", {{rig.topic_id, {{partition, state_epoch, 5}}}}};
    return rig.at_share_coordinator<InitializeShareGroupStateResponse>(83, request).error_code;
  };
  const auto write = [&rig](std::int32_t state_epoch, std::int32_t leader_epoch,
                            const WriteShareGroupStateRequest::StateBatch& batch) {
    const WriteShareGroupStateRequest request{
        "h", {{rig.topic_id, {{0, state_epoch, leader_epoch, 6, -1, {batch}}}}}};
    return rig.at_share_coordinator<WriteShareGroupStateResponse>(85, request).error_code;
  };
  const ReadShareGroupStateRequest read{"h", {{rig.topic_id, {{0, 4}}}}};
  CHECK(write(2, 4, {5, 9, 0, 1}) == ErrorCode::kInvalidRequest);
  CHECK(initialize(-1, 2) == ErrorCode::kInvalidRequest);
  CHECK(initialize(1, 2) == ErrorCode::kUnknownTopicOrPartition);
  CHECK(initialize(0, 2) == ErrorCode::kNone);
  CHECK(initialize(0, 1) == ErrorCode::kFencedStateEpoch);
  CHECK(rig.at_share_coordinator<ReadShareGroupStateResponse>(84, read).start_offset == 5);
  CHECK(write(2, 3, {5, 9, 0, 1}) == ErrorCode::kFencedLeaderEpoch);
  CHECK(write(1, 4, {5, 9, 0, 1}) == ErrorCode::kFencedStateEpoch);
  CHECK(write(2, 4, {5, 9, 0, 1}) == ErrorCode::kNone);
  CHECK(write(2, 4, {8, 12, 2, 1}) == ErrorCode::kNone);
  std::vector<ShareState::Batch> batches;
  for (const auto& batch : rig.at_share_coordinator<ReadShareGroupStateResponse>(84, read).state_batches)
    batches.push_back({batch.first_offset, batch.last_offset, batch.delivery_state, batch.delivery_count});
  CHECK(batches == std::vector<ShareState::Batch>{{6, 7, 0, 1}, {8, 12, 2, 1}});
  const ReadShareGroupStateSummaryRequest summary{"h", {{rig.topic_id, {{0, 0}}}}};
  CHECK(rig.at_share_coordinator<ReadShareGroupStateSummaryResponse>(87, summary).start_offset == 6);
  rig.at_share_coordinator<DeleteShareGroupStateResponse>(
      86, DeleteShareGroupStateRequest{"h", {{rig.topic_id, {{0}}}}});
  CHECK(rig.at_share_coordinator<ReadShareGroupStateSummaryResponse>(87, summary).start_offset == -1);
}

TEST_CASE("a late write of a leader does not undo a later one", "[kafka_handlers/share]") {
  ShareState stored;
  stored.snapshot_epoch = 2;
  ShareStateCall late{ShareStateCall::Kind::replace, {}, stored};
  late.state.snapshot_epoch = 1;
  CHECK_FALSE(plan_state_call(late, &stored, 0).changes);
  late.state.snapshot_epoch = 3;
  CHECK(plan_state_call(late, &stored, 0).changes);
}

TEST_CASE("a share fetch waits for its minimum size and divides its records by the batch size",
          "[kafka_handlers/share]") {
  ShareRig rig;
  Worker a(rig, "a");
  a.fetch();
  rig.produce(5);
  a.min_bytes = 100'000;
  a.batch_size = 2;
  const TimeNs start_ns = rig.sim.cluster.kernel().now();
  const auto ranges = a.send_fetch(100, 700).responses.at(0).partitions.at(0).acquired_records;
  CHECK(rig.sim.cluster.kernel().now() - start_ns == 700 * kMillisecond_ns);
  REQUIRE(ranges.size() == 3);
  CHECK((ranges[1].first_offset == 2 && ranges[1].last_offset == 3));
  rig.produce(2);
  a.min_bytes = 100;
  CHECK(a.fetch(100, 700).size() == 2);
  CHECK(rig.sim.cluster.kernel().now() - start_ns < 1400 * kMillisecond_ns);
}

TEST_CASE("a share fetch gets a batch that exceeds its maximum size, unless that is 0",
          "[kafka_handlers/share]") {
  ShareRig rig;
  Worker a(rig, "a");
  a.fetch();
  rig.produce(2);
  a.max_bytes = 0;
  CHECK(a.fetch().empty());
  a.max_bytes = 1;
  CHECK(a.fetch() == Deliveries{{0, 1}});
}

TEST_CASE("a quota throttles a share fetch, which keeps its records", "[kafka_handlers/share]") {
  ShareRig rig;
  Worker a(rig, "a");
  a.fetch();
  rig.produce(5);
  AlterClientQuotasRequest quota;
  auto& entry = quota.entries.emplace_back();
  entry.entity.push_back({"client-id", std::nullopt});
  auto& change = entry.ops.emplace_back();
  change.key = "consumer_byte_rate";
  change.value = std::bit_cast<decltype(change.value)>(10.0);
  REQUIRE(rig.at_coordinator<AlterClientQuotasResponse>(49, 1, quota).entries.at(0).error_code ==
          ErrorCode::kNone);
  rig.sim.run(kSecond_ns);
  const ShareFetchResponse response = a.send_fetch(100, 0);
  CHECK(response.throttle_time_ms > 0);
  CHECK(response.responses.at(0).partitions.at(0).acquired_records.at(0).last_offset == 4);
}

TEST_CASE("a rule corrupts the batch that a share consumer gets, and not the log", "[kafka_handlers/share]") {
  ShareRig rig;
  Worker a(rig, "a");
  a.fetch();
  rig.produce(1);
  rig.sim.do_command(R"({"do":"add_rule","point":"kafka.fetch.read","topic":"other","action":"corrupt"})");
  rig.sim.do_command(
      R"({"do":"add_rule","point":"kafka.fetch.read","topic":"jobs","action":"corrupt","count":1})");
  const auto fetch_bytes = [&a] {
    return std::string(flatten(a.send_fetch(100, 0).responses.at(0).partitions.at(0).records).text());
  };
  const std::string damaged = fetch_bytes();
  REQUIRE(a.acknowledge(0, AcknowledgeType::release) == ErrorCode::kNone);
  const std::string whole = fetch_bytes();
  CHECK(damaged.substr(17, 4) != whole.substr(17, 4));
  CHECK(damaged.substr(21) == whole.substr(21));
  CHECK(rig.sim.cluster.rules().all().at(0).hits == 0);
  CHECK(rig.sim.cluster.rules().all().at(1).hits == 1);
}

TEST_CASE("near the delivery limit a batch is delivered in smaller parts", "[kafka_handlers/share]") {
  ShareWindow window = window_at_zero();
  const std::vector<ShareWindow::LogBatch> log = {{0, 7, true}};
  const ShareWindow::Demand demand{100, false, 0, 100, 5, {"a", kNever_ns}};
  for (const std::int64_t last : {7, 7, 7, 3, 0}) {
    const auto ranges = window.acquire(window.next_available(), log, demand);
    REQUIRE(ranges.size() == 1);
    CHECK(ranges[0].last_offset == last);
    window.release(0, "a", 5);
  }
  CHECK(window.start_offset() == 1);
}

// The ranges in this and the next two cases are those of Kafka 4.4.0.
TEST_CASE("a fetch with a record limit puts the rest of its batch in flight, beyond the limit of locks",
          "[kafka_handlers/share]") {
  ShareWindow window = window_at_zero();
  const std::vector<ShareWindow::LogBatch> log = {{0, 239, true}, {240, 249, true}};
  for (const std::string expected : {"0-79 ", "80-159 ", "160-239 ", ""})
    CHECK(acquire_ranges(window, log, {80, true, 500, 100, 5, {"a", kNever_ns}}) == expected);
}

TEST_CASE("a fetch with a record limit halves the whole batch near the delivery limit",
          "[kafka_handlers/share]") {
  ShareWindow window = window_at_zero();
  for (const std::string expected : {"0-7 ", "0-7 ", "0-7 ", "0-7 ", "0-0 "}) {
    CHECK(acquire_ranges(window, {{0, 15, true}}, {8, true, 500, 100, 5, {"a", kNever_ns}}) == expected);
    window.release(0, "a", 5);
  }
}

TEST_CASE("the room below the limit of locks also limits redeliveries, unless there is none",
          "[kafka_handlers/share]") {
  ShareWindow window = window_at_zero();
  ShareWindow::Demand demand{500, false, 30, 100, 5, {"a", kNever_ns}};
  SECTION("near the limit") {
    const std::vector<ShareWindow::LogBatch> log = {{0, 29, true}, {30, 59, true}, {60, 89, true}};
    REQUIRE(acquire_ranges(window, log, demand) == "0-29 30-59 60-89 ");
    window.release(0, "a", 5);
    for (const std::string expected : {"0-29 ", "30-59 ", "60-89 "})
      CHECK(acquire_ranges(window, log, demand) == expected);
  }
  SECTION("at the limit") {
    demand.batch_size = 50;
    const std::vector<ShareWindow::LogBatch> log = {{0, 49, true}, {50, 99, true}, {100, 149, true}};
    REQUIRE(acquire_ranges(window, log, demand) == "0-49 50-99 ");
    window.release(0, "a", 5);
    CHECK(acquire_ranges(window, log, demand) == "0-49 50-99 ");
    CHECK(acquire_ranges(window, log, demand).empty());
  }
}

TEST_CASE("a share window behaves like a model of single records", "[kafka_handlers/share]") {
  constexpr std::int32_t kLimit = 4;
  for (const std::uint64_t seed : wt::test::drawn_seeds(60)) {
    INFO("seed " << seed);
    RandomStream random(seed);
    std::vector<ShareWindow::LogBatch> log;
    std::map<std::int64_t, ModelRecord> model;  // of the deliverable records
    for (std::int64_t next = 0; next < 40; next = log.back().last_offset + 1) {
      const std::int64_t first = next + (random.below(8) == 0 ? 2 : 0);
      log.push_back({first, first + random.between(0, 4), random.below(6) != 0});
      for (std::int64_t at = first; log.back().is_deliverable && at <= log.back().last_offset; ++at)
        model[at] = {};
    }
    ShareWindow window = window_at_zero();
    TimeNs now_ns = 0;
    const auto unlock = [](ModelRecord& record) { record = {record.count, record.count >= kLimit, {}}; };
    const auto acquire = [&](const ShareWindow::Lock& lock) {
      const std::int64_t from = window.next_available();
      const auto first =
          std::ranges::find_if(log, [from](const auto& batch) { return batch.last_offset >= from; });
      const std::int64_t most = random.between(1, 8);
      const bool is_exact = random.below(2) == 0;
      std::int64_t taken = 0;
      for (const auto& range :
           window.acquire(from, {first, log.end()}, {most, is_exact, 3, 20, kLimit, lock})) {
        for (std::int64_t at = range.first_offset; at <= range.last_offset; ++at, ++taken) {
          ModelRecord& record = model.at(at);
          REQUIRE((!record.finished && record.lock.member.empty() && ++record.count == range.delivery_count));
          record.lock = lock;
        }
      }
      REQUIRE((!is_exact || taken <= most));
    };
    const auto acknowledge = [&](std::int64_t first, std::int64_t last, AcknowledgeType type,
                                 const ShareWindow::Lock& lock) {
      bool holds = last < window.end_offset();
      const std::int64_t start = std::max(first, window.start_offset());
      for (std::int64_t at = start; at <= last; ++at)
        holds = holds && model.contains(at) && model[at].lock.member == lock.member;
      ShareWindow next = window;
      REQUIRE((next.acknowledge({{first, last, {static_cast<std::int8_t>(type)}}}, lock, kLimit) ==
               ErrorCode::kNone) == holds);
      if (!holds) return;
      window = next;
      for (std::int64_t at = start; at <= last; ++at) {
        if (type != AcknowledgeType::renew) unlock(model[at]);
        if (type == AcknowledgeType::renew) model[at].lock = lock;
        if (type == AcknowledgeType::accept || type == AcknowledgeType::reject) model[at].finished = true;
      }
    };
    for (int step = 0; step < 120; ++step) {
      const ShareWindow::Lock lock{random.below(2) == 0 ? "a" : "b", now_ns + 5};
      const std::uint64_t choice = random.below(20);
      if (choice == 0) {
        ShareState stored;
        window.store(stored);
        window = ShareWindow(stored);
        for (auto& [at, record] : model) {
          if (!record.lock.member.empty()) record = {record.count - 1, false, {}};
        }
      } else if (choice < 4) {
        now_ns += 2;
        const std::string leaving = choice == 1 ? lock.member : "";
        window.release(now_ns, leaving, kLimit);
        for (auto& [at, record] : model) {
          if (!record.lock.member.empty() &&
              (record.lock.until_ns <= now_ns || record.lock.member == leaving))
            unlock(record);
        }
      } else if (choice < 9) {
        acquire(lock);
      } else {
        const std::int64_t first = std::max<std::int64_t>(0, window.start_offset() + random.between(-1, 8));
        const std::int64_t last = first + random.between(0, 2);
        acknowledge(first, last, static_cast<AcknowledgeType>(random.between(1, 4)), lock);
      }
      const auto open = std::ranges::find_if(model, [](const auto& entry) { return !entry.second.finished; });
      REQUIRE((open == model.end() || window.start_offset() <= open->first));
    }
    // Whatever has happened, one member can finish every record.
    for (int round = 0; round < 100; ++round) {
      window.release(kNever_ns, "", kLimit);
      for (auto& [at, record] : model) {
        if (!record.lock.member.empty()) unlock(record);
      }
      acquire({"a", 0});
      for (const auto& [at, record] : model) {
        if (!record.lock.member.empty()) acknowledge(at, at, AcknowledgeType::accept, {"a", 0});
      }
    }
    CHECK(std::ranges::all_of(model, [](const auto& entry) { return entry.second.finished; }));
    CHECK(window.start_offset() == log.back().last_offset + 1);
  }
}

TEST_CASE("the history checker finds a share group's redelivered and abandoned records",
          "[kafka_handlers/share]") {
  using clients::Fate;
  const clients::History::Place place("jobs", 0);
  clients::History history;
  history.clients.resize(2);
  history.clients[0].share = clients::History::ShareMember{"g", true};
  history.clients[1].name = "audit";
  history.reads.push_back({1, 0, place, 0, "job", 9});
  clients::Audit audit;
  audit.committed = "audit";
  audit.share_groups["g"] = {2, {{place, 1}}};
  const auto found = [&] {
    std::string kinds;
    clients::Findings findings(history);
    clients::check_share_groups(history, audit, findings);
    for (const clients::Anomaly& anomaly : findings.anomalies()) kinds += anomaly_name(anomaly.kind);
    return kinds;
  };
  CHECK(found() == "abandoned");
  history.may_start_at_end.emplace("g", place);
  CHECK(found().empty());
  history.acquisitions.push_back({0, place, 0, 0, 1, Fate::refused, 2});
  CHECK(found() == "abandoned");
  history.failed_share_fetches[{7, place}] = {"g", 8};
  CHECK(found() == "abandoned");  // An error hides no records unless a rule has put it in their place.
  audit.hidden_share_fetches = {6, 9};
  CHECK(found() == "abandoned");
  audit.hidden_share_fetches = {7};
  CHECK(found().empty());
  history.failed_share_fetches[{7, place}] = {"g", 0};
  audit.share_groups["g"].earlier_starts[place][1] = 6;
  CHECK(found() == "abandoned");  // The group had passed the record before that fetch.
  audit.share_groups["g"].earlier_starts[place][1] = 7;
  CHECK(found().empty());
  history.acquisitions[0].finished = Fate::done;
  history.acquisitions.push_back({0, place, 0, 0, 3, Fate::unknown, 0});
  CHECK(found() == "redelivered");
  audit.leader_epochs[place][2] = 5;  // Its broker may have been replaced.
  CHECK(found().empty());
  history.acquisitions[1].confirmed = 4;
  CHECK(found() == "redelivered");
  history.acquisitions[1].leader_epoch = 2;
  CHECK(found() == "redelivered");
  history.acquisitions[0].brokers_epoch = 1;
  CHECK(found().empty());
  history.acquisitions[1].brokers_epoch = 1;
  CHECK(found() == "redelivered");
}

}  // namespace kafka_handlers_share_test
