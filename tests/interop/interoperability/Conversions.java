// What each side sees of what the other has written.
import io.streamnative.pulsar.handlers.kop.KafkaPayloadProcessor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SchemaSerializationException;

final class Conversions extends Sides {
  static final String FORMATS = "__ksn_internal_header_format";

  static Header header(String name, byte[] value) {
    return new RecordHeader(name, value);
  }

  // A record's value comes as it was; its key as base64, and as bytes.
  static void keys() throws Exception {
    List<byte[]> keys = new ArrayList<>();
    keys.add(bytes("key"));
    keys.add(new byte[] {0x11, 0x22, 0x33, 0x44, 0x55, 0x66, 0x77, (byte) 0x88});
    keys.add(new byte[0]);
    keys.add(null);
    Random random = new Random(7);
    for (int i = 0; i < 100; i++) {
      byte[] key = new byte[1 + i % 20];
      random.nextBytes(key);
      keys.add(key);
    }
    for (byte[] key : keys) write("keys", key, key);
    List<ConsumerRecord<byte[], byte[]>> records = read("keys", keys.size());
    Consumer<byte[]> consumer = subscription("keys").subscribe();
    for (int i = 0; i < keys.size(); i++) {
      Message<byte[]> message = next(consumer);
      byte[] key = keys.get(i);
      expect(i > 0 || message.getKey().equals("a2V5") && message.hasBase64EncodedKey(), message.getKey());
      expect(message.hasKey() == (key != null), "a key at " + i);
      expect(key == null || Arrays.equals(message.getKeyBytes(), key), "key " + i);
      expect(Arrays.equals(message.getOrderingKey(), key), "ordering key " + i);
      expect(key == null ? message.getValue() == null : Arrays.equals(message.getValue(), key), "value " + i);
      expect(Arrays.equals(records.get(i).key(), key) && Arrays.equals(records.get(i).value(), key), "record " + i);
    }
    consumer.close();
  }

  // Headers are properties: text where they are text, else base64, and the last one of a name.
  static void headers() throws Exception {
    Header[] plain = {header("name", bytes("first-value")), header("name", bytes("last-value")),
        header("binary", new byte[] {(byte) 0x88}), header("face", bytes("\uD83D\uDE00")),
        header("overlong", new byte[] {(byte) 0xC0, (byte) 0x80})};
    write("headers", null, bytes("plain"), plain);
    write("headers", null, bytes("ambiguous"), header("name", bytes("a2V5")), header("null", null));
    Consumer<byte[]> consumer = subscription("headers").subscribe();
    Map<String, String> properties = next(consumer).getProperties();
    expect(properties.equals(Map.of("name", "last-value", "binary", "iA==", "face", "\uD83D\uDE00", "overlong", "wIA=")),
        properties);
    properties = next(consumer).getProperties();
    expect(properties.get("name").equals("a2V5") && properties.get("null").isEmpty(), properties);
    expect(properties.get(FORMATS).startsWith("{"), properties);
    consumer.close();
    // Kafka's clients get what was sent.
    List<ConsumerRecord<byte[], byte[]>> records = read("headers", 2);
    expect(Arrays.equals(records.get(0).headers().toArray(), plain), records.get(0).headers());
    expect(records.get(1).headers().lastHeader("null").value() == null, records.get(1).headers());
    expect(records.get(1).headers().toArray().length == 2, records.get(1).headers());
  }

  // A Pulsar message is a record: with the ordering key or else the key, and properties as headers.
  static void messages() throws Exception {
    try (Producer<byte[]> producer = pulsar.newProducer().topic("messages").enableBatching(false).create()) {
      producer.newMessage().key("text").value(bytes("0")).property("base64", "a2V5").send();
      producer.newMessage().keyBytes(new byte[] {(byte) 0x88}).value(bytes("1")).send();
      producer.newMessage().orderingKey(bytes("order")).key("text").value(bytes("2")).send();
      producer.newMessage().value(bytes("3")).eventTime(1234).send();
      producer.newMessage().value(null).send();
    }
    List<ConsumerRecord<byte[], byte[]>> records = read("messages", 5);
    expect(text(records.get(0).key()).equals("text"), "key");
    expect(text(records.get(0).headers().lastHeader("base64").value()).equals("a2V5"), "header");
    expect(Arrays.equals(records.get(1).key(), new byte[] {(byte) 0x88}), "key of bytes");
    expect(text(records.get(2).key()).equals("order"), "ordering key");
    expect(records.get(3).key() == null && records.get(3).timestamp() == 1234, "no key");
    expect(records.get(4).value() == null, "no value");
  }

  // Both sides write to one log in turns, and both see one order. A group and a subscription of one name are two.
  static void mixed() throws Exception {
    Consumer<byte[]> consumer = subscription("mixed").subscribe();
    Producer<byte[]> producer = pulsar.newProducer().topic("mixed").create();
    for (int i = 0; i < 40; i++) {
      if (i % 2 == 0) write("mixed", null, bytes("m" + i));
      if (i % 2 == 1) producer.send(bytes("m" + i));
    }
    for (int i = 0; i < 40; i++) expect(text(next(consumer).getValue()).equals("m" + i), "message " + i);
    List<ConsumerRecord<byte[], byte[]>> records = read("mixed", 40);
    for (int i = 0; i < 40; i++) expect(text(records.get(i).value()).equals("m" + i), "record " + i);
    producer.close();
    consumer.close();
  }

  // However a topic came to be, a Pulsar consumer reads what Kafka writes.
  static void defaults() throws Exception {
    try (AdminClient client = AdminClient.create(login)) {
      Uuid id = client.createTopics(List.of(new NewTopic("by-kafka", 1, (short) 1))).topicId("by-kafka").get();
      ask("same-id by-kafka " + new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()));
    }
    admin("topics create by-admin");
    subscription("by-pulsar").subscribe().close();
    for (String topic : List.of("by-kafka", "by-admin", "by-pulsar", "by-itself")) {
      write(topic, null, bytes(topic));
      try (Consumer<byte[]> consumer = subscription(topic).subscribe()) {
        expect(text(next(consumer).getValue()).equals(topic), topic);
      }
    }
  }

  // A batch is one entry, or one a record; what is written keeps the form that it was written in.
  static void formats() throws Exception {
    admin("topics create switched");
    Map<String, Integer> entries = Map.of("kafka", 1, "pulsar", 1, "pulsar_non_batched", 3);
    List<String> formats = List.of("kafka", "pulsar", "pulsar_non_batched", "kafka");
    for (String format : formats) {
      admin("topics update-properties switched -p kafkaEntryFormat=" + format);
      writeTogether("switched", List.of(format + 0, format + 1, format + 2));
    }
    Consumer<byte[]> consumer = subscription("switched").messagePayloadProcessor(new KafkaPayloadProcessor()).subscribe();
    List<ConsumerRecord<byte[], byte[]>> records = read("switched", 3 * formats.size());
    long offset = 0;
    for (String format : formats) {
      Set<Long> ids = new HashSet<>();
      for (int i = 0; i < 3; i++) {
        Message<byte[]> message = next(consumer);
        MessageIdAdv id = (MessageIdAdv) message.getMessageId();
        expect(text(message.getValue()).equals(format + i), text(message.getValue()));
        expect((id.getBatchIndex() < 0) == format.equals("pulsar_non_batched"), format + ": " + id);
        ids.add(id.getEntryId());
        ConsumerRecord<byte[], byte[]> record = records.get((int) offset);
        expect(record.offset() == offset++ && text(record.value()).equals(format + i), record);
      }
      expect(ids.size() == entries.get(format), format + ": " + ids);
    }
    consumer.close();
    admin("topics update-properties switched -p kafkaEntryFormat=avro");
    try {
      write("switched", null, bytes("refused"));
      throw new AssertionError("there is no format avro");
    } catch (ExecutionException error) {
      expect(error.getCause() instanceof InvalidConfigurationException, error.getCause());
      expect(error.getCause().getMessage().contains("'avro'"), error.getCause());
    }
  }

  // Pulsar's administration shows Kafka's clients as long as they are there.
  static void statistics() throws Exception {
    write("statistics", null, bytes("a"));
    ask("kafka-clients statistics 1 0");
    Properties settings = new Properties();
    settings.putAll(login);
    TopicPartition partition = new TopicPartition("statistics", 0);
    try (KafkaConsumer<byte[], byte[]> consumer =
             new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      while (consumer.poll(Duration.ofMillis(200)).isEmpty()) continue;
      ask("kafka-clients statistics 1 1");
    }
    ask("kafka-clients statistics 1 0");
  }

  static void expectRefused(Properties login, String topic) throws Exception {
    Properties own = Sides.login;
    Sides.login = login;
    try (KafkaProducer<byte[], byte[]> producer = producer()) {
      producer.send(new ProducerRecord<>(topic, bytes("refused"))).get();
      throw new AssertionError("a role without rights writes to " + topic);
    } catch (ExecutionException error) {
      expect(error.getCause() instanceof TopicAuthorizationException, error.getCause());
    } finally {
      Sides.login = own;
    }
  }

  // A role may do the same with both kinds of clients, and its user name says where its topics are.
  static void permissions(String bootstrap, String token, String authority) throws Exception {
    Properties clerk = loginWith(bootstrap, token, authority);
    admin("topics create permitted");
    expectRefused(clerk, "permitted");
    admin("topics grant-permission permitted --role clerk --actions produce");
    admin("namespaces create public/office");
    admin("namespaces grant-permission public/office --role clerk --actions produce");
    admin("topics create persistent://public/office/letters");
    Properties own = login;
    for (Properties one : List.of(clerk, loginWith(bootstrap, "public/office", token, authority))) {
      login = one;
      try (KafkaProducer<byte[], byte[]> producer = producer()) {
        producer.send(new ProducerRecord<>(one == clerk ? "permitted" : "letters", bytes("by the clerk"))).get();
      } finally {
        login = own;
      }
    }
    expectRefused(clerk, "keys");
    expect(text(read("permitted", 1).get(0).value()).equals("by the clerk"), "permitted");
    try (Consumer<byte[]> consumer = subscription("persistent://public/office/letters").subscribe()) {
      expect(text(next(consumer).getValue()).equals("by the clerk"), "letters");
    }
  }

  // As on KoP, Pulsar's consumers get what a transaction of Kafka writes before it ends.
  static void transactions() throws Exception {
    Consumer<byte[]> consumer = subscription("transactions").subscribe();
    try (KafkaProducer<byte[], byte[]> producer = producer("transactional.id", "test")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("transactions", bytes("committed"))).get();
      write("transactions", null, bytes("behind"));
      expect(text(next(consumer).getValue()).equals("committed"), "before the commit");
      expect(text(next(consumer).getValue()).equals("behind"), "behind");
      producer.commitTransaction();
    }
    expect(read("transactions", 2).get(1).offset() == 1, "offset");
    consumer.close();
  }

  // They also get what an aborted one wrote. Markers are gaps.
  static void aborts() throws Exception {
    try (Consumer<byte[]> consumer = subscription("aborts").subscribe();
         KafkaProducer<byte[], byte[]> producer = producer("transactional.id", "aborts")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("aborts", bytes("aborted"))).get();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("aborts", bytes("kept")));
      producer.commitTransaction();
      expect(text(next(consumer).getValue()).equals("aborted"), "what was aborted");
      expect(text(next(consumer).getValue()).equals("kept"), "the marker of the abort");
      write("aborts", null, bytes("last"));
      expect(text(next(consumer).getValue()).equals("last"), "the marker of the commit");
    }
  }

  public static final class Order {
    public int number;
  }

  // Nothing is translated and nobody refused: what Kafka's registries put before a value fails in Pulsar's client.
  static void schemas() throws Exception {
    byte[] framed = bytes("\0\0\0\0\1{\"number\":2}");
    try (Consumer<Order> consumer =
             pulsar.newConsumer(Schema.JSON(Order.class)).topic("schemas").subscriptionName("test").subscribe();
         Producer<Order> producer = pulsar.newProducer(Schema.JSON(Order.class)).topic("schemas").create()) {
      producer.send(new Order());
      write("schemas", null, framed);
      expect(consumer.receive(PATIENCE_S, TimeUnit.SECONDS).getValue().number == 0, "Pulsar's own value");
      Message<Order> foreign = consumer.receive(PATIENCE_S, TimeUnit.SECONDS);
      expect(Arrays.equals(foreign.getData(), framed), "the bytes of Kafka's value");
      try {
        foreign.getValue();
        throw new AssertionError("Pulsar's schema reads Kafka's value");
      } catch (SchemaSerializationException expected) {
        // the client's own failure
      }
    }
    expect(text(read("schemas", 2).get(0).value()).equals("{\"number\":0}"), "the bytes of Pulsar's value");
  }

  // Without a right token neither side lets anybody in.
  static void strangers(String bootstrap, String url, String authority) throws Exception {
    var own = login;
    login = loginWith(bootstrap, "wrong", authority);
    try (KafkaProducer<byte[], byte[]> producer = producer()) {
      producer.send(new ProducerRecord<>("keys", bytes("stranger"))).get();
      throw new AssertionError("Kafka's side takes any token");
    } catch (ExecutionException error) {
      expect(error.getCause() instanceof SaslAuthenticationException, error.getCause());
    }
    login = own;
    try (PulsarClient client = connect(url, "wrong", authority)) {
      client.newProducer().topic("keys").create();
      throw new AssertionError("Pulsar's side takes any token");
    } catch (PulsarClientException.AuthenticationException expected) {
      return;
    }
  }
}
