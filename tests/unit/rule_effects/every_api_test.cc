// Every action at the points of Kafka's requests does to each API what the manual says.
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "sim/cluster/transactions.h"
#include "sim/formats/byte_reader.h"
#include "sim/formats/crc32c.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/kafka/wire/trace_text.h"
#include "tests/catch.h"
#include "tests/unit/rule_effects/rule_bench.h"

namespace wt::rule_effects {
namespace {

using cluster::BrokerStatus;
using schema::Entity;
using schema::FieldType;

// Gives every list one element, and names the topic "t", the group "g" and the transactional id "x".
void fill(const schema::Table& table, void* object, kafka::Version version, const Uuid& topic_id) {
  constexpr std::int8_t kTopicResource = 2;
  for (const schema::Field& field : table.all()) {
    const std::string_view name = field.name;
    const bool is_list = field.array != nullptr;
    if (!field.versions.contains(version) || field.is_tagged(version)) continue;
    if (name == "subscribed_topic_names") continue;  // Only a heartbeat without them names a partition first.
    if (name == "acks") schema::as<std::int16_t>(schema::member_of(field, object)) = 1;
    if (name == "resource_type") schema::as<std::int8_t>(schema::member_of(field, object)) = kTopicResource;
    if (!is_list && field.entity == Entity::none && name != "resource_name") continue;
    void* value = schema::member_of(field, object);
    if (field.optional != nullptr) value = field.optional->emplace(value);
    if (is_list) {
      field.array->resize(value, 1);
      value = field.array->data(value);
    }
    if (field.type == FieldType::kStruct) fill(*field.element, value, version, topic_id);
    if (field.type == FieldType::kUuid && field.entity == Entity::topic) schema::as<Uuid>(value) = topic_id;
    if (field.type != FieldType::kString) continue;
    const bool is_transaction = field.entity == Entity::transaction || name == "coordinator_keys";
    schema::as<std::string>(value) = field.entity == Entity::group ? "g" : is_transaction ? "x" : "t";
  }
  for (const schema::Field& field : table.all()) {
    if (std::string_view(field.name) == "key_type")
      schema::as<std::int8_t>(schema::member_of(field, object)) = 1;
  }
}

class ApiBench : public test::KafkaSim {
 public:
  explicit ApiBench(bool replicated) : KafkaSim(small_cluster(replicated)) {}

  // Returns false only if the rule is accepted without a warning and then lacks its effect.
  bool keeps_promise(const kafka::ApiSpec& api, std::string_view point, std::string_view action) {
    const std::string filter = absl::StrCat(R"(,"once":true,"client_id":"test","api_key":)", api.key);
    prepare(action);
    if (!promises_effect(try_command(rule_command(point, action, filter)))) {
      do_command(R"({"do":"remove_rules"})");
      return true;
    }
    ++fired;
    const bool has_effect = shows(api, action);
    restore();
    return has_effect;
  }

  int fired = 0;

 private:
  void prepare(std::string_view action) {
    if (!cluster.partition("t", 0)) create_topic("t");
    if (action == "abort_transaction") {
      try_command(R"({"do":"add_client","name":"p","kafka_producer":{"transactional_id":"x"}})");
      try_command(R"({"do":"begin_transaction","client":"p"})");
      try_command(R"({"do":"send","client":"p","topic":"t","value":["v"]})");
      wait_for([this] { return is_transaction_open(); });
    }
    if (action == "expire_member") {
      do_command(
          R"({"do":"add_client","name":"test","kafka_consumer":{"group":"g","topics":["t"],"protocol":"consumer"}})");
      wait_for([this] { return has_member(); });
      do_command(R"({"do":"remove_client","client":"test"})");
    }
  }
  void restore() {
    do_command(R"({"do":"remove_rules"})");
    try_command(R"({"do":"remove_client","client":"p"})");
    for (const std::int32_t id : cluster.broker_ids()) {
      if (cluster.status(id) == BrokerStatus::paused) cluster.resume(id);
      if (cluster.status(id) == BrokerStatus::down) cluster.restart(id);
    }
    cluster.kernel().run_ready();
    wait_for([this] { return cluster.settled(); });
  }
  void wait_for(const std::function<bool()>& done) {
    cluster.kernel().run_until_condition(done, cluster.kernel().now() + 10 * kSecond_ns);
    cluster.kernel().run_ready();
    REQUIRE(done());
  }
  bool is_transaction_open() {
    const std::optional<cluster::TransactionView> found = cluster::find_transaction(cluster, "x");
    return found && found->state == "Ongoing";
  }
  bool has_member() const { return !cluster.group("g").value_or(cluster::GroupView()).members.empty(); }
  std::int32_t leader_epoch() const {
    return cluster.partition("t", 0).value_or(cluster::PartitionView()).leader_epoch;
  }

  bool shows(const kafka::ApiSpec& api, std::string_view action) {
    const kafka::Version version = api.offered.by_release[kafka::kReleaseLines - 1].last;
    kafka::AnyMessage request(*api.request);
    fill(*api.request, request.object(), version, cluster.image()->topic("t")->topic_id);
    const std::int32_t epoch = leader_epoch();
    const TimeNs start_ns = cluster.kernel().now();
    Connection connection = connect(1);
    REQUIRE(send(connection, api, version, request.object()) >= 0);
    const std::optional<Slice> frame = receive(connection, 2 * kRuleDelay_ns);
    if (action == "throttle") {
      send(connection, api, version, request.object());
      receive(connection, 2 * kRuleDelay_ns);
    }
    const bool is_late = cluster.kernel().now() - start_ns >= kRuleDelay_ns;
    cluster.kernel().run_ready();
    const bool is_closed = connection.closed;
    cluster.streams().reset_connection(connection.id);
    if (cluster.rules().all().front().hits != 1) return false;
    if (action.starts_with("answer")) {
      if (!frame) return false;
      const auto response = kafka::decode_response(api, version, *frame);
      return response.ok() &&
             kafka::trace_text(*api.response, response->body.object(), version).find(kRuleError) !=
                 std::string::npos;
    }
    if (action.starts_with("crash")) return has_process(cluster, BrokerStatus::down);
    if (action.starts_with("close") || action.starts_with("kill")) return !frame && is_closed;
    if (action.starts_with("drop") || action == "hold" || action == "pause_client")
      return !frame && !is_closed;
    if (action == "pause") return !frame && has_process(cluster, BrokerStatus::paused);
    if (action == "delay" || action == "throttle") return frame && is_late;
    if (action == "move_leader") return leader_epoch() != epoch;
    if (action == "expire_member") return !has_member();
    if (action == "abort_transaction") return !is_transaction_open();
    return action == "observe" && frame;
  }
};

TEST_CASE("every action on the requests of every Kafka API has its effect, or is refused or warned about") {
  const bool replicated = GENERATE(false, true);
  int fired = 0;
  for (const kafka::ApiSpec& api : kafka::all_apis()) {
    if (api.offered.by_release[kafka::kReleaseLines - 1].empty()) continue;
    ApiBench bench(replicated);
    for (const char* const point : {"kafka.request.received", "kafka.request.answered"}) {
      for (const std::string_view action : all_fault_actions_at(*find_fault_point(point))) {
        INFO(api.name << ": " << action << " at " << point << "; replicated: " << replicated);
        CHECK(bench.keeps_promise(api, point, action));
      }
    }
    fired += bench.fired;
  }
  CHECK(fired > 2'000);
}

bool has_right_checksum(const SliceList& records) {
  constexpr std::size_t kChecksum = 17;  // It covers the bytes of a batch that follow it.
  const Slice batch = flatten(records);
  ByteReader reader(batch.bytes().subspan(kChecksum));
  return static_cast<std::uint32_t>(reader.i32()) == formats::crc32c(batch.bytes().subspan(kChecksum + 4));
}

TEST_CASE("a rule corrupts the records of both APIs that return some") {
  test::KafkaSim sim(small_cluster(GENERATE(false, true)));
  const bool corrupts = GENERATE(false, true);
  sim.create_topic("t");
  sim.do_command(R"({"do":"write_records","topic":"t","records":[{"value":"v"}]})");
  sim.do_command(R"({"do":"add_client","name":"c","kafka_share_consumer":{"group":"g","topics":["t"]}})");
  sim.run(3 * kSecond_ns);
  if (corrupts) sim.do_command(rule_command("kafka.fetch.read", "corrupt", ""));
  test::KafkaSim::Connection connection = sim.connect(sim.leader("t"));

  const auto fetched =
      sim.call<kafka::FetchResponse>(connection, 1, 12, test::KafkaSim::fetch_request("t", 0, 0));
  CHECK(has_right_checksum(fetched.value().responses.at(0).partitions.at(0).records.value()) == !corrupts);

  kafka::ShareFetchRequest request;
  request.group_id = "g";
  request.member_id = Uuid::from_halves(1, 2).text();
  request.max_records = request.batch_size = 1;
  request.max_wait_ms = 500;
  request.topics.push_back({sim.cluster.image()->topic("t")->topic_id, {{0, {}}}});
  const auto acquired = sim.call<kafka::ShareFetchResponse>(connection, 78, 1, request);
  CHECK(has_right_checksum(acquired.value().responses.at(0).partitions.at(0).records) == !corrupts);
}

}  // namespace
}  // namespace wt::rule_effects
