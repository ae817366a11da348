import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;

/**
 * A Spring Kafka listener that replies to tickets, and its test. They share one JVM and one template, as is usual in
 * Spring. With the argument "buggy" the listener does not wait for its reply to be written.
 */
public final class TicketDesk {
  private static final int TICKETS = 4;

  private TicketDesk() {}

  public static void main(String[] arguments) throws Exception {
    boolean buggy = arguments[0].equals("buggy");
    String servers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
    var template = new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(
        Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer()));
    var consumers = new DefaultKafkaConsumerFactory<String, String>(
        Map.of("bootstrap.servers", servers, "auto.offset.reset", "earliest"),
        StringDeserializer::new, StringDeserializer::new);
    var listener = new ContainerProperties("tickets");
    listener.setGroupId("desk");
    listener.setMessageListener((MessageListener<String, String>) ticket -> {
      var sent = template.send("replies", ticket.key(), "Re: " + ticket.value() + " at " + System.nanoTime());
      if (!buggy) {
        sent.join();
      }
    });

    for (int number = 0; number < TICKETS; number++) {
      template.send("tickets", "customer-" + number, "ticket-" + number).get();
    }
    new KafkaMessageListenerContainer<>(consumers, listener).start();
    Set<String> served = new HashSet<>();
    var replies = consumers.createConsumer(UUID.randomUUID().toString(), null);
    replies.subscribe(List.of("replies"));
    long deadline = System.nanoTime() + Duration.ofSeconds(40).toNanos();
    while (served.size() < TICKETS && System.nanoTime() < deadline) {
      replies.poll(Duration.ofMillis(200)).forEach(reply -> served.add(reply.key()));
    }
    System.exit(served.size() == TICKETS ? 0 : 1);
  }
}
