package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import wavetank.Explore;
import wavetank.Wavetank;

/** A relay that ignores a failed send, which the exploration must find. */
@ExtendWith(ExploreTest.ExpectsLoss.class)
class ExploreTest {
  @RegisterExtension static Wavetank tank = Wavetank.brokers(1).topic("events", 1);

  @Explore({"--only", "refuse Produce events by producer-1 #2", "--repeats", "0", "--jobs", "2", "--out", "target"})
  void relaysEveryEvent() throws InterruptedException {
    try (var relay = new KafkaProducer<>(tank.clientConfig(), new StringSerializer(), new StringSerializer())) {
      for (String event : List.of("a", "b", "c")) {
        try {
          relay.send(new ProducerRecord<>("events", event)).get();
        } catch (ExecutionException ignored) {
          // This is the planted bug.
        }
      }
    }
    assertEquals(3, tank.partition("events", 0).leo());
  }

  /** Turns the expected failure of the exploration into a success, and leaves its runs alone. */
  static class ExpectsLoss implements InvocationInterceptor {
    @Override
    public void interceptTestMethod(
        Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
        throws Throwable {
      if (System.getenv("WAVETANK_EXPLORE") != null) {
        invocation.proceed();
        return;
      }
      String report = assertThrows(AssertionError.class, invocation::proceed).getMessage();
      assertTrue(report.contains("LOST      events lacks 'b'"), report);
    }
  }
}
