package wavetank.testcontainers.spring;

import org.springframework.boot.pulsar.autoconfigure.PulsarConnectionDetails;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import wavetank.testcontainers.AbstractPulsarContainer;

/** Serves {@code @ServiceConnection} for Pulsar in Spring Boot 4. */
class Boot4PulsarConnection extends ContainerConnectionDetailsFactory<AbstractPulsarContainer<?>, PulsarConnectionDetails> {
  @Override
  protected PulsarConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<AbstractPulsarContainer<?>> source) {
    return new Details(source);
  }

  private static final class Details extends ContainerConnectionDetails<AbstractPulsarContainer<?>> implements PulsarConnectionDetails {
    Details(ContainerConnectionSource<AbstractPulsarContainer<?>> source) { super(source); }
    @Override public String getBrokerUrl() { return getContainer().getPulsarBrokerUrl(); }
    @Override public String getAdminUrl() { return getContainer().getHttpServiceUrl(); }
  }
}
