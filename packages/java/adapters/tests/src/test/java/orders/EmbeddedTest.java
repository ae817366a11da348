package orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.kafka.test.utils.KafkaTestUtils;
import wavetank.embedded.EmbeddedCluster;

@SpringBootTest(properties = "topic=orders")
@EmbeddedKafka(count = 3, topics = "${topic}", partitions = 1,
    brokerProperties = {"num.partitions=4", "default.replication.factor=5"})
class EmbeddedTest {
  @Autowired EmbeddedKafkaBroker broker;
  @Autowired KafkaTemplate<String, String> template;

  @Test
  void aRecordSurvivesALeaderCrash() throws Exception {
    var tank = EmbeddedCluster.tank(broker);
    Map<String, Object> config = Map.of("bootstrap.servers", broker.getBrokersAsString(), "group.id", "readers");
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      broker.consumeFromAnEmbeddedTopic(consumer, "orders");
      assertThat(tank.story()).contains("JoinGroup").doesNotContain("COORDINATOR_NOT_AVAILABLE");
      var crash = tank.on("kafka.produce.appended").topic("orders").once().crashLeader();
      template.send("orders", "tea").get(60, TimeUnit.SECONDS);
      assertThat(crash.hits()).isEqualTo(1);
      assertThat(KafkaTestUtils.getSingleRecord(consumer, "orders").value()).isEqualTo("tea");
    } finally {
      tank.reset();
    }
  }

  @Test
  void eachStartHasNewTopicIds() {
    var restarted = new EmbeddedCluster(1, 1, null, Map.of()) {
      @Override protected boolean mayIgnorePorts() { return false; }
    };
    assertThat(topicIdOf(restarted)).isNotEqualTo(topicIdOf(restarted));
  }

  private static String topicIdOf(EmbeddedCluster cluster) {
    cluster.afterPropertiesSet();
    try {
      return cluster.tank().call("POST", "/v1/topics", Map.of("name", "orders")).text("topic_id");
    } finally {
      cluster.destroy();
    }
  }

  @Test
  void theAnnotationConfiguresTheBrokers() {
    assertThat(template.partitionsFor("orders").get(0).replicas()).extracting("id").containsExactlyInAnyOrder(0, 1, 2);
    assertThat(template.partitionsFor("unknown")).hasSize(4);
    broker.addTopics("more");
    assertThat(broker.getTopics()).containsExactly("orders", "more");
    assertThatThrownBy(() -> broker.addTopics("more")).isInstanceOf(KafkaException.class);
  }
}
