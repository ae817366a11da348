// KoP's and StreamNative's names for the topics of a Pulsar namespace.
#include "sim/kafka/wire/messages/metadata.h"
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

TEST_CASE("a Kafka topic keeps its dotted name") {
  Shop sim;
  sim.create_topic("public.shop.orders");
  auto connection = sim.connect(sim.leader("public.shop.orders"));
  sim.write(connection, "public.shop.orders");
  CHECK(sim.cluster.partition("public.shop.orders", 0)->leo == 1);
  CHECK(sim.cluster.partition(kFullName, 0)->leo == 0);
}

}  // namespace wt::kafka::topic_aliases_test
