package wavetank.testcontainers.kafka;

import org.testcontainers.utility.DockerImageName;
import wavetank.testcontainers.AbstractKafkaContainer;

/** Takes the place of {@code org.testcontainers.kafka.KafkaContainer}. */
public class KafkaContainer extends AbstractKafkaContainer<KafkaContainer> {
  public KafkaContainer(String image) {
    this(DockerImageName.parse(image));
  }

  public KafkaContainer(DockerImageName image) {
    super(image, 9092);
  }
}
