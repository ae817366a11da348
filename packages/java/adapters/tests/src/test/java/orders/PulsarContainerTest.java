package orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Schema;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.pulsar.core.PulsarTemplate;
import wavetank.testcontainers.pulsar.PulsarContainer;

@SpringBootTest
class PulsarContainerTest {
  @TestConfiguration
  static class Containers {
    @Bean
    @ServiceConnection
    PulsarContainer pulsar() {
      return new PulsarContainer("apachepulsar/pulsar:4.2.0").withEnv("PULSAR_PREFIX_brokerServicePortTls", "6651");
    }
  }

  @Test
  void theApplicationFindsTheContainer(@Autowired PulsarContainer pulsar, @Autowired PulsarTemplate<String> template) {
    template.send("orders", "tea");
    assertThat(pulsar.tank().records("orders")).hasSize(1);
    assertThat(pulsar.getPulsarBrokerUrl()).isEqualTo("pulsar://localhost:" + pulsar.getMappedPort(6650));
    assertThat(pulsar.getMappedPort(6651)).isNotIn(6651, pulsar.getMappedPort(6650));
  }

  @Test
  void anotherBrokerTakesOverFromTheFirst() throws Exception {
    try (var pulsar = new PulsarContainer("apachepulsar/pulsar:4.2.0").withBrokers(3)) {
      pulsar.start();
      assertThat(pulsar.getPulsarBrokerUrl()).startsWith("pulsar://localhost:" + pulsar.getMappedPort(6650) + ",");
      try (var client = PulsarClient.builder().serviceUrl(pulsar.getPulsarBrokerUrl()).build();
           var producer = client.newProducer(Schema.STRING).topic("orders").create()) {
        if (pulsar.tank().partition("orders", 0).leader() != 1) pulsar.tank().moveLeader("orders", 0, 1);
        producer.send("tea");
        pulsar.tank().crash(1);
        pulsar.tank().advance(Duration.ofSeconds(15));
        producer.send("milk");
      }
      assertThat(pulsar.tank().records("orders")).extracting(read -> read.text()).containsExactly("tea", "milk");
    }
  }
}
