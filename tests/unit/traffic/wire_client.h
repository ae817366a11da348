// Kafka clients outside the simulation, whose every request and connection a test decides.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "harness/check/oracle/unseen.h"
#include "harness/check/traffic/taps.h"
#include "sim/cluster/deliveries/account.h"
#include "sim/formats/records/record_batch.h"
#include "sim/kafka/wire/frame.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/transactions.h"
#include "sim/traffic/kafka_requests.h"
#include "tests/unit/core/diagnosis/rig.h"

namespace wt::harness::wire_test {

using cluster::deliveries::Ranges;
using cluster::deliveries::Reading;

// The three judges of one cluster's traffic. Its group coordinators are ready.
struct WireRig : diagnosis_test::Rig {
  explicit WireRig(bool replicated = false, std::uint64_t seed = 1) : Rig(small(replicated, seed), {}) {
    // A recording would lack the connections.
    if (const auto ended = std::move(recorder)) ended->finish();
    simulated.cluster().group_coordinator(1)->create_topic();
    pass(1);
  }
  static cluster::ClusterOptions small(bool replicated, std::uint64_t seed) {
    cluster::ClusterOptions options = diagnosis_test::options_of(replicated);
    options.seed = seed;
    options.group_configs["offsets.topic.num.partitions"] = 1;
    options.group_configs["transaction.state.log.num.partitions"] = 1;
    options.group_configs["group.initial.rebalance.delay.ms"] = 0;
    return options;
  }

  void pass_ms(std::int64_t time_ms) {
    simulated.kernel().run_until(simulated.kernel().now() + from_ms(time_ms));
  }
  std::int32_t leader(const std::string& topic = "orders") {
    return simulated.cluster().partition(topic, 0)->leader;
  }
  std::int64_t end() { return simulated.cluster().partition("orders", 0)->hw; }
  void strike(const std::string& api, const std::string& fault) {
    run("add_rule", absl::StrCat(R"("once":true,"api":")", api, "\",", fault));
  }
  // Returns the leader of orders-0, which has been replaced and does not know it until `heal`.
  std::int32_t depose_leader() {
    const std::int32_t former = leader();
    run("block", absl::StrCat(R"("to":"controllers","from":"broker-)", former, "\""));
    run("block", absl::StrCat(R"("from":"controllers","to":"broker-)", former, "\""));
    for (int waited_s = 0; leader() == former || leader() < 0; ++waited_s) {
      REQUIRE(waited_s < 60);
      pass(1);
    }
    pass(1);
    return former;
  }
  std::optional<Reading> reading(const std::string& reader) {
    auto readings = cluster::deliveries::account_of(simulated.cluster(), {reader}).readings;
    return readings.empty() ? std::nullopt : std::optional(std::move(readings.back()));
  }
  // The topic must have only plain records.
  oracle::Unseen unseen() {
    std::vector<traffic::WrittenRecord> log;
    for (std::int64_t offset = 0; offset < end(); ++offset) log.emplace_back().at = {"orders", 0, offset};
    return oracle::find_unseen(taps->so_far(), "orders", log);
  }
  // This turns the fast path of a produce off.
  void tap() { taps.emplace(simulated, 0); }

  std::optional<traffic::Taps> taps;
};

class WireConnection {
 public:
  WireConnection(WireRig& rig, std::string client, std::int32_t broker)
      : rig_(rig), client_(std::move(client)) {
    cluster::Cluster& cluster = rig.simulated.cluster();
    id_ = cluster.streams().external_connect(cluster.outside_node(), cluster.broker_node(broker)).value_or(0);
  }

  template <class Request>
  void send(std::int16_t key, std::int16_t version, const Request& request) {
    kafka::RequestHeader header;
    header.request_api_key = key_ = key;
    header.request_api_version = version_ = version;
    header.correlation_id = ++correlation_id_;
    header.client_id = client_;
    if (id_ != 0)
      streams().external_write(
          id_, flatten(kafka::encode_request(*kafka::find_api(key), header, &request).value()));
    rig_.pass_ms(50);
  }
  // Returns nothing if no response has come.
  std::optional<schema::AnyMessage> receive() {
    const SliceList bytes = id_ == 0 ? SliceList() : streams().external_take(id_).bytes;
    if (bytes.empty()) return std::nullopt;
    return kafka::decode_response(*kafka::find_api(key_), version_, flatten(bytes).from(4)).value().body;
  }
  // The broker still handles what has arrived.
  void leave() {
    if (id_ != 0) streams().external_shutdown_write(id_);
    rig_.pass_ms(10);
  }

  void produce(const std::string& topic, const std::vector<std::string>& values, std::int64_t timestamp_ms,
               std::int16_t acks = -1, const formats::BatchOptions& options = {}) {
    formats::BatchBuilder batch(options);
    for (const std::string& value : values) batch.add(formats::NewRecord{timestamp_ms, "k", value});
    kafka::ProduceRequest request;
    if (options.transactional) request.transactional_id = client_;
    request.acks = acks;
    request.timeout_ms = 30'000;
    auto& data = request.topic_data.emplace_back();
    data.name = topic;
    data.partition_data.emplace_back().records = SliceList{batch.build()};
    send(kafka::kProduceKey, 9, request);
  }
  void join(const std::string& instance) {
    kafka::JoinGroupRequest request;
    request.group_id = "g";
    request.session_timeout_ms = request.rebalance_timeout_ms = 10'000;
    request.group_instance_id = instance;
    request.protocol_type = "other";
    request.protocols.emplace_back().name = "range";
    send(11, 5, request);
  }

 private:
  Streams& streams() { return rig_.simulated.streams(); }

  WireRig& rig_;
  std::string client_;
  ConnectionId id_ = 0;
  std::int16_t key_ = 0;
  std::int16_t version_ = 0;
  std::int32_t correlation_id_ = 0;
};

// It reads orders-0, and connects again after a failure.
class WireConsumer {
 public:
  WireConsumer(WireRig& rig, std::string client, std::string group)
      : rig_(rig), client_(std::move(client)), group_(std::move(group)) {}

  // It becomes the group's only member, in place of its former life, and needs no heartbeat for half an hour.
  void join() {
    using namespace std::string_literals;
    const std::string topics = "\0\0\0\0\0\1\0\6orders"s;
    is_member_ = true;
    kafka::JoinGroupRequest request;
    request.group_id = group_;
    request.session_timeout_ms = request.rebalance_timeout_ms = 1'800'000;
    request.group_instance_id = "pod";
    request.protocol_type = "consumer";
    request.protocols.emplace_back().name = "range";
    request.protocols.back().metadata = Slice::copy_of(topics + "\0\0\0\0"s);
    const auto joined = *ask_coordinator(11, 5, request).get<kafka::JoinGroupResponse>();
    REQUIRE(joined.error_code == kafka::ErrorCode::kNone);
    kafka::SyncGroupRequest sync{group_, generation_ = joined.generation_id, member_id_ = joined.member_id,
                                 "pod"};
    sync.assignments.push_back({member_id_, Slice::copy_of(topics + "\0\0\0\1\0\0\0\0\0\0\0\0"s)});
    REQUIRE(ask_coordinator(14, 3, sync).get<kafka::SyncGroupResponse>()->error_code ==
            kafka::ErrorCode::kNone);
  }
  // Returns the committed offset, or -1.
  std::int64_t look_up() {
    kafka::OffsetFetchRequest request;
    request.group_id = group_;
    request.topics->push_back({"orders", {0}});
    const schema::AnyMessage response = ask_coordinator(9, 5, request);
    return response.get<kafka::OffsetFetchResponse>()->topics.at(0).partitions.at(0).committed_offset;
  }
  void commit(std::int64_t offset) {
    kafka::OffsetCommitRequest request;
    request.group_id = group_;
    request.member_id = member_id_;
    request.generation_id_or_member_epoch = generation_;
    request.topics.emplace_back().name = "orders";
    request.topics.back().partitions.emplace_back().committed_offset = offset;
    REQUIRE(wt::traffic::outcomes_in(ask_coordinator(8, 7, request), {}).at(0).error ==
            kafka::ErrorCode::kNone);
  }
  // Sends a Fetch, and leaves its response unread.
  void ask(std::int64_t offset, std::int32_t most_bytes = 1'000'000) {
    if (!leader_) leader_.emplace(rig_, client_, rig_.leader());
    kafka::FetchRequest request;
    request.topics.emplace_back().topic = "orders";
    auto& partition = request.topics.back().partitions.emplace_back();
    partition.fetch_offset = offset;
    partition.partition_max_bytes = most_bytes;
    leader_->send(1, 11, request);
  }
  // Returns the end of what it has received from that offset on, or nothing after a failure.
  std::optional<std::int64_t> fetch(std::int64_t offset, std::int32_t most_bytes = 1'000'000) {
    ask(offset, most_bytes);
    const std::optional<schema::AnyMessage> response = leader_->receive();
    const auto deliveries =
        response ? wt::traffic::deliveries_in(*response, {}, {}) : std::vector<wt::traffic::Delivery>();
    if (deliveries.empty() || deliveries.front().error != kafka::ErrorCode::kNone) {
      disconnect();
      return std::nullopt;
    }
    const auto& batches = deliveries.front().batches;
    return batches.empty() ? offset : batches.back().header.last_offset() + 1;
  }
  void disconnect() {
    if (leader_) leader_->leave();
    leader_.reset();
  }
  // Its process ends, without a LeaveGroup.
  void end() {
    disconnect();
    leave_coordinator();
  }

 private:
  void leave_coordinator() {
    if (coordinator_) coordinator_->leave();
    coordinator_.reset();
  }
  template <class Request>
  schema::AnyMessage ask_coordinator(std::int16_t key, std::int16_t version, const Request& request) {
    if (const std::int32_t id = rig_.leader("__consumer_offsets"); std::exchange(coordinator_id_, id) != id)
      leave_coordinator();
    std::optional<schema::AnyMessage> response;
    for (int attempt = 0; !response; ++attempt) {
      REQUIRE(attempt < 2);
      if (!coordinator_) coordinator_.emplace(rig_, client_, coordinator_id_);
      coordinator_->send(key, version, request);
      response = coordinator_->receive();
      if (!response || !is_member_) leave_coordinator();
    }
    return *std::move(response);
  }

  WireRig& rig_;
  std::string client_;
  std::string group_;
  bool is_member_ = false;
  std::string member_id_;
  std::int32_t generation_ = -1;
  std::int32_t coordinator_id_ = -1;
  std::optional<WireConnection> coordinator_;  // Only a member keeps it.
  std::optional<WireConnection> leader_;
};

}  // namespace wt::harness::wire_test
