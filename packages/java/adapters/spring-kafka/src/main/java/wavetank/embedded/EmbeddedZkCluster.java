package wavetank.embedded;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.core.BrokerAddress;
import wavetank.adapter.Clusters;

/** The defaults and further methods of Spring's broker with ZooKeeper. No ZooKeeper runs. */
public abstract class EmbeddedZkCluster extends EmbeddedCluster {
  public static final String SPRING_EMBEDDED_ZOOKEEPER_CONNECT = "spring.embedded.zookeeper.connect";
  public static final int DEFAULT_ZK_SESSION_TIMEOUT = 18_000;
  public static final int DEFAULT_ZK_CONNECTION_TIMEOUT = 18_000;

  protected EmbeddedZkCluster(int count, boolean controlledShutdown, int partitions, String[] topics) {
    super(count, partitions, topics, Map.of("offsets.topic.num.partitions", "5",
        "controlled.shutdown.enable", Boolean.toString(controlledShutdown)));
  }

  @Override
  protected boolean mayIgnorePorts() {
    return false;
  }

  @Override
  public String getBrokersAsString() {
    return super.getBrokersAsString().replace("localhost:", "127.0.0.1:");
  }

  public BrokerAddress[] getBrokerAddresses() {
    return Arrays.stream(getBrokersAsString().split(",")).map(BrokerAddress::fromAddress).toArray(BrokerAddress[]::new);
  }

  public BrokerAddress getBrokerAddress(int index) {
    return getBrokerAddresses()[index];
  }

  public void bounce(BrokerAddress address) {
    int index = List.of(getBrokerAddresses()).indexOf(address);
    if (index >= 0) tank().stop(idOf(index));
  }

  public void restart(int index) {
    tank().restart(idOf(index));
  }

  private int idOf(int index) {
    return (int) tank().addresses().list("brokers").get(index).number("id");
  }

  public void setZkPort(int port) {
    if (port != 0) Clusters.warn("The ZooKeeper port " + port + " has no effect, because Wavetank has no ZooKeeper.");
  }

  public EmbeddedKafkaBroker zkPort(int port) {
    setZkPort(port);
    return (EmbeddedKafkaBroker) this;
  }

  public EmbeddedKafkaBroker zkConnectionTimeout(int milliseconds) {
    return (EmbeddedKafkaBroker) this;
  }

  public EmbeddedKafkaBroker zkSessionTimeout(int milliseconds) {
    return (EmbeddedKafkaBroker) this;
  }

  public String getZookeeperConnectionString() {
    throw new UnsupportedOperationException("Wavetank has no ZooKeeper.");
  }
}
