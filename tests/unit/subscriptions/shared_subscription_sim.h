// A Shared subscription with one consumer, for tests that look at or corrupt the broker's own state of it.
#pragma once

#include "tests/catch.h"

#include <string>

#include "sim/pulsar/topics/topics.h"
#include "tests/unit/pulsar_admin/admin_sim.h"

namespace wt::test {

class SharedSubscriptionSim : public AdminSim {
 public:
  static constexpr const char* kPath = "persistent/public/default/orders";

  explicit SharedSubscriptionSim(const cluster::ClusterOptions& options = {}) : AdminSim(options) {
    REQUIRE(ask(std::string("PUT ") + kPath).status == 204);
    producer = client(leader("orders"));
    REQUIRE(produce_to(producer, "orders"));
    consumer = client(leader("orders"));
    REQUIRE(subscribe(consumer, subscription("orders", "s", pulsar::SubscriptionType::shared)));
  }

  void post(const std::string& path, const std::string& body = "") {
    REQUIRE(ask(std::string("POST ") + kPath + path, body).status == 204);
    cluster.kernel().run_ready();
  }
  // The messages are called "0", "1" and so on.
  void publish_messages(int count) {
    for (int i = 0; i < count; ++i, ++published_)
      REQUIRE(publish(producer, std::to_string(published_), published_));
  }
  int receive_all() {
    int count = 0;
    while (!next_message(consumer).empty()) ++count;
    return count;
  }
  // Acknowledges without waiting for a response, so that no delivery is consumed.
  void acknowledge(const pulsar::MessageId& id) {
    pulsar::CommandAck command;
    command.consumer_id = 1;
    command.message_id.push_back(id);
    say(consumer, command);
    run(kSecond_ns);
  }

  pulsar::Subscription& served() {
    const Uuid topic_id = cluster.image()->topic("orders")->topic_id;
    return *cluster.pulsar_topics(leader("orders"))->loaded(topic_id, 0)->subscriptions().at("s");
  }
  pulsar::Consumer& attached() { return *served().consumers().at(0); }

  Connection producer;
  Connection consumer;

 private:
  std::uint64_t published_ = 0;
};

}  // namespace wt::test
