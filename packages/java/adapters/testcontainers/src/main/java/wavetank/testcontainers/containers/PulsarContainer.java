package wavetank.testcontainers.containers;

import org.testcontainers.utility.DockerImageName;
import wavetank.testcontainers.AbstractPulsarContainer;

/** Takes the place of {@code org.testcontainers.containers.PulsarContainer}. */
public class PulsarContainer extends AbstractPulsarContainer<PulsarContainer> {
  public PulsarContainer() {
    this("latest");
  }

  public PulsarContainer(String version) {
    this(DockerImageName.parse("apachepulsar/pulsar").withTag(version));
  }

  public PulsarContainer(DockerImageName image) {
    super(image);
  }
}
