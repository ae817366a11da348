import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.pulsar.client.api.EncodeData;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.common.schema.SchemaInfo;
import org.apache.pulsar.common.schema.SchemaType;

/** A Pulsar schema of the type EXTERNAL, which keeps its definitions in the schema registry. */
final class External implements Schema<GenericRecord> {
  private static final String TOPIC = "shared";
  private final RegistryCodec codec;

  private External(RegistryCodec codec) {
    this.codec = codec;
  }

  // sample: external_schema_in_java
  @Override
  public SchemaInfo getSchemaInfo() {
    return SchemaInfo.builder().name("").type(SchemaType.EXTERNAL).schema(new byte[0]).build();
  }

  @Override
  public byte[] encode(GenericRecord value) {
    return codec.encode(value);
  }

  @Override
  public EncodeData encode(String topic, GenericRecord value) {
    byte[] data = encode(value);
    return new EncodeData(data, Arrays.copyOfRange(data, 1, 5));
  }

  @Override
  public GenericRecord decode(byte[] data) {
    return codec.decode(data);
  }

  @Override
  public GenericRecord decode(String topic, byte[] data, byte[] schemaId) {
    return decode(data);
  }

  @Override
  public GenericRecord decode(String topic, ByteBuffer buffer, byte[] schemaId) {
    byte[] data = new byte[buffer.remaining()];
    buffer.get(data);
    return decode(data);
  }
  // end of sample

  @Override
  public Schema<GenericRecord> clone() {
    return this;
  }

  private static org.apache.avro.Schema avro(String moreFields) {
    return new org.apache.avro.Schema.Parser().parse(Evolution.definition(moreFields));
  }

  private static GenericRecordBuilder order(String moreFields, int id) {
    return new GenericRecordBuilder(avro(moreFields)).set("id", id);
  }

  private static String describe(GenericRecord order) {
    return order.get("id") + " " + order.get("note");
  }

  private static List<String> readWithKafka(Map<String, Object> config, RegistryCodec codec, int count) {
    List<String> read = new ArrayList<>();
    try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
      consumer.seekToBeginning(consumer.assignment());
      for (int polls = 0; polls < Evolution.TIMEOUT_S && read.size() < count; polls++) {
        consumer.poll(Duration.ofSeconds(1)).forEach(one -> read.add(describe(codec.decode(one.value()))));
      }
    }
    return read;
  }

  /** The Pulsar client reaches the registry through the admin port, and the Kafka client through its own port. */
  static void shareTopicWithKafka(PulsarClient client, String admin, String kafka, String registry) throws Exception {
    External schema = new External(new RegistryCodec(admin + "/kafka", TOPIC + "-value", avro(Evolution.NOTE)));
    RegistryCodec codec = new RegistryCodec(registry, TOPIC + "-value", avro(Evolution.NOTE));
    Map<String, Object> config = Map.of("bootstrap.servers", kafka);

    Producer<GenericRecord> producer = client.newProducer(schema).topic(TOPIC).create();
    producer.send(order("", 1).build());
    try (var sender = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      sender.send(new ProducerRecord<>(TOPIC, codec.encode(order(Evolution.NOTE, 2).set("note", "gift").build()))).get();
    }
    try {
      producer.send(order(Evolution.PRICE, 0).set("price", 1).build());
      throw new AssertionError("the registry accepted a new field without a default");
    } catch (PulsarClientException | UncheckedIOException rejection) {
      Evolution.expect(rejection.toString().contains("responded with 409"), true);
    }
    producer.send(order(Evolution.NOTE, 3).build());

    List<String> wanted = List.of("1 none", "2 gift", "3 none");
    Evolution.expect(readWithKafka(config, codec, 3), wanted);
    Evolution.expect(Evolution.read(client, TOPIC, schema, 3).stream().map(one -> describe(one.getValue())).toList(),
        wanted);
    System.out.println("fine EXTERNAL beside Kafka");
  }
}
