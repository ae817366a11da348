// What ends the wait of a throttled connection while the clock is frozen.

#include "sim/kafka/wire/messages/client_quotas.h"
#include "tests/catch.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::kafka {
namespace {

TEST_CASE("the next request ends the wait of a producer beyond its quota, but not that of a consumer",
          "[frozen_quota]") {
  test::KafkaSim sim;
  sim.create_topic("t");
  auto producer = sim.connect(sim.leader("t"));
  auto consumer = sim.connect(sim.leader("t"));
  AlterClientQuotasRequest quotas;
  quotas.entries.push_back(
      {{{"client-id", "test"}}, {{"producer_byte_rate", 10, false}, {"consumer_byte_rate", 10, false}}});
  REQUIRE(sim.call<AlterClientQuotasResponse>(producer, 49, 1, quotas));
  const ProduceRequest write = sim.produce_request("t", sim.batch(std::string(1000, 'x')));
  REQUIRE(sim.call<ProduceResponse>(producer, 0, 9, write).value().throttle_time_ms > 0);
  const FetchRequest read = test::KafkaSim::fetch_request("t", 0, 0);
  REQUIRE(sim.call<FetchResponse>(consumer, 1, 12, read).value().throttle_time_ms > 0);
  // The host ends the timers whose tag is a connection with a further request.
  std::vector<std::uint64_t> tags;
  for (const Kernel::Parked& timer : sim.cluster.kernel().parked()) tags.push_back(timer.tag);
  CHECK(tags == std::vector<std::uint64_t>{producer.id, 0});
}

}  // namespace
}  // namespace wt::kafka
