import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The Java client's default max.poll.interval.ms and delivery.timeout.ms. */
public final class Timeouts {
  private static final String SERVERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

  private Timeouts() {}

  private static String control(String method, String path) throws IOException {
    URI address = URI.create(System.getenv("WAVETANK_CONTROL") + "/v1/" + path);
    HttpURLConnection call = (HttpURLConnection) address.toURL().openConnection();
    call.setRequestMethod(method);
    try (InputStream response = call.getInputStream()) {
      return new String(response.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static boolean hasMember() throws IOException {
    return !control("GET", "groups/trial").contains("\"members\":[]");
  }

  private static void report(String name, int settingSeconds, long startNanos) {
    System.out.printf(Locale.ROOT, "measured %s %d %.3f%n", name, settingSeconds, (System.nanoTime() - startNanos) / 1e9);
  }

  private static void stopPolling() throws IOException, InterruptedException {
    Map<String, Object> settings = Map.of("bootstrap.servers", SERVERS, "group.id", "trial");
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      while (consumer.assignment().isEmpty()) {
        consumer.poll(Duration.ofMillis(100));
      }
      long start = System.nanoTime();
      Thread.sleep(290_000);
      if (!hasMember()) {
        throw new AssertionError("a healthy member was evicted");
      }
      while (hasMember()) {
        Thread.sleep(500);
      }
      report("poll", 300, start);
    }
  }

  private static void produceToPausedBrokers() throws IOException, InterruptedException, ExecutionException {
    Map<String, Object> settings = Map.of("bootstrap.servers", SERVERS);
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    producer.send(new ProducerRecord<>("orders", "delivered")).get();
    for (int broker = 1; broker <= 3; broker++) {
      control("POST", "brokers/" + broker + "/pause");
    }
    long start = System.nanoTime();
    try {
      producer.send(new ProducerRecord<>("orders", "late")).get();
    } catch (ExecutionException error) {
      if (!(error.getCause() instanceof TimeoutException)) {
        throw error;
      }
      report("delivery", 120, start);
    }
  }

  public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
    stopPolling();
    produceToPausedBrokers();
  }
}
