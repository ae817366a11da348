package orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.kafka.core.KafkaTemplate;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;
import wavetank.testcontainers.kafka.ConfluentKafkaContainer;
import wavetank.testcontainers.kafka.KafkaContainer;

@SpringBootTest
@Testcontainers
class FailoverTest {
  @Container @ServiceConnection
  static KafkaContainer kafka = new KafkaContainer("apache/kafka:4.1.0").withBrokers(3);

  @Test
  void aRecordSurvivesALeaderCrash(@Autowired KafkaTemplate<String, String> template) throws Exception {
    var crash = kafka.tank().on("kafka.produce.appended").topic("orders").once().crashLeader();
    template.send("orders", "tea").get(60, TimeUnit.SECONDS);
    assertThat(crash.hits()).isEqualTo(1);
    assertThat(kafka.tank().records("orders")).hasSize(1);
    assertThat(kafka.tank().warnings()).isEmpty();
  }

  @Test
  void theSecondOfTwoBrokersCommitsATransaction() {
    try (var older = new wavetank.testcontainers.containers.KafkaContainer("7.6.0").withBrokers(2)) {
      older.start();
      commit(older.getBootstrapServers());
      older.tank().crash(1);
      older.tank().advance(Duration.ofSeconds(30));
      commit(older.getBootstrapServers());
      assertThat(older.tank().partition("orders", 0).leader()).isEqualTo(2);
    }
  }

  private static void commit(String servers) {
    Map<String, Object> config = Map.of("bootstrap.servers", servers, "transactional.id", "shop");
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("orders", "tea"));
      producer.commitTransaction();
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aSingleReplicaIsKeptAndNamed(CapturedOutput output) {
    try (var pinned = new ConfluentKafkaContainer("confluentinc/cp-kafka:7.6.0")) {
      assertThatThrownBy(() -> pinned.withBrokers(0)).hasMessageContaining("at least one broker");
      pinned.withEnv("KAFKA_DEFAULT_REPLICATION_FACTOR", "1").withBrokers(3).start();
      pinned.tank().createTopic("orders", 1);
      var partition = pinned.tank().call("GET", "/v1/topics/orders/partitions/0", null);
      assertThat((List<?>) partition.fields().get("isr")).hasSize(1);
      assertThat(output.getErr()).contains("KAFKA_DEFAULT_REPLICATION_FACTOR is 1");
    }
  }
}
