// The rules of Kafka's controller that show only when an operator's request meets a fault.
#include <cstdint>
#include <string>
#include <vector>

#include "sim/cluster/replication.h"
#include "sim/cluster/storage_services.h"
#include "sim/kafka/wire/messages/cluster_admin.h"
#include "sim/kafka/wire/messages/configs.h"
#include "sim/kafka/wire/messages/replica_moves.h"
#include "tests/catch.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::controller_rules_test::cluster_controller_rules_test {
namespace {

using kafka::ErrorCode;
using Ids = std::vector<std::int32_t>;

constexpr const char* kElr = "eligible.leader.replicas.version";

cluster::ClusterOptions four_brokers(bool replicated, std::int16_t elr_level = 1) {
  cluster::ClusterOptions options;
  options.brokers = 4;
  options.replicated = replicated;
  options.features[kElr] = elr_level;
  return options;
}

// The topic "t" is on the brokers 1, 2 and 3, and the operator talks to broker 4.
class Operated : public test::KafkaSim {
 public:
  explicit Operated(const cluster::ClusterOptions& options) : KafkaSim(options) {
    do_command(R"({"do":"create_topic","name":"t","replicas":[1,2,3]})");
    do_command(R"({"do":"write_records","topic":"t","records":[{"value":"a"}]})");
  }

  template <class Response, class Request>
  Response ask(std::int16_t key, kafka::Version version, const Request& request) {
    Connection connection = connect(4);
    return call<Response>(connection, key, version, request).value();
  }
  void tell(const std::string& command, std::int32_t broker) {
    do_command(R"({"do":")" + command + R"(","broker":)" + std::to_string(broker) + "}");
  }
  void unregister(std::int32_t broker) {
    kafka::UnregisterBrokerRequest request;
    request.broker_id = broker;
    REQUIRE(ask<kafka::UnregisterBrokerResponse>(64, 0, request).error_code == ErrorCode::kNone);
  }
  void enable_elr() {
    kafka::UpdateFeaturesRequest request;
    request.feature_updates.emplace_back().feature = kElr;
    request.feature_updates[0].max_version_level = 1;
    REQUIRE(ask<kafka::UpdateFeaturesResponse>(57, 1, request).error_code == ErrorCode::kNone);
  }
  void reassign(const Ids& replicas) {
    kafka::AlterPartitionReassignmentsRequest request;
    request.topics.emplace_back().name = "t";
    request.topics[0].partitions.emplace_back().replicas = replicas;
    const auto response = ask<kafka::AlterPartitionReassignmentsResponse>(45, 0, request);
    REQUIRE(response.responses.at(0).partitions.at(0).error_code == ErrorCode::kNone);
    run(kSecond_ns);
  }
  controller::PartitionState state() const { return *cluster.image()->partition("t", 0); }
};

TEST_CASE("a reassignment waits for a replica that it keeps only if the replication factor falls") {
  Operated sim(four_brokers(GENERATE(false, true)));
  sim.tell("crash_broker", 2);
  sim.reassign({1, 2, 4});
  CHECK(sim.state().replicas == Ids{1, 2, 4});
  CHECK(sim.state().isr == Ids{1, 4});
  CHECK_FALSE(sim.state().is_reassigned());

  sim.reassign({2, 3});
  CHECK(sim.state().is_reassigned());
  sim.tell("restart_broker", 2);
  sim.run(kSecond_ns);
  CHECK(sim.state().replicas == Ids{2, 3});
  CHECK(sim.finding().empty());
}

TEST_CASE("a change of min.insync.replicas clears the ELR of the topics that it can affect") {
  Operated sim(four_brokers(true));
  sim.create_topic("other");
  sim.do_command(R"({"do":"set_configs","type":"topic","name":"t","configs":{"min.insync.replicas":"2"}})");
  sim.tell("stop_broker", 3);
  sim.tell("stop_broker", 2);
  REQUIRE(sim.state().elr == Ids{2});
  const auto [resource, elr] = GENERATE(table<std::string, Ids>({
      {R"("type":"topic","name":"t")", Ids{}},
      {R"("type":"broker")", Ids{}},
      {R"("type":"topic","name":"other")", Ids{2}},
  }));
  sim.do_command(R"({"do":"set_configs",)" + resource + R"(,"configs":{"min.insync.replicas":"3"}})");
  CHECK(sim.state().elr == elr);
}

TEST_CASE("a disk that was lost without the ELR is a listed loss, even if the ELR is enabled afterwards") {
  using broker::replicated::LossCause;
  Operated sim(four_brokers(true, 0));
  sim.tell("crash_broker", 2);
  sim.tell("crash_broker", 3);
  sim.tell("wipe_disk", 1);
  const bool is_unregistered = GENERATE(false, true);
  if (is_unregistered) {
    sim.unregister(1);
    sim.enable_elr();
    sim.tell("restart_broker", 1);
  } else {
    sim.do_command(R"({"do":"add_rule","point":"broker.metadata.apply","action":"hold","broker":1})");
    sim.tell("restart_broker", 1);
    sim.enable_elr();
    sim.do_command(R"({"do":"remove_rules"})");
  }
  sim.run(kSecond_ns);
  CHECK(sim.finding().empty());
  const auto& losses = sim.cluster.replication()->oracle().losses();
  REQUIRE(losses.size() == 1);
  CHECK(losses[0].cause == (is_unregistered ? LossCause::last_known_leader : LossCause::lost_disk));
}

TEST_CASE("an unregistered broker stays out until it is restarted") {
  Operated sim(four_brokers(GENERATE(false, true)));
  sim.unregister(3);
  // A new controller makes all brokers register again.
  if (GENERATE(false, true)) sim.do_command(R"({"do":"restart_controller"})");
  sim.run(kMinute_ns);
  CHECK(sim.cluster.image()->broker(3) == nullptr);
  CHECK(sim.state().isr == Ids{1, 2});
  CHECK(sim.cluster.settled());

  sim.do_command(GENERATE(R"({"do":"restart_broker","broker":3})", R"({"do":"reset"})"));
  CHECK(sim.state().isr == Ids{1, 2, 3});
  CHECK(sim.finding().empty());
}

TEST_CASE("a broker with stale metadata passes the controller's response on") {
  Operated sim(four_brokers(false));
  sim.do_command(R"({"do":"add_rule","point":"broker.metadata.apply","action":"hold","broker":4})");
  kafka::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = 2;
  resource.resource_name = "t";
  resource.configs.emplace_back().name = "retention.ms";
  resource.configs[0].value = "1000";
  const auto response = sim.ask<kafka::IncrementalAlterConfigsResponse>(44, 0, request);
  CHECK(response.responses.at(0).error_code == ErrorCode::kNone);
  sim.reassign({1, 2});
  sim.unregister(3);
  CHECK(sim.cluster.broker(4)->image().end_offset() < sim.cluster.image()->end_offset());
}

TEST_CASE("a cluster is activated without a broker that is cut off") {
  cluster::ClusterOptions options;
  options.start_stopped = true;
  test::KafkaSim sim(options);
  const char* const block = R"({"do":"block","from":"broker-3","to":"controller"})";
  const bool has_registered = GENERATE(false, true);
  if (!has_registered) sim.do_command(block);
  sim.do_command(R"({"do":"add_rule","point":"controller.activation.snapshot","action":"hold"})");
  for (const std::int32_t broker : sim.cluster.broker_ids()) sim.cluster.restart(broker);
  sim.do_command(R"({"do":"restart_controller"})");
  sim.run(2 * kSecond_ns);
  CHECK(sim.cluster.storage().activator()->obstacle() ==
        (has_registered ? "" : "2 of 3 brokers have registered."));
  sim.do_command(block);
  sim.run(15 * kSecond_ns);
  sim.do_command(R"({"do":"remove_rules"})");

  const controller::Activation record = sim.cluster.storage().activation().value();
  CHECK(record.active);
  CHECK(record.broker_epochs.size() == 2);
  CHECK_FALSE(record.broker_epochs.contains(3));
}

}  // namespace
}  // namespace wt::controller_rules_test::cluster_controller_rules_test
