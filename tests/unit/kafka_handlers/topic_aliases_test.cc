// KoP's and StreamNative's names for the topics of a Pulsar namespace.
#include "sim/kafka/server/topic_aliases.h"
#include "sim/kafka/server/own_names.h"
#include "sim/kafka/wire/messages/metadata.h"
#include "sim/kafka/wire/messages/streams_groups.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_admin/admin_sim.h"

namespace wt::kafka::topic_aliases_test {
namespace {

constexpr const char* kFullName = "persistent://public/shop/orders";

struct Shop : test::AdminSim {
  Shop() {
    REQUIRE(ask("PUT namespaces/public/shop").status == 204);
    REQUIRE(ask("PUT persistent/public/shop/orders/partitions", "1").status == 204);
    run(kSecond_ns);
  }
  void write(Connection& on, const std::string& name) {
    const auto response = call<ProduceResponse>(on, 0, 9, produce_request(name, batch("tea"))).value();
    CHECK(response.responses.at(0).name == name);
    CHECK(response.responses.at(0).partition_responses.at(0).error_code == ErrorCode::kNone);
  }
};

}  // namespace

TEST_CASE("each form of a name reaches the same topic, and comes back as it was spelt") {
  Shop sim;
  auto connection = sim.connect(sim.leader(kFullName));
  std::map<std::string, ErrorCode> expected{{"public/absent/orders", ErrorCode::kInvalidTopicException},
                                            {"public.shop.absent", ErrorCode::kUnknownTopicOrPartition}};
  std::int64_t count = 0;
  for (const char* const name : {"public/shop/orders", "public.shop.orders", kFullName}) {
    sim.write(connection, name);
    const auto fetched = sim.call<FetchResponse>(connection, 1, 12, Shop::fetch_request(name, 0, 0)).value();
    CHECK(fetched.responses.at(0).topic == name);
    CHECK(fetched.responses.at(0).partitions.at(0).high_watermark == ++count);
    expected[name] = ErrorCode::kNone;
  }
  MetadataRequest request;
  request.topics.emplace();
  for (const auto& [name, error] : expected) request.topics->emplace_back().name = name;
  const auto response = sim.call<MetadataResponse>(connection, 3, 12, request).value();
  std::map<std::string, ErrorCode> described;
  for (const auto& topic : response.topics) described[topic.name.value()] = topic.error_code;
  CHECK(described == expected);
}

TEST_CASE("the second form of an idempotent producer is refused, and a retry is not") {
  const bool by_id = GENERATE(false, true);
  const bool moves = GENERATE(false, true);
  const auto [first, second] = GENERATE(table<std::string, std::string>(
      {{kFullName, "public/shop/orders"}, {"public.shop.orders", kFullName}}));
  Shop sim;
  const auto send = [&](const std::string& name, const Slice& records) {
    auto connection = sim.connect(sim.leader(kFullName));
    MetadataRequest lookup;
    lookup.topics.emplace().emplace_back().name = name;
    ProduceRequest request = sim.produce_request(by_id ? "" : name, records);
    if (by_id)
      request.topic_data.at(0).topic_id =
          sim.call<MetadataResponse>(connection, 3, 12, lookup).value().topics.at(0).topic_id;
    return sim.call<ProduceResponse>(connection, 0, by_id ? 13 : 9, request)
        .value()
        .responses.at(0)
        .partition_responses.at(0)
        .error_code;
  };
  const auto batch = [&sim](const char* value, std::int32_t sequence) {
    return sim.batch(value, {.producer_id = 7, .producer_epoch = 0, .base_sequence = sequence});
  };
  const Slice tea = batch("tea", 0);
  CHECK(send(first, tea) == ErrorCode::kNone);
  if (moves) sim.do_command(R"({"do":"move_leader","topic":"public/shop/orders"})");
  sim.run(kSecond_ns);
  CHECK(send(second, by_id ? batch("jam", 0) : tea) == ErrorCode::kInvalidTopicException);
  CHECK(send(first, tea) == ErrorCode::kNone);
  CHECK(send(first, batch("bread", 1)) == ErrorCode::kNone);
  if (!by_id) CHECK(send(second, batch("milk", 1)) == ErrorCode::kInvalidTopicException);
  CHECK(sim.cluster.partition(kFullName, 0)->leo == 2);
}

TEST_CASE("one request can write under two forms") {
  Shop sim;
  auto connection = sim.connect(sim.leader(kFullName));
  ProduceRequest request = sim.produce_request("public/shop/orders", sim.batch("tea"));
  request.topic_data.push_back(sim.produce_request(kFullName, sim.batch("jam")).topic_data.at(0));
  CHECK(sim.call<ProduceResponse>(connection, 0, 9, request).value().responses.at(1).name == kFullName);
  CHECK(sim.cluster.partition(kFullName, 0)->leo == 2);
}

TEST_CASE("aliases cover dotted namespaces, and ACLs for what does not exist yet") {
  Shop sim;
  REQUIRE(sim.ask("PUT namespaces/public/eu.shop").status == 204);
  REQUIRE(sim.ask("PUT persistent/public/eu.shop/orders.v1").status == 204);
  const controller::ImagePtr image = sim.cluster.image();
  CHECK(resolve_alias(*image, "public.eu.shop.orders.v1", "Produce") ==
        "persistent://public/eu.shop/orders.v1");
  CHECK(resolve_alias(*image, "acme/shop/orders", "CreateAcls") == "persistent://acme/shop/orders");
  CHECK(resolve_alias(*image, "acme/shop/", "CreateAcls") == "persistent://acme/shop/");
  CHECK(!resolve_alias(*image, "acme/shop/", "CreateTopics"));
}

TEST_CASE("the changelog of a streams topology may have an alias") {
  Shop sim;
  Request request;
  request.api = find_api(88);
  request.body = AnyMessage(StreamsGroupHeartbeatRequest::kTable);
  auto& topology = request.body.get<StreamsGroupHeartbeatRequest>()->topology.emplace();
  auto& changelog = topology.subtopologies.emplace_back().state_changelog_topics.emplace_back();
  changelog.name = "public.shop.orders";
  ConnectionState client;
  OwnNames(client, *sim.cluster.broker(1)).resolve(request);
  CHECK(changelog.name == kFullName);
}

TEST_CASE("a Kafka topic keeps its dotted name") {
  Shop sim;
  sim.create_topic("public.shop.orders");
  auto connection = sim.connect(sim.leader("public.shop.orders"));
  sim.write(connection, "public.shop.orders");
  CHECK(sim.cluster.partition("public.shop.orders", 0)->leo == 1);
  CHECK(sim.cluster.partition(kFullName, 0)->leo == 0);
}

}  // namespace wt::kafka::topic_aliases_test
