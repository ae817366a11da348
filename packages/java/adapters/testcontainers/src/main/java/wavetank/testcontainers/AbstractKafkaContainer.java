package wavetank.testcontainers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.testcontainers.utility.DockerImageName;
import wavetank.adapter.Clusters;

/** What the three Kafka containers share, with the configs that Testcontainers gives its brokers. */
public abstract class AbstractKafkaContainer<SELF extends AbstractKafkaContainer<SELF>> extends WavetankContainer<SELF> {
  public static final String DEFAULT_CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw";
  private static final Pattern LISTENER = Pattern.compile("([\\w-]+)://[^,]*:(\\d+)");

  private final int clientPort;
  private final Map<Integer, String> listenerNames = new HashMap<>();

  @SuppressWarnings("this-escape") // A container of Testcontainers is configured through its own overridable methods.
  protected AbstractKafkaContainer(DockerImageName image, int clientPort) {
    super(image);
    this.clientPort = clientPort;
    addExposedPort(clientPort);
    withEnv(Map.of("CLUSTER_ID", DEFAULT_CLUSTER_ID, "KAFKA_LISTENERS", "PLAINTEXT://0.0.0.0:" + clientPort,
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
        "KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS", "1", "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS", "0"));
  }

  @Override
  void publishPorts(Map<String, String> variables) {
    List<String> advertised = new ArrayList<>();
    listenerNames.clear();
    for (Matcher listener = LISTENER.matcher(variables.get("KAFKA_LISTENERS")); listener.find();) {
      int port = Integer.parseInt(listener.group(2));
      if (port != clientPort && !getExposedPorts().contains(port) && hostPortOf(port).equals("0")) continue;
      listenerNames.put(port, listener.group(1).toUpperCase(Locale.ROOT));
      advertised.add(listener.group(1) + "://localhost:" + hostPortOf(port));
    }
    if (!listenerNames.containsKey(clientPort)) {
      throw new IllegalStateException("KAFKA_LISTENERS has no listener on the container's port " + clientPort + ".");
    }
    variables.put("KAFKA_ADVERTISED_LISTENERS", String.join(",", advertised));
  }

  @Override
  void allowFailover(Map<String, String> variables, int brokers) {
    variables.putIfAbsent("KAFKA_DEFAULT_REPLICATION_FACTOR", Integer.toString(Math.min(brokers, 3)));
    // With Kafka's minimum of 2, the survivor of two brokers could not be a coordinator.
    variables.putIfAbsent("KAFKA_TRANSACTION_STATE_LOG_MIN_ISR", "1");
    variables.putIfAbsent("KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR", "1");
    variables.forEach((name, value) -> {
      if (name.endsWith("_REPLICATION_FACTOR") && "1".equals(value)) {
        Clusters.warn(name + " is 1, so no other broker can take over those partitions.");
      }
    });
  }

  @Override
  String addressOf(int port) {
    String address = listenerAddress("listeners", listenerNames.get(port));
    // An attached cluster has listeners of its own.
    return address == null && port == clientPort ? tank().bootstrap() : address;
  }

  public String getBootstrapServers() {
    return addressOf(clientPort);
  }

  public SELF withListener(String listener) {
    throw unsupported("A listener for other containers",
        "For a schema registry, use tank().registryUrl(). For Toxiproxy, use the faults of tank().");
  }

  public SELF withListener(String listener, Supplier<String> advertised) {
    return withListener(listener);
  }
}
