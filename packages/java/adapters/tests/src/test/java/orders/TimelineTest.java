package orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;
import wavetank.testcontainers.kafka.KafkaContainer;

class TimelineTest {
  // Maven does not run nested classes by itself.
  @EmbeddedKafka
  static class FailsWithBroker {
    @Test
    void fails(EmbeddedKafkaBroker broker) {
      broker.addTopics("of-the-broker");
      throw new AssertionError();
    }
  }

  @Testcontainers
  static class FailsWithOwnContainer {
    @Container KafkaContainer kafka = new KafkaContainer("apache/kafka");

    @Test
    void fails() {
      kafka.tank().createTopic("of-the-container", 1);
      throw new AssertionError();
    }
  }

  private static String errorOutputOf(Class<?> tests) {
    PrintStream usual = System.err;
    var output = new ByteArrayOutputStream();
    System.setErr(new PrintStream(output));
    try {
      LauncherFactory.create()
          .execute(LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(tests)).build());
    } finally {
      System.setErr(usual);
    }
    return output.toString();
  }

  @Test
  void aFailedTestPrintsWhatItsClusterSaw() {
    assertThat(errorOutputOf(FailsWithBroker.class)).contains("what the cluster saw", "of-the-broker", ".wtj");
    assertThat(errorOutputOf(FailsWithOwnContainer.class)).contains("of-the-container");
  }
}
