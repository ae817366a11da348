// Both sides of one cluster: Kafka's client and Pulsar's, logged in with the same token over TLS.
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.pulsar.client.api.AuthenticationFactory;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;

class Sides {
  static final int PATIENCE_S = 60;
  static final Scanner INPUT = new Scanner(System.in);
  static Properties login;
  static KafkaProducer<byte[], byte[]> kafka;
  static PulsarClient pulsar;

  static Properties loginWith(String bootstrap, String token, String authority) {
    return loginWith(bootstrap, "public/default", token, authority);
  }

  static Properties loginWith(String bootstrap, String namespace, String token, String authority) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", bootstrap);
    settings.put("security.protocol", "SASL_SSL");
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", authority);
    settings.put("sasl.mechanism", "PLAIN");
    settings.put("sasl.client.callback.handler.class", PlainLogin.class.getName());
    settings.put("sasl.jaas.config", "org.apache.kafka.common.security.plain.PlainLoginModule required "
        + "username=\"" + namespace + "\" password=\"token:" + token + "\";");
    return settings;
  }

  // `url` is that of the HTTP service: the client learns from it where the brokers are.
  static PulsarClient connect(String url, String token, String authority) throws Exception {
    return PulsarClient.builder().serviceUrl(url).authentication(AuthenticationFactory.token(token))
        .tlsTrustCertsFilePath(authority).build();
  }

  static KafkaProducer<byte[], byte[]> producer(String... pairs) {
    Properties settings = new Properties();
    settings.putAll(login);
    for (int i = 0; i < pairs.length; i += 2) settings.put(pairs[i], pairs[i + 1]);
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  static void expect(boolean ok, Object what) {
    if (!ok) throw new AssertionError(String.valueOf(what));
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static String text(byte[] bytes) {
    return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
  }

  // Asks for something outside, and waits until it is done: see test_interoperability.py.
  static void ask(String what) {
    System.out.println("ask " + what);
    INPUT.nextLine();
  }

  static void admin(String command) {
    ask("admin " + command);
  }

  static RecordMetadata write(String topic, byte[] key, byte[] value, Header... headers) throws Exception {
    return kafka.send(new ProducerRecord<>(topic, null, key, value, Arrays.asList(headers))).get();
  }

  // Records with these texts as keys and values, in one batch.
  static void writeTogether(String topic, List<String> texts) throws Exception {
    try (KafkaProducer<byte[], byte[]> producer = producer("linger.ms", "60000")) {
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (String text : texts) sent.add(producer.send(new ProducerRecord<>(topic, bytes(text), bytes(text))));
      producer.flush();
      for (Future<RecordMetadata> one : sent) one.get();
    }
  }

  static ConsumerBuilder<byte[]> subscription(String topic) {
    return pulsar.newConsumer().topic(topic).subscriptionName("test")
        .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest);
  }

  static Message<byte[]> next(Consumer<byte[]> consumer) throws Exception {
    Message<byte[]> message = consumer.receive(PATIENCE_S, TimeUnit.SECONDS);
    expect(message != null, "no message");
    consumer.acknowledge(message);
    return message;
  }

  // All records of a topic, as a group that begins at its start gets them.
  static List<ConsumerRecord<byte[], byte[]>> read(String topic) {
    Properties settings = new Properties();
    settings.putAll(login);
    settings.put("group.id", "test");
    settings.put("auto.offset.reset", "earliest");
    settings.put("isolation.level", "read_committed");
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    long deadline_ns = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
    try (KafkaConsumer<byte[], byte[]> consumer =
             new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (!isAtEnd(consumer)) {
        expect(System.nanoTime() < deadline_ns, "no end of " + topic + " after " + records.size() + " records");
        consumer.poll(Duration.ofMillis(200)).forEach(records::add);
      }
    }
    return records;
  }

  static boolean isAtEnd(KafkaConsumer<byte[], byte[]> consumer) {
    Set<TopicPartition> partitions = consumer.assignment();
    Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
    return !partitions.isEmpty() && partitions.stream().allMatch(one -> consumer.position(one) >= ends.get(one));
  }

  static List<ConsumerRecord<byte[], byte[]>> read(String topic, int count) {
    List<ConsumerRecord<byte[], byte[]>> records = read(topic);
    expect(records.size() == count, records.size() + " records instead of " + count);
    return records;
  }
}
