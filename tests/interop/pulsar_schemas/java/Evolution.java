import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.schema.GenericRecord;
import org.apache.pulsar.client.api.schema.SchemaDefinition;
import org.apache.pulsar.common.schema.KeyValue;
import org.apache.pulsar.common.schema.KeyValueEncodingType;

/** Evolves schemas with Pulsar's Java client. See ../test_pulsar_schemas.py. */
public final class Evolution {
  static final int TIMEOUT_S = 60;
  static final String NOTE = ",{\"name\":\"note\",\"type\":\"string\",\"default\":\"none\"}";
  static final String PRICE = ",{\"name\":\"price\",\"type\":\"int\"}";
  private static final BufferedReader REPLIES =
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));

  /** Every version of the schema is bound to this class, and uses the fields that it names. */
  static final class Order {
    int id;
    String note = "";
    int price;

    static Order of(int id, String note) {
      Order order = new Order();
      order.id = id;
      order.note = note;
      return order;
    }
  }

  private Evolution() {}

  static void expect(Object got, Object wanted) {
    if (!wanted.equals(got)) {
      throw new AssertionError("got " + got + ", wanted " + wanted);
    }
  }

  static String definition(String moreFields) {
    return "{\"type\":\"record\",\"name\":\"Order\",\"namespace\":\"Evolution\","
        + "\"fields\":[{\"name\":\"id\",\"type\":\"int\"}" + moreFields + "]}";
  }

  static <T> List<Message<T>> read(PulsarClient client, String topic, Schema<T> schema, int count)
      throws PulsarClientException {
    Consumer<T> consumer = client.newConsumer(schema).topic(topic).subscriptionName("s" + System.nanoTime())
        .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest).subscribe();
    List<Message<T>> messages = new ArrayList<>();
    while (messages.size() < count) {
      messages.add(consumer.receive(TIMEOUT_S, TimeUnit.SECONDS));
    }
    return messages;
  }

  private static Schema<Order> avro(String moreFields) {
    return Schema.AVRO(SchemaDefinition.<Order>builder().withJsonDef(definition(moreFields))
        .withSupportSchemaVersioning(true).build());
  }

  private static void ask(String fault) throws IOException {
    System.out.println("ask " + fault + " orders");
    expect(REPLIES.readLine(), "done");
  }

  private static void evolveThroughCrashes(PulsarClient client) throws IOException {
    Producer<Order> first = client.newProducer(avro("")).topic("orders").create();
    first.send(Order.of(1, ""));
    ask("crash-on-store");
    client.newProducer(avro(NOTE)).topic("orders").create().send(Order.of(2, "gift"));
    ask("crash");
    first.send(Order.of(3, ""));
    // A message with a schema of its own makes the client send GET_OR_CREATE_SCHEMA.
    first.newMessage(avro(NOTE)).value(Order.of(4, "late")).send();
    try {
      client.newProducer(avro(PRICE)).topic("orders").create();
      throw new AssertionError("a new field without a default was accepted");
    } catch (PulsarClientException.IncompatibleSchemaException rejection) {
      expect(rejection.getMessage().contains("'price'"), true);
    }
    List<Message<Order>> messages = read(client, "orders", avro(NOTE), 4);
    expect(messages.stream().map(one -> one.getValue().note).toList(), List.of("none", "gift", "none", "late"));
    expect(messages.stream().map(one -> ByteBuffer.wrap(one.getSchemaVersion()).getLong()).toList(),
        List.of(0L, 1L, 0L, 1L));
    System.out.println("fine evolution");
  }

  private static void useAutomaticSchemas(PulsarClient client) throws PulsarClientException {
    client.newProducer(Schema.AUTO_PRODUCE_BYTES()).topic("orders").create().send(avro(NOTE).encode(Order.of(5, "x")));
    List<Message<GenericRecord>> messages = read(client, "orders", Schema.AUTO_CONSUME(), 5);
    expect(messages.stream().map(one -> one.getValue().getFields().size()).toList(), List.of(1, 2, 1, 2, 2));
    expect(messages.get(4).getValue().getField("id"), 5);
    System.out.println("fine automatic schemas");
  }

  private static void useKeyValue(PulsarClient client) throws PulsarClientException {
    Schema<KeyValue<String, Order>> pairs = Schema.KeyValue(Schema.STRING, avro(NOTE), KeyValueEncodingType.SEPARATED);
    client.newProducer(pairs).topic("pairs").create().send(new KeyValue<>("k", Order.of(1, "gift")));
    KeyValue<String, Order> pair = read(client, "pairs", pairs, 1).get(0).getValue();
    expect(List.of(pair.getKey(), pair.getValue().note), List.of("k", "gift"));
    System.out.println("fine KeyValue");
  }

  /** The arguments are the addresses of Pulsar, the admin API, Kafka and the schema registry. */
  public static void main(String[] addresses) throws Exception {
    try (PulsarClient client =
        PulsarClient.builder().serviceUrl(addresses[0]).operationTimeout(TIMEOUT_S, TimeUnit.SECONDS).build()) {
      evolveThroughCrashes(client);
      useAutomaticSchemas(client);
      useKeyValue(client);
      External.shareTopicWithKafka(client, addresses[1], addresses[2], addresses[3]);
    }
  }
}
