package shop;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import wavetank.Rule;
import wavetank.Wavetank;

@SpringBootTest
class ShopTest {
  // A static field gives Spring the addresses of Kafka and Pulsar.
  @RegisterExtension static Wavetank tank = Wavetank.brokers(3).topic("orders", 1).topic("payments", 1);

  @Autowired Shop shop;
  @Autowired Warehouse warehouse;
  @Autowired ProducerFactory<String, String> producers;

  @AfterEach
  void reset() {
    producers.reset();
    tank.reset();
  }

  // sample: fencing
  @Test
  void aZombieIsFencedAndPulsarNeverShowsItsOrder() throws Exception {
    // A copy of the factory uses the same transactional ids, as a new instance would.
    var copy = producers.copyWithConfigurationOverride(Map.of());
    Shop successor = new Shop(new KafkaTemplate<>(copy));

    // The successor sells coffee while the zombie's transaction is open.
    assertThatThrownBy(() -> shop.sell("tea", () -> successor.sell("coffee", () -> {})))
        .hasStackTraceContaining("ProducerFencedException");
    assertEquals("coffee", warehouse.nextOrder());
    copy.reset();
  }
  // end of sample

  // sample: failover
  @Test
  void anOrderSurvivesALeaderCrash() throws Exception {
    // Crash the leader after it appends the order and before it responds.
    Rule crash = tank.on("kafka.produce.appended").topic("orders").once().crashLeader();

    shop.sell("tea", () -> {});

    assertEquals(1, crash.hits());
    assertEquals("tea", warehouse.nextOrder());
    assertEquals(1, tank.records("orders").size());
  }
  // end of sample

  // sample: interop
  @Test
  void pulsarGetsAnOrderOnceKafkaHasCommittedIt() throws Exception {
    shop.sell("tea", () -> {
      var state = tank.partition("orders", 0);
      assertEquals(1, state.hw() - state.lso());  // Consumers stop before the order.
    });

    assertEquals("tea", warehouse.nextOrder());
  }
  // end of sample

  @Test
  void aSaleIsStoredOnce() throws Exception {
    tank.anyFaults();  // `wavetank test --faults` tries each from here on.
    shop.sell("tea", () -> {});  // An exception ends a run with a note, and is no finding.
    tank.endFaults();

    assertEquals("tea", warehouse.nextOrder());
    assertEquals(1, tank.records("orders").size());
    assertEquals(1, tank.records("payments").size());
  }
}
