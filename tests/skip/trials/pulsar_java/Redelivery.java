import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.SubscriptionType;

/** The default delay after a negative acknowledgement, during which the client's timer ticks every millisecond. */
public final class Redelivery {
  private Redelivery() {}

  private static double realSeconds() throws IOException {
    return Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ")[0]);
  }

  public static void main(String[] arguments) throws IOException {
    try (PulsarClient client = PulsarClient.builder().serviceUrl(System.getenv("PULSAR_SERVICE_URL")).build()) {
      Consumer<byte[]> consumer = client.newConsumer().topic("orders").subscriptionName("trial")
          .subscriptionType(SubscriptionType.Shared).subscribe();
      client.newProducer().topic("orders").create().send(new byte[] {1});
      consumer.negativeAcknowledge(consumer.receive());
      long start = System.nanoTime();
      double realStart = realSeconds();
      consumer.acknowledge(consumer.receive());
      System.out.printf(Locale.ROOT, "measured redelivery 60 %.3f%n", (System.nanoTime() - start) / 1e9);
      System.out.printf(Locale.ROOT, "It took %.2f s of real time.%n", realSeconds() - realStart);
    }
  }
}
