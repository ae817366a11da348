package wavetank.testcontainers.spring;

import java.util.List;
import org.springframework.boot.autoconfigure.kafka.KafkaConnectionDetails;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import wavetank.testcontainers.AbstractKafkaContainer;

/** Serves {@code @ServiceConnection} for Kafka in Spring Boot 3. */
class Boot3KafkaConnection extends ContainerConnectionDetailsFactory<AbstractKafkaContainer<?>, KafkaConnectionDetails> {
  @Override
  protected KafkaConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<AbstractKafkaContainer<?>> source) {
    return new Details(source);
  }

  private static final class Details extends ContainerConnectionDetails<AbstractKafkaContainer<?>> implements KafkaConnectionDetails {
    Details(ContainerConnectionSource<AbstractKafkaContainer<?>> source) { super(source); }
    @Override public SslBundle getSslBundle() { return super.getSslBundle(); }
    @Override public List<String> getBootstrapServers() { return List.of(getContainer().getBootstrapServers().split(",")); }
  }
}
