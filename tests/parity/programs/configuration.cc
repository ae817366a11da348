// Programs about configuration, the value types and calls that the client rejects by itself.
#include <array>

#include "tests/parity/programs/clients.h"

namespace parity {
namespace {

std::string value_of(const rd_kafka_conf_t* conf, const char* name) {
  std::array<char, 512> value{};
  std::size_t size = value.size();
  const int result = rd_kafka_conf_get(conf, name, value.data(), &size);
  return name + (result == RD_KAFKA_CONF_OK ? " = " + std::string(value.data())
                                            : " has result " + std::to_string(result));
}

void try_to_open(rd_kafka_type_t type, const Settings& settings) {
  std::string line = type == RD_KAFKA_PRODUCER ? "producer" : "consumer";
  for (const auto& [name, value] : settings) line += " " + name + "=" + value;
  rd_kafka_conf_t* const conf = configure(settings);
  std::array<char, 512> reason{};
  rd_kafka_t* const handle = rd_kafka_new(type, conf, reason.data(), reason.size());
  if (handle != nullptr) {
    say("%s: opens", line.c_str());
    return rd_kafka_destroy(handle);
  }
  say("%s: %s, %s", line.c_str(), describe(rd_kafka_last_error()).c_str(),
      reason[0] == 0 ? "without a reason" : "with a reason");
  rd_kafka_conf_destroy(conf);
}

}  // namespace

PROGRAM(config_defaults) {
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  for (const char* name : {"client.id",
                           "bootstrap.servers",
                           "message.max.bytes",
                           "max.in.flight",
                           "socket.timeout.ms",
                           "reconnect.backoff.ms",
                           "reconnect.backoff.max.ms",
                           "topic.metadata.refresh.interval.ms",
                           "topic.metadata.propagation.max.ms",
                           "allow.auto.create.topics",
                           "security.protocol",
                           "statistics.interval.ms",
                           "group.id",
                           "group.instance.id",
                           "partition.assignment.strategy",
                           "session.timeout.ms",
                           "heartbeat.interval.ms",
                           "max.poll.interval.ms",
                           "enable.auto.commit",
                           "auto.commit.interval.ms",
                           "enable.auto.offset.store",
                           "fetch.wait.max.ms",
                           "fetch.min.bytes",
                           "fetch.max.bytes",
                           "max.partition.fetch.bytes",
                           "fetch.error.backoff.ms",
                           "isolation.level",
                           "enable.partition.eof",
                           "check.crcs",
                           "transactional.id",
                           "transaction.timeout.ms",
                           "enable.idempotence",
                           "enable.gapless.guarantee",
                           "queue.buffering.max.messages",
                           "queue.buffering.max.kbytes",
                           "linger.ms",
                           "retries",
                           "retry.backoff.ms",
                           "compression.type",
                           "batch.num.messages",
                           "batch.size",
                           "delivery.report.only.error",
                           "sticky.partitioning.linger.ms",
                           "acks"})
    say("%s", value_of(conf, name).c_str());
  rd_kafka_conf_destroy(conf);

  rd_kafka_topic_conf_t* const topic = rd_kafka_topic_conf_new();
  for (const char* name : {"acks", "request.timeout.ms", "message.timeout.ms", "delivery.timeout.ms",
                           "partitioner", "compression.codec", "auto.offset.reset"}) {
    std::array<char, 512> value{};
    std::size_t size = value.size();
    const int result = rd_kafka_topic_conf_get(topic, name, value.data(), &size);
    say("topic %s = %s, result %d, size %zu", name, value.data(), result, size);
  }
  rd_kafka_topic_conf_destroy(topic);
}

PROGRAM(config_values) {
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  const Settings attempts = {{"no.such.property", "1"},
                             {"linger.ms", "0.5"},
                             {"linger.ms", "-1"},
                             {"linger.ms", "soon"},
                             {"queue.buffering.max.ms", "20"},
                             {"message.max.bytes", "999"},
                             {"message.max.bytes", "1000"},
                             {"enable.idempotence", "1"},
                             {"enable.idempotence", "FALSE"},
                             {"enable.idempotence", "maybe"},
                             {"acks", "all"},
                             {"acks", "1"},
                             {"acks", "-2"},
                             {"auto.offset.reset", "earliest"},
                             {"auto.offset.reset", "end"},
                             {"auto.offset.reset", "none"},
                             {"isolation.level", "READ_UNCOMMITTED"},
                             {"isolation.level", "serializable"},
                             {"compression.type", "lz4"},
                             {"compression.type", "rar"},
                             {"partitioner", "murmur2"},
                             {"partitioner", "modulo"},
                             {"session.timeout.ms", "0"},
                             {"client.id", "  padded"}};
  for (const auto& [name, value] : attempts) {
    std::array<char, 512> reason{};
    const int result = rd_kafka_conf_set(conf, name.c_str(), value.c_str(), reason.data(), reason.size());
    say("set to '%s': %d%s; %s", value.c_str(), result,
        result != RD_KAFKA_CONF_OK && reason[0] != 0 ? " with a reason" : "",
        value_of(conf, name.c_str()).c_str());
  }
  rd_kafka_conf_t* const copy = rd_kafka_conf_dup(conf);
  rd_kafka_conf_destroy(conf);
  for (const char* name : {"linger.ms", "request.required.acks"})
    say("copy: %s", value_of(copy, name).c_str());
  std::size_t size = 0;
  const int result = rd_kafka_conf_get(copy, "message.max.bytes", nullptr, &size);
  say("size without a buffer: %zu, result %d", size, result);
  rd_kafka_conf_destroy(copy);
}

PROGRAM(config_conflicts) {
  try_to_open(RD_KAFKA_PRODUCER, {{"enable.idempotence", "true"}, {"acks", "1"}});
  try_to_open(RD_KAFKA_PRODUCER, {{"enable.idempotence", "true"}, {"max.in.flight", "6"}});
  try_to_open(RD_KAFKA_PRODUCER, {{"enable.idempotence", "true"}, {"retries", "0"}});
  try_to_open(RD_KAFKA_PRODUCER, {{"enable.gapless.guarantee", "true"}});
  try_to_open(RD_KAFKA_PRODUCER, {{"transactional.id", "t"}, {"enable.idempotence", "false"}});
  try_to_open(RD_KAFKA_PRODUCER, {{"transactional.id", "t"}, {"message.timeout.ms", "70000"}});
  try_to_open(RD_KAFKA_PRODUCER, {{"linger.ms", "2000"}, {"message.timeout.ms", "1000"}});
  try_to_open(RD_KAFKA_PRODUCER, {{"group.id", "g"}});
  try_to_open(RD_KAFKA_CONSUMER, {{"group.id", "g"}, {"max.poll.interval.ms", "10000"}});
  try_to_open(RD_KAFKA_CONSUMER, {{"group.id", "g"}, {"partition.assignment.strategy", "lottery"}});
  try_to_open(RD_KAFKA_CONSUMER,
              {{"group.id", "g"}, {"partition.assignment.strategy", "range,cooperative-sticky"}});

  const Producer producer("producer", {{"transactional.id", "t"}});
  for (const char* name : {"enable.idempotence", "max.in.flight", "retries", "socket.timeout.ms"})
    say("with a transactional id: %s", value_of(rd_kafka_conf(producer.handle()), name).c_str());
}

PROGRAM(partition_lists) {
  const List list(rd_kafka_topic_partition_list_new(0));
  rd_kafka_topic_partition_list_add(list.get(), "payments", 1);
  rd_kafka_topic_partition_list_add_range(list.get(), "orders", 0, 2);
  say("added: %s", describe(list.get()).c_str());
  for (const int partition : {1, 7}) {
    say("set_offset of %d: %s", partition,
        describe(rd_kafka_topic_partition_list_set_offset(list.get(), "orders", partition, 42)).c_str());
    say("found: %d", rd_kafka_topic_partition_list_find(list.get(), "orders", partition) != nullptr);
  }
  const List copy(rd_kafka_topic_partition_list_copy(list.get()));
  for (int i = 0; i < 2; ++i) say("del: %d", rd_kafka_topic_partition_list_del(list.get(), "orders", 0));
  rd_kafka_topic_partition_list_sort(copy.get(), nullptr, nullptr);
  say("rest: %s", describe(list.get()).c_str());
  say("sorted copy: %s", describe(copy.get()).c_str());
}

PROGRAM(calls_without_configuration) {
  Producer producer("producer");
  producer.init();
  producer.begin();
  producer.commit();
  producer.abort();
  producer.report("subscribe", rd_kafka_subscribe(producer.handle(), list_of("orders").get()));
  producer.report("commit", rd_kafka_commit(producer.handle(), nullptr, 0));
  producer.print_fatal_error();

  rd_kafka_t* const groupless = rd_kafka_new(RD_KAFKA_CONSUMER, configure({}), nullptr, 0);
  say("subscribe: %s", describe(rd_kafka_subscribe(groupless, list_of("orders").get())).c_str());
  say("assign: %s", describe(rd_kafka_assign(groupless, list_of("orders").get())).c_str());
  say("flush: %s", describe(rd_kafka_flush(groupless, 0)).c_str());
  say("init_transactions: %s", describe(rd_kafka_init_transactions(groupless, 0)).c_str());
  say("close: %s", describe(rd_kafka_consumer_close(groupless)).c_str());
  say("name: %s", rd_kafka_name(groupless));
  rd_kafka_destroy(groupless);
}

}  // namespace parity
