package wavetank.testcontainers.kafka;

import org.testcontainers.utility.DockerImageName;
import wavetank.testcontainers.AbstractKafkaContainer;

/** Takes the place of {@code org.testcontainers.kafka.ConfluentKafkaContainer}. */
public class ConfluentKafkaContainer extends AbstractKafkaContainer<ConfluentKafkaContainer> {
  public ConfluentKafkaContainer(String image) {
    this(DockerImageName.parse(image));
  }

  public ConfluentKafkaContainer(DockerImageName image) {
    super(image, 9092);
  }
}
