// What a topic's next leader knows of the one before.

#include "sim/cluster/subscriptions.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_handlers/pulsar_sim.h"

namespace ownership_test {

using namespace wt;
using namespace wt::pulsar;
using wt::test::PulsarSim;

namespace {

struct Owned : PulsarSim {
  std::int32_t move() {
    const std::int32_t next = leader("orders") % 3 + 1;
    do_command(R"({"do":"move_leader","topic":"orders","partition":0,"to":)" + std::to_string(next) + "}");
    run(kSecond_ns);
    return next;
  }
  template <class Answer = CommandProducerSuccess>
  std::optional<Answer> own(Connection& on, std::uint64_t id, AccessMode mode,
                            std::optional<std::uint64_t> epoch = std::nullopt) {
    CommandProducer command;
    command.topic = "persistent://public/default/orders";
    command.producer_id = id;
    command.request_id = ++request_;
    command.producer_access_mode = mode;
    command.topic_epoch = epoch;
    say(on, command);
    return hear<Answer>(on);
  }
};

}  // namespace

TEST_CASE("a producer that lost the topic to another is fenced by every later leader") {
  Owned sim;
  auto first = sim.client(1);
  const auto old = sim.own(first, 1, AccessMode::exclusive);
  REQUIRE(old);
  const auto taken = sim.own(first, 2, AccessMode::exclusive_with_fencing);
  REQUIRE(taken);
  CHECK(*taken->topic_epoch == *old->topic_epoch + 1);
  auto later = sim.client(sim.move());
  const auto refused = sim.own<CommandError>(later, 1, AccessMode::exclusive, old->topic_epoch);
  REQUIRE(refused);
  CHECK(refused->error == ServerError::producer_fenced);
  CHECK(sim.own(later, 2, AccessMode::exclusive, taken->topic_epoch));
  // The record of the epoch is no subscription.
  CHECK(cluster::subscriptions_of(sim.cluster, "orders")->empty());
}

TEST_CASE("a topic opens although its former leader acknowledges until the end") {
  Owned sim;
  constexpr std::int32_t kOldLeader = 1;  // it creates the topic
  auto producer = sim.client(kOldLeader);
  REQUIRE(sim.produce_to(producer, "orders"));
  auto consumer = sim.client(kOldLeader);
  REQUIRE(sim.subscribe(consumer, sim.subscription("orders", "s")));
  for (std::uint64_t i = 0; i < 40; ++i) {
    REQUIRE(sim.publish(producer, "m" + std::to_string(i), i));
    REQUIRE(sim.next_message(consumer) == "m" + std::to_string(i));
  }
  // The old leader hears late that it is none any more, and so writes while the next one reads.
  sim.do_command(R"({"do":"clog","from":"controller","to":"broker-)" + std::to_string(kOldLeader) + R"("})");
  const std::int32_t next = kOldLeader % 3 + 1;
  FaultRule slow;
  slow.point = "metadata.cas";
  slow.action = FaultAction::delay;
  slow.delay_ns = 20 * kMillisecond_ns;
  REQUIRE(sim.cluster.rules().add(slow).ok());
  sim.do_command(R"({"do":"move_leader","topic":"orders","partition":0,"to":)" + std::to_string(next) + "}");
  auto back = sim.client(next);
  sim.say(back, sim.subscription("orders", "s"));
  for (int i = 0; i < 40; ++i) {
    CommandAck ack;
    ack.consumer_id = 1;
    ack.message_id.push_back(sim.ids["m" + std::to_string(i)]);
    sim.say(consumer, ack);
    sim.run(5 * kMillisecond_ns);
  }
  CHECK(sim.hear<CommandSuccess>(back, 10 * kSecond_ns));
}

}  // namespace ownership_test
