package wavetank.testcontainers.pulsar;

import org.testcontainers.utility.DockerImageName;
import wavetank.testcontainers.AbstractPulsarContainer;

/** Takes the place of {@code org.testcontainers.pulsar.PulsarContainer}. */
public class PulsarContainer extends AbstractPulsarContainer<PulsarContainer> {
  public PulsarContainer(String image) {
    this(DockerImageName.parse(image));
  }

  public PulsarContainer(DockerImageName image) {
    super(image);
  }
}
