import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.kafka.test.utils.KafkaTestUtils;

/** Ten test classes with a broker each. It prints the milliseconds spent on starting brokers, and in total. */
public final class Suite implements TestExecutionListener {
  @EmbeddedKafka(topics = "orders", kraft = true)
  abstract static class RoundTrip {
    @Test
    void aRecordArrives(EmbeddedKafkaBroker broker) throws Exception {
      try (var producer = new KafkaProducer<Integer, String>(KafkaTestUtils.producerProps(broker));
           var consumer = new KafkaConsumer<Integer, String>(KafkaTestUtils.consumerProps("readers", "false", broker))) {
        broker.consumeFromAllEmbeddedTopics(consumer);
        producer.send(new ProducerRecord<>("orders", "tea")).get();
        assertEquals("tea", KafkaTestUtils.getSingleRecord(consumer, "orders").value());
      }
    }
  }

  static class Test0 extends RoundTrip {}
  static class Test1 extends RoundTrip {}
  static class Test2 extends RoundTrip {}
  static class Test3 extends RoundTrip {}
  static class Test4 extends RoundTrip {}
  static class Test5 extends RoundTrip {}
  static class Test6 extends RoundTrip {}
  static class Test7 extends RoundTrip {}
  static class Test8 extends RoundTrip {}
  static class Test9 extends RoundTrip {}

  private long lastEventNs;
  private long startingNs;
  private int passed;

  // Spring starts the broker while JUnit decides whether a class is enabled, which is just before this event.
  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.isContainer() && test.getParentId().isPresent()) startingNs += System.nanoTime() - lastEventNs;
    lastEventNs = System.nanoTime();
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    result.getThrowable().ifPresent(System.err::println);
    if (test.isTest() && result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) passed++;
    lastEventNs = System.nanoTime();
  }

  public static void main(String[] arguments) {
    var classes = Stream.of(Suite.class.getDeclaredClasses()).filter(type -> type != RoundTrip.class)
        .map(DiscoverySelectors::selectClass).toList();
    Suite times = new Suite();
    long began = System.nanoTime();
    LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().selectors(classes).build(), times);
    System.out.println("ms " + times.startingNs / 1e6 + "\nms " + (System.nanoTime() - began) / 1e6);
    System.exit(times.passed == classes.size() ? 0 : 1);
  }
}
