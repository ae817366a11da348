// A function for campaigns with a correct consumer, which librdkafka's known stall keeps from its record.
#pragma once

#include <wavetank/campaign.h>

#include "tests/search/own_code/kafka_clients.h"

namespace wt::test {

inline bool reads_an_order(wavetank::sim::Run& run) {
  run.cluster().create_topic("orders");
  run.cluster().write("orders", "tea");
  const auto consumer = create_client<RdKafka::KafkaConsumer>(run.cluster().client_config("billing"));
  check(consumer->subscribe({"orders"}));
  bool has_order = false;
  for (int polls = 0; polls < 120 && !has_order; ++polls)
    has_order = std::unique_ptr<RdKafka::Message>(consumer->consume(1000))->err() == RdKafka::ERR_NO_ERROR;
  consumer->close();
  return has_order;
}

}  // namespace wt::test
