import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;

/** {@code Billing DESIGN faulty|correct} writes an invoice for each order. Any error ends it. */
public final class Billing {
  private static final String SERVERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

  private static Map<String, Object> settings() {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", SERVERS, "group.id", "billing",
        "auto.offset.reset", "earliest", "enable.auto.commit", false, "session.timeout.ms", 10000));
    for (String part : List.of("key", "value")) {
      settings.put(part + ".serializer", StringSerializer.class);
      settings.put(part + ".deserializer", StringDeserializer.class);
    }
    return settings;
  }

  /** The faulty one commits while the producer's thread still has the invoices. */
  private static void relay(boolean faulty) throws Exception {
    var consumer = new KafkaConsumer<String, String>(settings());
    var producer = new KafkaProducer<String, String>(settings());
    consumer.subscribe(List.of("orders"));
    while (true) {
      var orders = consumer.poll(Duration.ofSeconds(1));
      for (var order : orders) {
        var sent = producer.send(new ProducerRecord<>("invoices", order.value()));
        if (!faulty) sent.get();
      }
      if (!orders.isEmpty()) consumer.commitSync();
    }
  }

  private static void spring() {
    var template = new KafkaTemplate<>(new DefaultKafkaProducerFactory<String, String>(settings()));
    var properties = new ContainerProperties("orders");
    MessageListener<String, String> listener = order -> template.send("invoices", order.value()).join();
    properties.setMessageListener(listener);
    new KafkaMessageListenerContainer<>(new DefaultKafkaConsumerFactory<String, String>(settings()), properties).start();
  }

  /** The aggregation keeps its state in RocksDB. */
  private static void streams() {
    var builder = new StreamsBuilder();
    builder.<String, String>stream("orders").groupBy((key, order) -> order).reduce((first, again) -> first)
        .toStream().to("invoices");
    new KafkaStreams(builder.build(), new StreamsConfig(Map.of("bootstrap.servers", SERVERS, "application.id", "billing",
        "processing.guarantee", "exactly_once_v2", "session.timeout.ms", 10000,
        "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class))).start();
  }

  private static void pulsar() throws Exception {
    var client = PulsarClient.builder().serviceUrl(System.getenv("PULSAR_SERVICE_URL")).build();
    var invoices = client.newProducer().topic("invoices").create();
    var orders = client.newConsumer().topic("orders").subscriptionName("billing").subscriptionType(SubscriptionType.Shared)
        .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest).subscribe();
    while (true) {
      var order = orders.receive();
      invoices.send(order.getData());
      orders.acknowledge(order);
    }
  }

  public static void main(String[] words) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    switch (words[0]) {
      case "spring" -> spring();
      case "streams" -> streams();
      case "pulsar" -> pulsar();
      default -> relay(words[1].equals("faulty"));
    }
    new CompletableFuture<Void>().join();
  }
}
