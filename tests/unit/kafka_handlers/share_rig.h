// A cluster with the topic "jobs", and members of the share group "g" that read it.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/kafka/share/window.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/kafka/wire/messages/share_groups.h"
#include "tests/catch.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::kafka::share_test {

using test::KafkaSim;

// Each entry is an offset and its delivery count.
using Deliveries = std::vector<std::pair<std::int64_t, int>>;

struct ShareRig {
  static cluster::ClusterOptions options(const std::string& profile) {
    cluster::ClusterOptions made;
    made.profile = profile;
    made.group_configs["offsets.topic.num.partitions"] = 1;
    made.group_configs["group.consumer.assignment.interval.ms"] = 0;
    made.static_configs["share.coordinator.state.topic.num.partitions"] = "1";
    return made;
  }
  explicit ShareRig(int partitions = 1, const std::string& profile = "kafka-4.4")
      : ShareRig(options(profile), partitions) {}
  ShareRig(const cluster::ClusterOptions& given, int partitions) : sim(given) {
    sim.create_topic("jobs", partitions);
    topic_id = sim.cluster.image()->topic("jobs")->topic_id;
    auto first = sim.connect(1);
    sim.call<FindCoordinatorResponse>(first, 10, 4, FindCoordinatorRequest{"", 0, {"g"}});
    sim.run(kSecond_ns);
  }
  template <class Response, class Body>
  Response at_coordinator(std::int16_t key, Version version, const Body& request) {
    auto connection = sim.connect(sim.leader("__consumer_offsets"));
    return sim.call<Response>(connection, key, version, request).value();
  }
  ShareGroupHeartbeatResponse heartbeat(const std::string& member, std::int32_t epoch) {
    ShareGroupHeartbeatRequest request{"g", member, epoch, std::nullopt, std::nullopt};
    if (epoch == 0) request.subscribed_topic_names = std::vector<std::string>{"jobs"};
    return at_coordinator<ShareGroupHeartbeatResponse>(76, 1, request);
  }
  void produce(int count, std::int32_t partition = 0) {
    auto connection = sim.connect(sim.leader("jobs", partition));
    ProduceRequest request = sim.produce_request("jobs", sim.batch("job"));
    request.topic_data.at(0).partition_data.at(0).index = partition;
    for (int i = 0; i < count; ++i) sim.call<ProduceResponse>(connection, 0, 9, request);
  }
  template <class Response, class Body>
  auto at_share_coordinator(std::int16_t key, const Body& request) {
    auto connection = sim.connect(sim.leader("__share_group_state"));
    return sim.call<Response>(connection, key, 0, request).value().results.at(0).partitions.at(0);
  }
  std::int64_t start_offset() { return sim.cluster.group("g").value().offsets.at(0).offset; }

  KafkaSim sim;
  Uuid topic_id;
};

// It joins the group and opens a session at the leader of one partition.
struct Worker {
  Worker(ShareRig& its_rig, std::string its_id, std::int32_t its_partition = 0)
      : rig(its_rig),
        id(std::move(its_id)),
        partition(its_partition),
        connection(rig.sim.connect(rig.sim.leader("jobs", partition))) {
    REQUIRE(rig.heartbeat(id, 0).error_code == ErrorCode::kNone);
  }
  ShareFetchResponse send_fetch(std::int32_t max_records, std::int32_t max_wait_ms) {
    ShareFetchRequest request;
    request.group_id = "g";
    request.member_id = id;
    request.share_session_epoch = epoch++;
    request.max_records = max_records;
    request.max_wait_ms = max_wait_ms;
    request.min_bytes = min_bytes;
    request.max_bytes = max_bytes;
    request.batch_size = batch_size;
    request.topics.push_back({rig.topic_id, {{partition, {}}}});
    return rig.sim.call<ShareFetchResponse>(connection, 78, 2, request).value();
  }
  Deliveries fetch(std::int32_t max_records = 100, std::int32_t max_wait_ms = 0) {
    const ShareFetchResponse response = send_fetch(max_records, max_wait_ms);
    REQUIRE(response.error_code == ErrorCode::kNone);
    Deliveries got;
    for (const auto& topic : response.responses) {
      REQUIRE(topic.partitions.at(0).error_code == ErrorCode::kNone);
      for (const auto& range : topic.partitions.at(0).acquired_records) {
        for (std::int64_t offset = range.first_offset; offset <= range.last_offset; ++offset)
          got.emplace_back(offset, range.delivery_count);
      }
    }
    return got;
  }
  ErrorCode acknowledge(std::int64_t offset, AcknowledgeType type) {
    ShareAcknowledgeRequest request;
    request.group_id = "g";
    request.member_id = id;
    request.share_session_epoch = epoch++;
    request.is_renew_ack = type == AcknowledgeType::renew;
    request.topics.push_back(
        {rig.topic_id, {{partition, {{offset, offset, {static_cast<std::int8_t>(type)}}}}}});
    return rig.sim.call<ShareAcknowledgeResponse>(connection, 79, 2, request)
        .value()
        .responses.at(0)
        .partitions.at(0)
        .error_code;
  }

  ShareRig& rig;
  std::string id;
  std::int32_t partition;
  KafkaSim::Connection connection;
  std::int32_t epoch = 0;
  std::int32_t min_bytes = 0;
  std::int32_t max_bytes = 1 << 20;
  std::int32_t batch_size = 0;
};

}  // namespace wt::kafka::share_test
