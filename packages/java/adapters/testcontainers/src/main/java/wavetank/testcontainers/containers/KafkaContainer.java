package wavetank.testcontainers.containers;

import java.util.function.Supplier;
import org.testcontainers.utility.DockerImageName;
import wavetank.testcontainers.AbstractKafkaContainer;

/** Takes the place of {@code org.testcontainers.containers.KafkaContainer}. */
public class KafkaContainer extends AbstractKafkaContainer<KafkaContainer> {
  public static final int KAFKA_PORT = 9093;
  public static final int ZOOKEEPER_PORT = 2181;

  public KafkaContainer() {
    this("latest");
  }

  public KafkaContainer(String version) {
    this(DockerImageName.parse("confluentinc/cp-kafka").withTag(version));
  }

  public KafkaContainer(DockerImageName image) {
    super(image, KAFKA_PORT);
  }

  @Override
  public String getBootstrapServers() {
    return "PLAINTEXT://" + super.getBootstrapServers().replace(",", ",PLAINTEXT://");
  }

  public KafkaContainer withClusterId(String id) {
    return withEnv("CLUSTER_ID", id);
  }

  /** The cluster always uses KRaft. */
  public KafkaContainer withKraft() {
    return this;
  }

  /** The cluster uses KRaft instead, which clients do not notice. */
  public KafkaContainer withEmbeddedZookeeper() {
    return this;
  }

  public KafkaContainer withExternalZookeeper(String address) {
    throw unsupported("withExternalZookeeper()", "It needs no ZooKeeper, so remove this call.");
  }

  public KafkaContainer withListener(Supplier<String> listener) {
    return withListener(listener.get());
  }
}
