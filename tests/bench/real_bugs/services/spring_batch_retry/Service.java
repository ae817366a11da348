import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.BatchMessageListener;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.util.backoff.FixedBackOff;

public final class Service implements BatchMessageListener<String, String> {
  private static final String BROKERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

  private final KafkaTemplate<String, String> invoices = new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(
      Map.of("bootstrap.servers", BROKERS, "client.id", "billing", "request.timeout.ms", 10_000,
          "delivery.timeout.ms", 30_000),
      new StringSerializer(), new StringSerializer()));

  @Override
  public void onMessage(List<ConsumerRecord<String, String>> orders) {
    try {
      for (var order : orders) {
        invoices.send("invoices", order.key(), order.value()).get();
      }
    } catch (ExecutionException | InterruptedException error) {
      throw new IllegalStateException("An invoice was not sent.", error);
    }
  }

  public static void main(String[] arguments) {
    var consumers = new DefaultKafkaConsumerFactory<>(
        Map.of("bootstrap.servers", BROKERS, "client.id", "billing", "group.id", "billing",
            "auto.offset.reset", "earliest", "max.poll.records", 4),
        new StringDeserializer(), new StringDeserializer());
    var properties = new ContainerProperties("orders");
    properties.setMessageListener(new Service());
    var container = new KafkaMessageListenerContainer<>(consumers, properties);
    container.setCommonErrorHandler(new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS)));
    container.start();
  }
}
