package orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.utils.AppInfoParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.kafka.core.KafkaTemplate;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;
import wavetank.testcontainers.kafka.KafkaContainer;

@SpringBootTest
@Testcontainers
class KafkaContainerTest {
  @Container @ServiceConnection
  static KafkaContainer kafka = new KafkaContainer("apache/kafka:4.1.0")
      .withEnv("KAFKA_NUM_PARTITIONS", "3").withStartupTimeout(Duration.ofMinutes(1));

  @Test
  void theApplicationFindsTheContainer(@Autowired KafkaTemplate<String, String> template) throws Exception {
    template.send("orders", "tea").get(60, TimeUnit.SECONDS);
    assertThat(template.partitionsFor("orders")).hasSize(3);
    assertThat(kafka.tank().records("orders")).hasSize(1);
    assertThat(kafka.tank().warnings()).isEmpty();
    assertThat(kafka.getBootstrapServers()).isEqualTo(kafka.getHost() + ":" + kafka.getFirstMappedPort());
  }

  @Test
  void whatNeedsDockerFailsWithTheReason() {
    assertThatThrownBy(() -> kafka.execInContainer("kafka-topics")).hasMessageContaining("createTopic");
    assertThatThrownBy(() -> kafka.withListener("kafka:19092")).hasMessageContaining("other containers");
    assertThatThrownBy(() -> kafka.getMappedPort(2181)).hasMessageContaining("no listener");
  }

  @Test
  void aPathKeepsItsBackslashes(@TempDir Path folder) throws Exception {
    Path jaas = folder.resolve("users\\test.conf");
    Files.createDirectories(jaas.getParent());
    Files.writeString(jaas, "KafkaServer { PlainLoginModule required user_app=\"tea\"; };");
    try (var secured = new KafkaContainer("apache/kafka:4.1.0")) {
      secured.withEnv("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:SASL_PLAINTEXT")
          .withEnv("KAFKA_OPTS", "-Djava.security.auth.login.config=" + jaas).withEnv("KAFKA_LOG_DIRS", "C:\\users").start();
      assertThat(secured.tank().addresses().text("sasl_password")).isEqualTo("tea");
    }
  }

  @Test
  void eachStartHasNewTopicIdsThatEveryRunRepeats() {
    var restarted = new KafkaContainer("apache/kafka:4.1.0");
    assertThat(topicIdOf(restarted)).isNotEqualTo(topicIdOf(restarted)).isEqualTo(topicIdOf(new KafkaContainer("apache/kafka:4.1.0")));
  }

  private static String topicIdOf(KafkaContainer container) {
    try (container) {
      container.start();
      return container.tank().call("POST", "/v1/topics", Map.of("name", "orders")).text("topic_id");
    }
  }

  @Test
  void theOlderClassTakesAFixedPortAndALogin() throws Exception {
    int port;
    try (var free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
    try (var older = new wavetank.testcontainers.containers.KafkaContainer("7.6.0").withKraft().withClusterId("shop")) {
      older.withEnv("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:SASL_PLAINTEXT")
          .withEnv("KAFKA_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG", "PlainLoginModule required\n user_app=\"a #b\";")
          .setPortBindings(List.of(port + ":9093"));
      older.start();
      assertThat(older.getBootstrapServers()).isEqualTo("PLAINTEXT://localhost:" + port);
      assertThat(older.tank().addresses().text("sasl_password")).isEqualTo("a #b");
      // The login of Spring Boot 3.1's client calls Subject.getSubject(), which throws from Java 24 on.
      assumeFalse(AppInfoParser.getVersion().startsWith("3.4.") && Runtime.version().feature() >= 24);
      try (Admin admin = Admin.create(older.tank().clientConfig())) {
        assertThat(admin.describeCluster().clusterId().get()).isEqualTo("shop");
      }
    }
  }
}
