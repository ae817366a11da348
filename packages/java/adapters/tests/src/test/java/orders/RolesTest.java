package orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.env.Environment;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import wavetank.Wavetank;

@SpringBootTest(properties = "spring.kafka.consumer.bootstrapServers[0]=localhost:2")
@ActiveProfiles("roles")
class RolesTest {
  @RegisterExtension static Wavetank tank = Wavetank.brokers(1).topic("orders", 1);

  @Autowired Environment environment;

  @DynamicPropertySource
  static void properties(DynamicPropertyRegistry registry) {
    registry.add("spring.kafka.streams.bootstrap-servers", () -> "localhost:3");
  }

  @Test
  void theApplicationsAddressesGiveWay(@Autowired KafkaTemplate<String, String> template, @Autowired KafkaAdmin admin)
      throws Exception {
    assertThat(admin.getConfigurationProperties().get("bootstrap.servers")).asString().contains(tank.bootstrap());
    assertThat(template.getProducerFactory().getConfigurationProperties()).containsEntry("schema.registry.url", tank.registryUrl());
    template.send("orders", "tea").get(60, TimeUnit.SECONDS);
    assertThat(tank.records("orders")).hasSize(1);
    assertThat(environment.getProperty("spring.embedded.kafka.brokers")).isEqualTo(tank.bootstrap());
  }

  @Test
  void theTestsOwnAddressesStay(@Autowired ConsumerFactory<?, ?> consumers) {
    assertThat(consumers.getConfigurationProperties().get("bootstrap.servers")).asString().contains("localhost:2");
    assertThat(consumers.getConfigurationProperties()).containsEntry("schema.registry.url", "mock://own");
    assertThat(environment.getProperty("spring.kafka.streams.bootstrap-servers")).isEqualTo("localhost:3");
  }
}
