// Programs about the producer and about metadata, on a healthy cluster.
#include <cstring>

#include "tests/parity/programs/clients.h"

namespace parity {
namespace {

// A null pointer stands for a null key or value.
rd_kafka_resp_err_t produce(rd_kafka_topic_t* topic, int partition, const char* key, const char* value,
                            void* opaque = nullptr) {
  const int result = rd_kafka_produce(topic, partition, RD_KAFKA_MSG_F_COPY, const_cast<char*>(value),
                                      value == nullptr ? 0 : std::strlen(value), key,
                                      key == nullptr ? 0 : std::strlen(key), opaque);
  return result == 0 ? RD_KAFKA_RESP_ERR_NO_ERROR : rd_kafka_last_error();
}

using Topic = std::unique_ptr<rd_kafka_topic_t, void (*)(rd_kafka_topic_t*)>;

Topic topic_of(const Client& client, const char* name, rd_kafka_topic_conf_t* conf = nullptr) {
  return {rd_kafka_topic_new(client.handle(), name, conf), rd_kafka_topic_destroy};
}

rd_kafka_topic_conf_t* topic_conf(const char* name, const char* value) {
  rd_kafka_topic_conf_t* const conf = rd_kafka_topic_conf_new();
  say("%s=%s: %d", name, value, rd_kafka_topic_conf_set(conf, name, value, nullptr, 0));
  return conf;
}

void print_metadata(Client& client, const char* name) {
  const rd_kafka_metadata_t* metadata = nullptr;
  const Topic only = topic_of(client, name);
  client.report("metadata", rd_kafka_metadata(client.handle(), 0, only.get(), &metadata, kPatience_ms));
  if (metadata == nullptr) return;
  for (int i = 0; i < metadata->broker_cnt; ++i) say("broker %d", metadata->brokers[i].id);
  for (int i = 0; i < metadata->topic_cnt; ++i) {
    const rd_kafka_metadata_topic_t& topic = metadata->topics[i];
    say("topic %s: %s", topic.topic, describe(topic.err).c_str());
    for (int j = 0; j < topic.partition_cnt; ++j) {
      const rd_kafka_metadata_partition_t& partition = topic.partitions[j];
      say("partition %d: %s, leader %d, %d replicas, %d in sync", partition.id,
          describe(partition.err).c_str(), partition.leader, partition.replica_cnt, partition.isr_cnt);
    }
  }
  rd_kafka_metadata_destroy(metadata);
}

void print_watermarks(Client& client, const char* topic, int partition) {
  std::int64_t low = -7;
  std::int64_t high = -7;
  const auto code =
      rd_kafka_query_watermark_offsets(client.handle(), topic, partition, &low, &high, kPatience_ms);
  client.report("watermarks " + std::to_string(low) + " to " + std::to_string(high), code);
}

}  // namespace

PROGRAM(delivery_reports) {
  create_topic("orders");
  Producer producer("producer");
  const Topic topic = topic_of(producer, "orders");
  std::string opaque = "mine";
  producer.report("produce", produce(topic.get(), 0, "key", "value", opaque.data()));
  producer.report("produce", produce(topic.get(), 0, "key", nullptr));
  producer.report("produce", produce(topic.get(), 0, "", ""));
  producer.report("produce", produce(topic.get(), RD_KAFKA_PARTITION_UA, nullptr, nullptr));
  await_log_end("orders", 4);
  producer.print("no callback runs outside a poll");
  producer.flush();
  say("queue length: %d", rd_kafka_outq_len(producer.handle()));
  say("poll: %d", rd_kafka_poll(producer.handle(), 0));

  Consumer consumer("consumer");
  consumer.assign("orders", 0);
  consumer.observe(4);

  Producer silent("silent", {{"delivery.report.only.error", "true"}});
  silent.send("orders", "unreported");
  silent.flush();
  print_topic("orders");
}

PROGRAM(partitioners) {
  create_topic("orders", 7);
  for (const std::string name :
       {"default", "consistent", "murmur2", "murmur2_random", "fnv1a", "fnv1a_random"}) {
    Producer producer(name, name == "default" ? Settings{} : Settings{{"partitioner", name}});
    const Topic topic = topic_of(producer, "orders");
    std::vector<const char*> keys = {"b", "customer-17", "\xff\xfe\x81"};
    // The other partitioners choose at random without a key.
    if (name != "default" && !name.ends_with("random")) keys.insert(keys.end(), {"", nullptr});
    for (const char* key : keys) {
      produce(topic.get(), RD_KAFKA_PARTITION_UA, key, "v");
      producer.observe(1);
    }
  }
}

PROGRAM(own_partitioner) {
  create_topic("orders", 3);
  Producer producer("producer");
  rd_kafka_topic_conf_t* const conf = rd_kafka_topic_conf_new();
  rd_kafka_topic_conf_set_partitioner_cb(
      conf, [](const rd_kafka_topic_t*, const void*, std::size_t size, std::int32_t count, void*, void*) {
        return count - static_cast<std::int32_t>(size);
      });
  const Topic topic = topic_of(producer, "orders", conf);
  for (const char* key : {"a", "bb", "ccc"}) {
    produce(topic.get(), RD_KAFKA_PARTITION_UA, key, "v");
    producer.observe(1);
  }
}

PROGRAM(headers) {
  create_topic("orders");
  rd_kafka_headers_t* const list = rd_kafka_headers_new(0);
  rd_kafka_header_add(list, "trace", -1, "first", -1);
  rd_kafka_header_add(list, "binary", -1, "\0\xff\n", 3);
  rd_kafka_header_add(list, "trace", -1, "second", -1);
  rd_kafka_header_add(list, "null", -1, nullptr, 0);
  rd_kafka_header_add(list, "empty", -1, "", 0);
  rd_kafka_header_add(list, "gone-soon", 4, "x", 1);
  for (int i = 0; i < 2; ++i) say("remove: %s", describe(rd_kafka_header_remove(list, "gone")).c_str());
  say("count: %zu", rd_kafka_header_cnt(list));
  const void* value = nullptr;
  std::size_t size = 0;
  rd_kafka_header_get_last(list, "trace", &value, &size);
  say("last trace: %s", describe_bytes(value, size).c_str());
  say("third trace: %s", describe(rd_kafka_header_get(list, 2, "trace", &value, &size)).c_str());

  Producer producer("producer");
  producer.report("producev", rd_kafka_producev(producer.handle(), RD_KAFKA_V_TOPIC("orders"),
                                                RD_KAFKA_V_HEADERS(list), RD_KAFKA_V_END));
  producer.report("producev", rd_kafka_producev(producer.handle(), RD_KAFKA_V_TOPIC("orders"),
                                                RD_KAFKA_V_HEADER("one", "1", -1), RD_KAFKA_V_END));
  producer.flush();
  Consumer consumer("consumer");
  consumer.assign("orders", 0);
  consumer.observe(2);
}

PROGRAM(acks_and_compression) {
  create_topic("orders");
  int written = 0;
  for (const std::string acks : {"0", "1", "all"}) {
    Producer producer("acks=" + acks, {{"acks", acks}});
    producer.deliver("orders", acks);
    await_log_end("orders", ++written);
  }
  Producer("acks=2", {{"acks", "2"}}).deliver("orders", "2");
  for (const std::string codec : {"gzip", "snappy", "lz4", "zstd"})
    Producer(codec, {{"compression.type", codec}}).deliver("orders", std::string(500 + written++, 'x'));
  Consumer consumer("consumer");
  consumer.assign("orders", 0);
  consumer.observe(written);
}

PROGRAM(produce_errors) {
  create_topic("orders", 1, R"("configs":{"max.message.bytes":"2000"})");
  Producer producer("producer", {{"message.max.bytes", "5000"}, {"topic.metadata.propagation.max.ms", "0"}});
  producer.send("orders", std::string(6000, 'x'));
  producer.send("orders", "before the metadata", 5);
  producer.observe(1);
  producer.send("orders", "after the metadata", 5);
  producer.deliver("orders", std::string(3000, 'x'));
  producer.deliver("missing", "before the metadata");
  producer.send("missing", "after the metadata");
  producer.flush();
}

PROGRAM(full_queue_and_flush_timeout) {
  create_topic("orders");
  Producer producer("producer", {{"queue.buffering.max.messages", "2"}});
  const Fault held = Fault::before("Produce", "hold");
  for (const char* value : {"a", "b", "c"}) producer.send("orders", value);
  held.await_hit();
  producer.report("flush for 100 ms", rd_kafka_flush(producer.handle(), 100));
  say("queue length: %d", rd_kafka_outq_len(producer.handle()));
  held.remove();
  producer.flush();
  producer.deliver("orders", "c");
}

PROGRAM(linger_and_purge) {
  create_topic("orders");
  Producer producer("producer", {{"linger.ms", "200000"}});
  producer.send("orders", "flushed");
  producer.observe_silence();
  print_topic("orders");
  producer.flush();
  producer.send("orders", "queued");
  producer.report("purge", rd_kafka_purge(producer.handle(), RD_KAFKA_PURGE_F_QUEUE));
  producer.observe(1);

  Producer eager("eager");
  const Fault held = Fault::before("Produce", "hold");
  eager.send("orders", "in flight");
  held.await_hit();
  eager.report("purge", rd_kafka_purge(eager.handle(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT));
  eager.observe(1);
  held.remove();
  await_log_end("orders", 2);
  print_topic("orders");
}

PROGRAM(message_timeout) {
  create_topic("warm");
  create_topic("orders");
  Producer producer("producer");
  producer.deliver("warm", "connects");
  const Topic topic = topic_of(producer, "orders", topic_conf("message.timeout.ms", "4000"));
  const Fault held = Fault::before("Produce", "hold");
  producer.report("produce", produce(topic.get(), 0, nullptr, "in flight"));
  producer.observe(2);
  held.print_hits();
}

PROGRAM(cluster_metadata) {
  create_topic("orders", 2);
  Producer producer("producer");
  print_metadata(producer, "orders");
  print_metadata(producer, "missing");
  char* const id = rd_kafka_clusterid(producer.handle(), kPatience_ms);
  say("cluster id: %s", id == nullptr ? "null" : id);
  rd_kafka_mem_free(producer.handle(), id);
}

PROGRAM(watermarks_and_timestamps) {
  create_topic("orders", 2);
  Producer producer("producer");
  for (const std::int64_t timestamp_ms : {1000, 2000, 3000}) {
    rd_kafka_producev(producer.handle(), RD_KAFKA_V_TOPIC("orders"), RD_KAFKA_V_PARTITION(0),
                      RD_KAFKA_V_TIMESTAMP(timestamp_ms), RD_KAFKA_V_END);
  }
  producer.flush();
  Consumer consumer("consumer");
  for (const int partition : {0, 1, 2}) print_watermarks(consumer, "orders", partition);
  for (const std::int64_t timestamp_ms : {0, 1500, 3001}) {
    const List times = list_of("orders", 0, timestamp_ms);
    const auto code = rd_kafka_offsets_for_times(consumer.handle(), times.get(), kPatience_ms);
    consumer.report("offsets_for_times " + describe(times.get()), code);
  }
  consumer.assign("orders", 1);
  rd_kafka_message_t* const message = rd_kafka_consumer_poll(consumer.handle(), kPatience_ms);
  if (message == nullptr) return say("no message came");
  rd_kafka_timestamp_type_t type = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
  const std::int64_t timestamp_ms = rd_kafka_message_timestamp(message, &type);
  say("timestamp %s of type %d", std::to_string(timestamp_ms).c_str(), type);
  rd_kafka_message_destroy(message);
  std::int64_t low = -7;
  std::int64_t high = -7;
  const auto code = rd_kafka_get_watermark_offsets(consumer.handle(), "orders", 0, &low, &high);
  consumer.report("cached watermarks " + std::to_string(low) + " to " + std::to_string(high), code);
}

}  // namespace parity
