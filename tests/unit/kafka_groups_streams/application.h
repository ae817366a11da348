// A Kafka Streams application in a cluster, whose threads a test moves one heartbeat at a time.
#pragma once

#include <string>
#include <vector>

#include "sim/kafka/groups/streams/group.h"
#include "tests/unit/kafka_groups/group_sim.h"

namespace wt::kafka {

// It behaves as a thread of Kafka Streams does: it owns what it was told last, and reports that.
struct StreamsThread {
  std::string id;
  std::string process;
  std::int32_t epoch = 0;
  StreamsTasks owned = {};
};

// The application repartitions "orders", which has two partitions, and keeps a store behind the repartition
// topic.
class StreamsApplication : public test::GroupSim {
 public:
  using Request = StreamsGroupHeartbeatRequest;
  using Response = StreamsGroupHeartbeatResponse;

  explicit StreamsApplication(std::int32_t standby_replicas = 0) : GroupSim(options_with(standby_replicas)) {}

  Request request_of(const StreamsThread& thread) const {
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
  Response beat(StreamsThread& thread) {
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
  void leave(StreamsThread& thread) {
    thread = {thread.id, thread.process, -1};
    send_heartbeat(request_of(thread));
    thread.epoch = 0;
  }
  void converge(std::vector<StreamsThread>& threads) {
    for (int round = 0; round < 6; ++round) {
      for (StreamsThread& thread : threads) beat(thread);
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

}  // namespace wt::kafka
