package wavetank.embedded;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import wavetank.WavetankCluster;
import wavetank.WavetankException;
import wavetank.adapter.Clusters;

/**
 * The methods of Spring's embedded brokers, on a Wavetank cluster.
 *
 * <pre>{@code
 * EmbeddedCluster.tank(broker).on("kafka.produce.appended").once().crashLeader();
 * }</pre>
 */
public abstract class EmbeddedCluster implements InitializingBean, DisposableBean {
  private static final Duration ASSIGNMENT_TIMEOUT = Duration.ofMinutes(1);
  private static final String REPLICATION_FACTOR = "default.replication.factor";

  private final int count;
  private final int partitions;
  private final Set<String> topics = new LinkedHashSet<>();
  private final Properties brokerProperties = new Properties();
  private int firstPort;
  private Duration adminTimeout = Duration.ofSeconds(10);
  private String brokerListProperty =
      System.getProperty("spring.embedded.kafka.brokers.property", "spring.kafka.bootstrap-servers");
  private volatile WavetankCluster tank;
  private int starts;

  protected EmbeddedCluster(int count, int partitions, String[] topics, Map<String, String> defaults) {
    this.count = count;
    this.partitions = partitions;
    if (topics != null) this.topics.addAll(List.of(topics));
    brokerProperties.putAll(Map.of("num.partitions", Integer.toString(partitions), REPLICATION_FACTOR, "1",
        "wavetank.await.coordinators", "true"));
    brokerProperties.putAll(defaults);
  }

  /** Returns the fixture behind a running broker, for faults and time. */
  public static WavetankCluster tank(EmbeddedKafkaBroker broker) {
    return EmbeddedCluster.class.cast(broker).tank();
  }

  public WavetankCluster tank() {
    if (tank == null) throw new IllegalStateException("The embedded broker is not running.");
    return tank;
  }

  // --- options ---

  private EmbeddedKafkaBroker self() {
    return (EmbeddedKafkaBroker) this;
  }

  public EmbeddedKafkaBroker brokerProperties(Map<String, String> properties) {
    properties.forEach(this::brokerProperty);
    return self();
  }

  public EmbeddedKafkaBroker brokerProperty(String name, Object value) {
    brokerProperties.put(name, String.valueOf(value));
    return self();
  }

  public EmbeddedKafkaBroker brokerListProperty(String name) {
    if (name != null) brokerListProperty = name;
    return self();
  }

  public EmbeddedKafkaBroker adminTimeout(int seconds) {
    setAdminTimeout(seconds);
    return self();
  }

  public void setAdminTimeout(int seconds) {
    adminTimeout = Duration.ofSeconds(seconds);
  }

  public EmbeddedKafkaBroker kafkaPorts(int... ports) {
    if (ports.length != count) {
      throw new IllegalArgumentException(count + " brokers need as many ports, not " + Arrays.toString(ports));
    }
    firstPort = ports[0];
    for (int i = 1; i < count; i++) {
      if (ports[i] != 0 && ports[i] != firstPort + i) {
        Clusters.warn("The port " + ports[i] + " has no effect, because each broker takes the port after the previous one.");
      }
    }
    return self();
  }

  // --- life ---

  /** Returns whether the real broker ignores fixed ports, so that several with the same ones can run at once. */
  protected abstract boolean mayIgnorePorts();

  @Override
  public synchronized void afterPropertiesSet() {
    if (tank != null) return;
    // A real broker starts with too large a value, and fails only when a topic needs it.
    String replicas = brokerProperties.getProperty(REPLICATION_FACTOR).strip();
    if (replicas.matches("\\d{1,5}") && Integer.parseInt(replicas) > count) {
      Clusters.warn(REPLICATION_FACTOR + " counts as " + count + ", which is the number of brokers.");
      brokerProperty(REPLICATION_FACTOR, count);
    }
    try {
      tank = start();
    } catch (WavetankException failure) {
      if (!mayIgnorePorts() || !failure.getMessage().toLowerCase(Locale.ROOT).contains("already in use")) throw failure;
      Clusters.warn("The embedded broker takes free ports, because a configured one is in use.");
      firstPort = 0;
      for (String name : List.of("listeners", "advertised.listeners")) {
        brokerProperties.computeIfPresent(name, (key, addresses) -> addresses.toString().replaceAll(":\\d+", ":0"));
      }
      tank = start();
    }
    starts++;
    System.setProperty(brokerListProperty, getBrokersAsString());
    System.setProperty("spring.embedded.kafka.brokers", getBrokersAsString());
  }

  private WavetankCluster start() {
    WavetankCluster next = WavetankCluster.brokers(count).argument("--first-broker-id", 0)
        .argument("--advertise", "localhost").argument("--port", firstPort);
    for (String topic : topics) next.argument("--topic", topic + ":" + partitions + (count > 1 ? ":" + count : ""));
    // Properties.store() writes the date, and loading the time zones takes longer than the cluster's start.
    StringBuilder file = new StringBuilder();
    for (String name : brokerProperties.stringPropertyNames()) {
      String value = brokerProperties.getProperty(name).replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
      file.append(name).append('=').append(value).append('\n');
    }
    return Clusters.start(next, file.toString(), starts);
  }

  @Override
  public synchronized void destroy() {
    if (tank != null) Clusters.stop(tank);
    tank = null;
  }

  public String getBrokersAsString() {
    return tank().bootstrap();
  }

  // --- topics ---

  public synchronized Set<String> getTopics() {
    return new LinkedHashSet<>(topics);
  }

  public int getPartitionsPerTopic() {
    return partitions;
  }

  public void addTopics(String... names) {
    throwFirst(addTopicsWithResults(names));
  }

  public void addTopics(NewTopic... wanted) {
    throwFirst(addTopicsWithResults(wanted));
  }

  public Map<String, Exception> addTopicsWithResults(String... names) {
    return create(Arrays.stream(names).distinct().map(name -> new NewTopic(name, partitions, (short) count)).toList());
  }

  public Map<String, Exception> addTopicsWithResults(NewTopic... wanted) {
    for (NewTopic topic : wanted) {
      if (getTopics().contains(topic.name())) throw new IllegalArgumentException("topic already exists: " + topic);
      if (topic.replicationFactor() > count) throw new IllegalArgumentException("There are too few brokers for " + topic);
    }
    return create(List.of(wanted));
  }

  private synchronized Map<String, Exception> create(List<NewTopic> wanted) {
    Map<String, Exception> errors = new LinkedHashMap<>();
    doWithAdmin(admin -> admin.createTopics(wanted).values().forEach((name, result) -> {
      topics.add(name);
      errors.put(name, null);
      try {
        result.get(adminTimeout.toSeconds(), TimeUnit.SECONDS);
      } catch (InterruptedException | ExecutionException | TimeoutException error) {
        if (error instanceof InterruptedException) Thread.currentThread().interrupt();
        errors.put(name, error);
      }
    }));
    return errors;
  }

  private static void throwFirst(Map<String, Exception> errors) {
    for (Exception error : errors.values()) {
      if (error != null) throw new KafkaException(error);
    }
  }

  public void doWithAdmin(java.util.function.Consumer<AdminClient> action) {
    doWithAdminFunction(admin -> {
      action.accept(admin);
      return null;
    });
  }

  public <T> T doWithAdminFunction(Function<AdminClient, T> action) {
    try (AdminClient admin = AdminClient.create(tank().clientConfig())) {
      return action.apply(admin);
    }
  }

  // --- consumers ---

  /** A consumer may be assigned no partition at all, so only this callback shows that it has joined. */
  private static final class Joining implements ConsumerRebalanceListener {
    boolean isDone;

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
      isDone = true;
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {}
  }

  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, boolean atEnd, String... names) {
    Set<String> unknown = new LinkedHashSet<>(List.of(names));
    unknown.removeAll(getTopics());
    if (!unknown.isEmpty()) throw new IllegalStateException("The topics " + unknown + " are not in embedded topic list");
    Joining joining = new Joining();
    consumer.subscribe(List.of(names), joining);
    long deadline = System.nanoTime() + ASSIGNMENT_TIMEOUT.toNanos();
    while (!joining.isDone) {
      if (System.nanoTime() - deadline > 0) throw new IllegalStateException("The consumer has not joined its group.");
      consumer.poll(Duration.ofMillis(20));
    }
    if (atEnd) consumer.seekToEnd(consumer.assignment());
    else consumer.seekToBeginning(consumer.assignment());
    // A seek takes place only when the position is needed.
    consumer.assignment().forEach(consumer::position);
  }

  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
    consumeFromEmbeddedTopics(consumer, false, names);
  }

  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, boolean atEnd, String name) {
    consumeFromEmbeddedTopics(consumer, atEnd, name);
  }

  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String name) {
    consumeFromEmbeddedTopics(consumer, false, name);
  }

  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean atEnd) {
    consumeFromEmbeddedTopics(consumer, atEnd, getTopics().toArray(String[]::new));
  }

  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) {
    consumeFromAllEmbeddedTopics(consumer, false);
  }
}
