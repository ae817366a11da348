import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The Java client of test_restarts.py, with its default settings. */
public final class Restarts {
  private Restarts() {}

  public static void main(String[] arguments) throws InterruptedException {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
    String topic = arguments[0];
    new Thread(() -> consume(topic, arguments[1])).start();
    Thread input = new Thread(() -> new Scanner(System.in).hasNext());
    input.start();
    Map<String, Object> configs = Map.of("bootstrap.servers", arguments[1]);
    try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
      for (int number = 0; input.isAlive(); ++number) {
        String value = topic + ":" + number;
        producer.send(new ProducerRecord<>(topic, value, value), (place, error) -> System.out.println(
            error != null ? "failed " + error : "acknowledged " + value + " " + place.partition() + ":" + place.offset()));
        Thread.sleep(20);
      }
    }
    System.out.println("finished");
  }

  private static void consume(String topic, String servers) {
    Map<String, Object> configs = Map.of("bootstrap.servers", servers, "group.id", topic, "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (true) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          System.out.println("received " + record.value() + " " + record.partition() + ":" + record.offset());
        }
      }
    }
  }
}
