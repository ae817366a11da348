// Programs that use librdkafka++, which is linked as the distribution built it.
#include <librdkafka/rdkafkacpp.h>

#include <map>
#include <memory>
#include <stdexcept>

#include "tests/parity/stage.h"

namespace parity {
namespace {

class Callbacks final : public RdKafka::DeliveryReportCb, public RdKafka::RebalanceCb {
 public:
  void dr_cb(RdKafka::Message& message) override {
    say("delivery to %s[%d]@%d: error %d, status %d", message.topic_name().c_str(), message.partition(),
        static_cast<int>(message.offset()), message.err(), message.status());
  }

  void rebalance_cb(RdKafka::KafkaConsumer* consumer, RdKafka::ErrorCode code,
                    std::vector<RdKafka::TopicPartition*>& partitions) override {
    const bool assigns = code == RdKafka::ERR__ASSIGN_PARTITIONS;
    say("rebalance %d of %zu partitions: %d", code, partitions.size(),
        assigns ? consumer->assign(partitions) : consumer->unassign());
  }
};

template <typename Handle>
std::unique_ptr<Handle> open(Callbacks& callbacks, std::map<std::string, std::string> settings) {
  const std::unique_ptr<RdKafka::Conf> conf(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  std::string reason;
  settings["bootstrap.servers"] = bootstrap();
  for (const auto& [name, value] : settings) {
    if (conf->set(name, value, reason) != RdKafka::Conf::CONF_OK) throw std::runtime_error(reason);
  }
  if (settings.contains("group.id")) {
    conf->set("rebalance_cb", static_cast<RdKafka::RebalanceCb*>(&callbacks), reason);
  } else {
    conf->set("dr_cb", static_cast<RdKafka::DeliveryReportCb*>(&callbacks), reason);
  }
  std::unique_ptr<Handle> handle(Handle::create(conf.get(), reason));
  if (handle == nullptr) throw std::runtime_error(reason);
  return handle;
}

std::unique_ptr<RdKafka::KafkaConsumer> subscribe_to_orders(Callbacks& callbacks) {
  auto consumer = open<RdKafka::KafkaConsumer>(
      callbacks,
      {{"group.id", "readers"}, {"auto.offset.reset", "earliest"}, {"enable.auto.commit", "false"}});
  say("subscribe: %d", consumer->subscribe({"orders"}));
  return consumer;
}

void send(RdKafka::Producer& producer, const std::string& topic, std::string value) {
  RdKafka::Headers* const headers = RdKafka::Headers::create();
  headers->add("origin", "shop");
  const RdKafka::ErrorCode code =
      producer.produce(topic, RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY, value.data(),
                       value.size(), "key", 3, 0, headers, nullptr);
  if (code != RdKafka::ERR_NO_ERROR) delete headers;
  say("produce: %d", code);
}

void receive(RdKafka::KafkaConsumer& consumer, int timeout_ms) {
  const std::unique_ptr<RdKafka::Message> message(consumer.consume(timeout_ms));
  if (message->err() != RdKafka::ERR_NO_ERROR) return say("consume: %d", message->err());
  const std::string value(static_cast<const char*>(message->payload()), message->len());
  say("message %s@%d, key %s", value.c_str(), static_cast<int>(message->offset()),
      message->key() == nullptr ? "null" : message->key()->c_str());
  if (message->headers() == nullptr) return;
  for (const RdKafka::Headers::Header& header : message->headers()->get_all())
    say("header %s=%s", header.key().c_str(), header.value_string());
}

void report(const char* call, RdKafka::Error* result) {
  const std::unique_ptr<RdKafka::Error> error(result);
  if (error == nullptr) return say("%s: ok", call);
  say("%s: %d, retriable %d, abortable %d, fatal %d", call, error->code(), error->is_retriable(),
      error->txn_requires_abort(), error->is_fatal());
}

}  // namespace

PROGRAM(wrapper_round_trip) {
  create_topic("orders", 3);
  Callbacks callbacks;
  const auto producer = open<RdKafka::Producer>(callbacks, {{"enable.idempotence", "true"}});
  const Fault fault = Fault::before("Produce", "close_after");
  send(*producer, "orders", "a");
  send(*producer, "orders", "b");
  say("flush: %d", producer->flush(kPatience_ms));
  fault.print_hits();

  const auto consumer = subscribe_to_orders(callbacks);
  receive(*consumer, kPatience_ms);
  receive(*consumer, kPatience_ms);
  receive(*consumer, 200);
  say("commit: %d", consumer->commitSync());
  std::vector<RdKafka::TopicPartition*> partitions;
  consumer->assignment(partitions);
  say("committed: %d", consumer->committed(partitions, kPatience_ms));
  for (const RdKafka::TopicPartition* partition : partitions)
    say("partition %d at %d", partition->partition(), static_cast<int>(partition->offset()));
  RdKafka::TopicPartition::destroy(partitions);
  say("close: %d", consumer->close());
}

PROGRAM(wrapper_transaction) {
  create_topic("orders");
  create_topic("invoices");
  write_values("orders", {"order"});
  Callbacks callbacks;
  const auto consumer = subscribe_to_orders(callbacks);
  receive(*consumer, kPatience_ms);
  const auto producer = open<RdKafka::Producer>(callbacks, {{"transactional.id", "billing"}});
  report("init", producer->init_transactions(kPatience_ms));
  const std::unique_ptr<RdKafka::TopicPartition> offset(RdKafka::TopicPartition::create("orders", 0, 1));
  const std::unique_ptr<RdKafka::ConsumerGroupMetadata> group(consumer->groupMetadata());
  const auto bill = [&] {
    report("begin", producer->begin_transaction());
    report("send_offsets", producer->send_offsets_to_transaction({offset.get()}, group.get(), kPatience_ms));
    send(*producer, "invoices", "invoice");
    say("flush: %d", producer->flush(kPatience_ms));
    report("commit", producer->commit_transaction(kPatience_ms));
  };
  bill();
  const Fault fault = Fault::before("EndTxn", "abort_transaction");
  bill();
  fault.print_hits();
  print_topic("invoices");
  print_committed("readers", "orders");
  say("close: %d", consumer->close());
}

}  // namespace parity
