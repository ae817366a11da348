package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.env.Environment;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import wavetank.Wavetank;

/** A static field serves nested classes, and all subclasses for which Spring caches one context. */
class SharedClusterTest {
  @RegisterExtension static Wavetank tank = Wavetank.brokers(1);

  @BeforeAll
  static void write() {
    tank.createTopic("orders", 1);
    tank.write("orders", null, "a");
  }

  abstract class Reader {
    @Test
    void findsTheRecord() {
      assertEquals(1, tank.partition("orders", 0).leo());
    }
  }

  @Nested
  class First extends Reader {}

  @Nested
  class Second extends Reader {}

  @SpringJUnitConfig(SpringTest.Application.class)
  abstract static class Base {
    @RegisterExtension static Wavetank cached = Wavetank.brokers(1);

    @Autowired Environment environment;

    @Test
    void findsTheCluster() {
      assertEquals(cached.bootstrap(), environment.getProperty("spring.kafka.bootstrap-servers"));
      assertEquals(cached.adminUrl(), environment.getProperty("spring.pulsar.admin.service-url"));
    }
  }

  @Nested
  class FirstSubclass extends Base {}

  @Nested
  class SecondSubclass extends Base {}
}
