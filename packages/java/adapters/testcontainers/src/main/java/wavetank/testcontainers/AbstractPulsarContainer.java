package wavetank.testcontainers;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.testcontainers.utility.DockerImageName;

/** What the two Pulsar containers share. */
public abstract class AbstractPulsarContainer<SELF extends AbstractPulsarContainer<SELF>> extends WavetankContainer<SELF> {
  public static final int BROKER_PORT = 6650;
  public static final int BROKER_HTTP_PORT = 8080;
  private static final String PREFIX = "PULSAR_PREFIX_";

  private final Map<Integer, Supplier<String>> addresses = new HashMap<>();

  @SuppressWarnings("this-escape") // A container of Testcontainers is configured through its own overridable methods.
  protected AbstractPulsarContainer(DockerImageName image) {
    super(image);
    addExposedPorts(BROKER_PORT, BROKER_HTTP_PORT);
  }

  @Override
  void publishPorts(Map<String, String> variables) {
    publish(variables, "brokerServicePort", "" + BROKER_PORT, () -> tank().pulsarUrl());
    publish(variables, "webServicePort", "" + BROKER_HTTP_PORT, () -> tank().adminUrl());
    publish(variables, "brokerServicePortTls", "", () -> listenerAddress("pulsar_listeners", "pulsar+ssl"));
    publish(variables, "webServicePortTls", "", () -> listenerAddress("pulsar_listeners", "https"));
  }

  private void publish(Map<String, String> variables, String setting, String usual, Supplier<String> address) {
    String given = variables.getOrDefault(PREFIX + setting, variables.getOrDefault(setting, usual)).strip();
    if (given.isEmpty()) return;
    int port = Integer.parseInt(given);
    variables.put(PREFIX + setting, hostPortOf(port));
    addresses.put(port, address);
  }

  @Override
  String addressOf(int port) {
    tank();
    return addresses.containsKey(port) ? addresses.get(port).get() : null;
  }

  public String getPulsarBrokerUrl() {
    return tank().pulsarUrl();
  }

  public String getHttpServiceUrl() {
    return tank().adminUrl();
  }

  public SELF withTransactions() {
    return withEnv(PREFIX + "transactionCoordinatorEnabled", "true");
  }

  public SELF withFunctionsWorker() {
    throw unsupported("withFunctionsWorker()", "It does not implement Pulsar Functions.");
  }
}
