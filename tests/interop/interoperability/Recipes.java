// Kafka's and Pulsar's Java clients on the same topics. Words: Kafka's bootstrap addresses, the address of Pulsar's HTTP
// service, a token, the authority of the certificates, a broker's address for Pulsar, a token of somebody who may do
// nothing. Says "fine NAME" for each part
// that holds, and asks for what is to happen outside: see test_interoperability.py, which makes the topics of the recipes.
import io.streamnative.pulsar.handlers.kop.KafkaPayloadProcessor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.common.naming.TopicName;

final class Recipes extends Sides {
  interface Part {
    void tell() throws Exception;
  }

  // Kafka's own format: only a consumer that knows it can read it.
  static void kafkaFormat() throws Exception {
    String topic = "topic-with-kafka-format";
    List<String> codecs = List.of("none", "gzip", "snappy", "lz4", "zstd");
    for (String codec : codecs) {
      try (KafkaProducer<byte[], byte[]> producer = producer("compression.type", codec)) {
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, bytes("key"), bytes(codec.repeat(100)));
        record.headers().add("codec", bytes(codec));
        RecordMetadata written = producer.send(record).get();
        expect(written.partition() == 0 && written.offset() == codecs.indexOf(codec), written);
      }
    }
    Consumer<byte[]> consumer = subscription(topic).messagePayloadProcessor(new KafkaPayloadProcessor()).subscribe();
    for (String codec : codecs) {
      Message<byte[]> message = next(consumer);
      expect(text(message.getValue()).equals(codec.repeat(100)) && message.getKey().equals("key"), message.getKey());
      expect(message.getProperty("codec").equals(codec), message.getProperties());
    }
    consumer.close();
    consumer = subscription(topic).subscriptionName("plain").subscribe();
    Message<byte[]> unread = consumer.receive(500, TimeUnit.MILLISECONDS);
    expect(unread == null, "read without a payload processor");
    consumer.close();
    // Nobody should write there with a Pulsar client, and what somebody does write is a record all the same.
    try (Producer<byte[]> producer = pulsar.newProducer().topic(topic).create()) {
      producer.send(bytes("by Pulsar"));
    }
    ask("told " + topic + "-0 has the format kafka");
    expect(text(read(topic, 6).get(5).value()).equals("by Pulsar"), "record by Pulsar");
  }

  // Three partitions: a message's id says where its record is.
  static void pulsarFormat() throws Exception {
    String topic = "topic-with-pulsar-format";
    Map<String, String> places = new HashMap<>();
    try (Producer<byte[]> producer = pulsar.newProducer().topic(topic).enableBatching(false).create()) {
      for (int i = 0; i < 9; i++) {
        MessageIdAdv id = (MessageIdAdv) producer.send(bytes("my-message-" + i));
        places.put("my-message-" + i, id.getPartitionIndex() + "@" + id.getEntryId());
      }
    }
    for (ConsumerRecord<byte[], byte[]> record : read(topic, 9)) {
      String place = record.partition() + "@" + record.offset();
      expect(place.equals(places.remove(text(record.value()))), text(record.value()) + " at " + place);
    }
  }

  // Three consumers that share a topic by key, and what each of them got.
  static final class Sharing implements AutoCloseable {
    final List<Consumer<byte[]>> all = new ArrayList<>();
    final Map<String, Set<String>> consumers = new TreeMap<>();
    final Map<String, Set<Integer>> partitions = new TreeMap<>();
    final Map<String, List<String>> values = new TreeMap<>();

    Sharing(String topic) throws Exception {
      for (String name : List.of("one", "two", "three")) {
        all.add(subscription(topic).subscriptionName("shared").subscriptionType(SubscriptionType.Key_Shared)
            .consumerName(name).messageListener(this::take).subscribe());
      }
    }

    synchronized void take(Consumer<byte[]> consumer, Message<byte[]> message) {
      String key = text(message.getKeyBytes());
      consumers.computeIfAbsent(key, k -> new HashSet<>()).add(consumer.getConsumerName());
      partitions.computeIfAbsent(key, k -> new HashSet<>()).add(TopicName.getPartitionIndex(message.getTopicName()));
      values.computeIfAbsent(key, k -> new ArrayList<>()).add(text(message.getValue()));
      consumer.acknowledgeAsync(message);
      notifyAll();
    }

    synchronized Set<String> await(int count) throws Exception {
      long deadline_ms = System.currentTimeMillis() + PATIENCE_S * 1000L;
      while (values.values().stream().mapToInt(List::size).sum() < count) {
        expect(System.currentTimeMillis() < deadline_ms, values);
        wait(1000);
      }
      Set<String> busy = new HashSet<>();
      consumers.values().forEach(busy::addAll);
      return busy;
    }

    public void close() throws Exception {
      for (Consumer<byte[]> consumer : all) consumer.close();
    }
  }

  // One entry a record: each goes where its own key belongs, also those of one batch.
  static void nonBatchedFormat() throws Exception {
    String topic = "topic-with-pulsar-non-batched-format";
    try (Sharing sharing = new Sharing(topic)) {
      Map<String, Set<Integer>> partitions = new TreeMap<>();
      List<String> expected = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        String key = "key-" + i % 10;
        var sent = kafka.send(new ProducerRecord<>(topic, bytes(key), bytes("" + i)));
        if (i >= 50) partitions.computeIfAbsent(key, k -> new HashSet<>()).add(sent.get().partition());
      }
      Set<String> busy = sharing.await(100);
      for (int key = 0; key < 10; key++) {
        expected.clear();
        for (int i = key; i < 100; i += 10) expected.add("" + i);
        expect(sharing.values.get("key-" + key).equals(expected), sharing.values);
        expect(sharing.consumers.get("key-" + key).size() == 1, sharing.consumers);
      }
      expect(sharing.partitions.equals(partitions), sharing.partitions + " instead of " + partitions);
      expect(busy.size() == 3, sharing.consumers);
    }
  }

  // In the other format the first key of a batch decides for all of it.
  static void batchedKeys() throws Exception {
    try (Sharing sharing = new Sharing("batched-keys")) {
      List<String> keys = new ArrayList<>();
      for (int i = 0; i < 20; i++) keys.add("key-" + i);
      writeTogether("batched-keys", keys);
      Set<String> busy = sharing.await(20);
      expect(busy.size() == 1, sharing.consumers);
    }
  }

  public static void main(String[] words) throws Exception {
    // The client's threads would keep a failed program alive, and its test would wait until its time limit.
    Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace();
      System.exit(1);
    });
    login = loginWith(words[0], words[2], words[3]);
    kafka = producer();
    pulsar = connect(words[1], words[2], words[3]);
    Map<String, Part> parts = new LinkedHashMap<>();
    parts.put("kafka-format", Recipes::kafkaFormat);
    parts.put("pulsar-format", Recipes::pulsarFormat);
    parts.put("non-batched-format", Recipes::nonBatchedFormat);
    parts.put("batched-keys", Recipes::batchedKeys);
    parts.put("keys", Conversions::keys);
    parts.put("headers", Conversions::headers);
    parts.put("messages", Conversions::messages);
    parts.put("mixed", Conversions::mixed);
    parts.put("defaults", Conversions::defaults);
    parts.put("formats", Conversions::formats);
    parts.put("transactions", Conversions::transactions);
    parts.put("aborts", Conversions::aborts);
    parts.put("schemas", Conversions::schemas);
    parts.put("statistics", Conversions::statistics);
    parts.put("permissions", () -> Conversions.permissions(words[0], words[5], words[3]));
    parts.put("crashes", Crashes::tell);
    parts.put("strangers", () -> Conversions.strangers(words[0], words[4], words[3]));
    for (Map.Entry<String, Part> part : parts.entrySet()) {
      part.getValue().tell();
      System.out.println("fine " + part.getKey());
    }
    pulsar.close();
    kafka.close();
  }
}
