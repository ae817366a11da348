package wavetank.embedded;

import java.util.List;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;

/**
 * Fails before any test if Spring would start its real broker. Spring has no extension point for choosing the broker,
 * so this artifact has classes with the names of Spring's, which must come first on the class path.
 */
public final class ClassPathCheck implements ContextCustomizerFactory {
  /** This covers the tests without an application context. */
  public static final class ForJUnit implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
      check();
    }
  }

  @Override
  public ContextCustomizer createContextCustomizer(Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    check();
    return null;
  }

  private static void check() {
    // Until spring-kafka 3.0, the broker was a class, and there was only one kind.
    boolean isOld = !EmbeddedKafkaBroker.class.isInterface();
    if (EmbeddedCluster.class.isAssignableFrom(isOld ? EmbeddedKafkaBroker.class : EmbeddedKafkaKraftBroker.class)) return;
    throw new IllegalStateException("@EmbeddedKafka would start a real Kafka in place of Wavetank. Declare "
        + (isOld ? "wavetank-spring-kafka-3.0-test, which serves this version of Spring," : "wavetank-spring-kafka-test")
        + " before spring-kafka-test and every dependency that brings it, such as spring-boot-starter-kafka-test.");
  }
}
