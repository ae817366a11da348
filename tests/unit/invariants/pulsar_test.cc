// The invariants of Pulsar's cursors and subscriptions fire when the broker's state is corrupted.
#include "tests/catch.h"

#include <string>
#include <utility>
#include <vector>

#include "sim/formats/byte_writer.h"
#include "tests/unit/invariants/violation.h"
#include "tests/unit/subscriptions/shared_subscription_sim.h"

namespace wt::pulsar {
namespace {

struct TwoMessagesHeld : test::SharedSubscriptionSim {
  TwoMessagesHeld() {
    publish_messages(2);
    REQUIRE(receive_all() == 2);
  }
  std::string violated() { return cluster.kernel().finding() ? cluster.kernel().finding()->check : ""; }
};

// Stores a state with mark 3, these ranges, and one partly acknowledged entry.
std::string violated_by_storing(const std::vector<std::pair<int, int>>& ranges, std::int64_t partly_acked) {
  ByteWriter out;
  out.u8(1);
  out.i64(3);
  out.u32(static_cast<std::uint32_t>(ranges.size()));
  for (const auto& [first, end] : ranges) {
    out.i64(first);
    out.i64(end);
  }
  out.u32(1);
  out.i64(partly_acked);
  out.u32(1);
  out.i64(0b10);
  const AckState state = AckState::decode(out.to_slice()).value();
  return test::violation_of([&] { state.encode(); });
}

TEST_CASE("malformed acknowledgements are never stored") {
  CHECK(violated_by_storing({{5, 7}, {8, 9}}, 4).empty());
  CHECK(violated_by_storing({{5, 7}, {6, 9}}, 4) == "pulsar.cursor.ranges");
  CHECK(violated_by_storing({{3, 4}}, 4) == "pulsar.cursor.ranges");
  CHECK(violated_by_storing({{5, 7}}, 6) == "pulsar.cursor.batch");
}

TEST_CASE("a cursor moves back only on a seek or a reset") {
  TwoMessagesHeld sim;
  sim.acknowledge(sim.ids["0"]);
  REQUIRE(sim.served().cursor().acks().mark() == 1);
  SECTION("by a reset") {
    sim.post("/subscription/s/resetcursor/0");
    CHECK(sim.served().cursor().acks().mark() == 0);
    CHECK(sim.violated().empty());
  }
  SECTION("by anything else") {
    sim.served().cursor().acks() = AckState(0);
    sim.acknowledge(sim.ids["1"]);
    CHECK(sim.violated() == "pulsar.cursor.monotonic");
  }
}

TEST_CASE("an entry that is delivered while a consumer holds it is a finding") {
  TwoMessagesHeld sim;
  sim.attached().held[2] = Delivery();
  sim.send(sim.producer, "2", 2);
  sim.run(kSecond_ns);
  CHECK(sim.violated() == "pulsar.subscription.single_holder");
}

TEST_CASE("a wrong count of unacknowledged messages is a finding") {
  TwoMessagesHeld sim;
  ++sim.attached().held_messages;
  sim.acknowledge(sim.ids["0"]);
  sim.acknowledge(sim.ids["1"]);
  CHECK(sim.violated() == "pulsar.subscription.unacked_count");
}

TEST_CASE("a subscription that rewinds while consumers hold messages is a finding") {
  TwoMessagesHeld sim;
  // The consumer loses an entry without the subscription's knowledge.
  sim.attached().held.erase(1);
  --sim.attached().held_messages;
  sim.cluster.streams().external_reset(sim.consumer.id);
  sim.run(kSecond_ns);
  CHECK(sim.violated() == "pulsar.subscription.rewind");
}

}  // namespace
}  // namespace wt::pulsar
