// How a Shared subscription counts unacknowledged and delayed messages. The figures are those of a real
// broker.
#include "tests/catch.h"

#include <string>
#include <vector>

#include "sim/formats/byte_writer.h"
#include "tests/unit/subscriptions/shared_subscription_sim.h"

namespace wt::pulsar {
namespace {

using test::SharedSubscriptionSim;

// Publishes a batch of ten messages and returns its id once the consumer has received it.
MessageId deliver_batch(SharedSubscriptionSim& sim, std::uint64_t sequence) {
  ByteWriter content;
  formats::SingleMessageMetadata single;
  single.payload_size = 1;
  for (int i = 0; i < 10; ++i) formats::append_batched_message(content, single, Slice::copy_of("x").bytes());
  sim.change_metadata = [](formats::MessageMetadata& metadata) { metadata.num_messages_in_batch = 10; };
  REQUIRE(sim.publish(sim.producer, std::string(content.to_slice().text()), sequence));
  const auto delivered = sim.hear<CommandMessage>(sim.consumer);
  REQUIRE(delivered);
  return delivered->message_id;
}

TEST_CASE("messages that are acknowledged inside a batch no longer count as unacknowledged") {
  SharedSubscriptionSim sim;
  sim.post("/maxUnackedMessagesOnConsumer", "20");
  MessageId id;
  for (std::uint64_t batch = 0; batch < 4; ++batch) {
    id = deliver_batch(sim, batch * 10);
    id.batch_size = 10;
    id.ack_set = {0b1};
    sim.acknowledge(id);
  }
  CHECK(sim.attached().held_messages == 4);

  // A repeated acknowledgement changes nothing, and a redelivery brings only what is left.
  sim.acknowledge(id);
  CommandRedeliverUnacknowledgedMessages redeliver;
  redeliver.consumer_id = 1;
  sim.say(sim.consumer, redeliver);
  CHECK(sim.receive_all() == 4);
  CHECK(sim.attached().held_messages == 4);

  id.ack_set.clear();
  sim.acknowledge(id);
  CHECK(sim.attached().held_messages == 3);
  CHECK(sim.finding().empty());
}

TEST_CASE("a consumer at its limit of unacknowledged messages resumes at half of the limit") {
  SharedSubscriptionSim sim;
  sim.post("/maxUnackedMessagesOnConsumer", "10");
  sim.publish_messages(30);
  REQUIRE(sim.receive_all() == 10);
  CHECK(sim.served().is_at_own_limit(sim.attached()));
  SECTION("by acknowledgements") {
    std::vector<int> received;
    for (int i = 0; i < 5; ++i) {
      sim.acknowledge(sim.ids[std::to_string(i)]);
      received.push_back(sim.receive_all());
    }
    CHECK(received == std::vector<int>{0, 0, 0, 0, 5});
  }
  SECTION("but a negative acknowledgement is redelivered at once") {
    CommandRedeliverUnacknowledgedMessages redeliver;
    redeliver.consumer_id = 1;
    redeliver.message_ids = {sim.ids["3"]};
    sim.say(sim.consumer, redeliver);
    CHECK(sim.next_message(sim.consumer) == "3");
    CHECK(sim.receive_all() == 0);
  }
}

TEST_CASE("delayed messages that are skipped no longer count as delayed") {
  SharedSubscriptionSim sim;
  sim.delay_ms = 3'600'000;
  sim.publish_messages(5);
  CHECK(sim.receive_all() == 0);
  CHECK(sim.served().delayed() == 5);
  sim.post("/subscription/s/skip/2");
  CHECK(sim.served().delayed() == 3);
  sim.post("/subscription/s/skip_all");
  CHECK(sim.served().delayed() == 0);
  CHECK(sim.served().backlog() == 0);
}

}  // namespace
}  // namespace wt::pulsar
