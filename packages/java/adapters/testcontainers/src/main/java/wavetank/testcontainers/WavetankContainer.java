package wavetank.testcontainers;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.PortBinding;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;
import wavetank.WavetankCluster;
import wavetank.adapter.Clusters;

/** A container of Testcontainers that is a Wavetank cluster with the image's variables. It needs no Docker. */
public abstract class WavetankContainer<SELF extends WavetankContainer<SELF>> extends GenericContainer<SELF> {
  private static final String USE_OWN_PATH = "Name the file's path on this machine in the variable that refers to it.";
  private static final Pattern PATH_VARIABLE = Pattern.compile("(?i)(LOCATION|PATH|STORE|FILE|FILENAME|DIRS?|OPTS)$");

  private final String image;
  private volatile WavetankCluster tank;
  private int starts;
  private int brokers = 1;

  WavetankContainer(DockerImageName image) {
    super(image);
    this.image = image.asCanonicalNameString();
  }

  /** Returns the fixture behind the running container, for faults and time. */
  public WavetankCluster tank() {
    if (tank == null) throw new IllegalStateException("The container is not started.");
    return tank;
  }

  /** Sets the number of brokers for the next start. With more than one, another takes over after a crash. */
  public SELF withBrokers(int count) {
    if (count < 1) throw new IllegalArgumentException("A container needs at least one broker, not " + count + ".");
    brokers = count;
    return self();
  }

  /** Adds the variables that a failover needs. Pulsar needs none. */
  void allowFailover(Map<String, String> variables, int brokers) {}

  /** Changes the variables so that the broker listens on the ports of {@link #hostPortOf}. */
  abstract void publishPorts(Map<String, String> variables);

  /** Returns the address that stands for this port of the container, or null. */
  abstract String addressOf(int port);

  /** Returns the fixed port of a binding, or 0 for any free one. */
  final String hostPortOf(int port) {
    return getPortBindings().stream().map(PortBinding::parse)
        .filter(one -> one.getExposedPort().getPort() == port && one.getBinding().getHostPortSpec() != null)
        .map(one -> one.getBinding().getHostPortSpec()).findFirst().orElse("0");
  }

  /** Returns an address from a map of listeners in the ready line, or null. */
  final String listenerAddress(String field, String name) {
    return tank().addresses().fields().get(field) instanceof Map<?, ?> listeners ? (String) listeners.get(name) : null;
  }

  protected static UnsupportedOperationException unsupported(String what, String remedy) {
    return new UnsupportedOperationException(what + " needs a real container, and this is Wavetank. " + remedy);
  }

  private static String lineOf(String name, String value) {
    String text = value.replaceAll("\\\\\\R", "");
    // An image resolves escapes in its variables, but a path is of this machine, which may run Windows.
    if (PATH_VARIABLE.matcher(name).find()) text = text.replace("\\", "\\\\");
    return name + "='" + text.replaceAll("\\R", "\\\\n") + "'\n";
  }

  @Override
  public synchronized void start() {
    if (tank != null) return;
    Startables.deepStart(getDependencies()).join();
    configure();
    if (!getBinds().isEmpty()) throw unsupported("Mounting a file", USE_OWN_PATH);
    if (getNetwork() != null) Clusters.warn("withNetwork() has no effect, so other containers cannot reach " + this + ".");
    if (getCommandParts().length > 0) Clusters.warn("withCommand() has no effect on " + this + ".");
    Map<String, String> variables = new TreeMap<>(getEnvMap());
    publishPorts(variables);
    if (brokers > 1) allowFailover(variables, brokers);
    StringBuilder file = new StringBuilder();
    variables.forEach((name, value) -> {
      if (value != null) file.append(lineOf(name, value));
    });
    tank = Clusters.start(WavetankCluster.brokers(brokers), file.toString(), starts);
    starts++;
    try {
      containerIsStarting(new InspectContainerResponse(), false);
      containerIsStarted(new InspectContainerResponse(), false);
    } catch (RuntimeException failure) {
      stop();
      throw new IllegalStateException("A hook of " + getClass().getName() + " has failed without a real container.", failure);
    }
  }

  @Override
  public synchronized void stop() {
    if (tank == null) return;
    containerIsStopping(new InspectContainerResponse());
    Clusters.stop(tank);
    tank = null;
    containerIsStopped(new InspectContainerResponse());
  }

  @Override
  public Integer getMappedPort(int port) {
    String address = addressOf(port);
    if (address == null) throw new IllegalArgumentException("Wavetank has no listener for the container's port " + port + ".");
    return URI.create((address.contains("://") ? "" : "//") + address.split(",")[0]).getPort();
  }

  @Override public boolean isRunning() { return tank != null; }
  @Override public boolean isCreated() { return isRunning(); }
  @Override public boolean isHealthy() { return isRunning(); }
  @Override public String getHost() { return "localhost"; }
  @Override public String getContainerId() { return isRunning() ? "wavetank" : null; }
  @Override public String getContainerName() { return "/wavetank"; }
  @Override public String getDockerImageName() { return image; }
  @Override public String getLogs() { return tank().story(); }
  @Override public String getLogs(OutputFrame.OutputType... types) { return getLogs(); }
  @Override public String toString() { return "Wavetank as " + image; }

  @Override
  public SELF withLogConsumer(Consumer<OutputFrame> consumer) {
    followOutput(consumer);
    return self();
  }

  @Override
  public void followOutput(Consumer<OutputFrame> consumer) {
    Clusters.warn("A log consumer receives nothing from " + this + ". getLogs() returns the timeline.");
  }

  @Override
  public SELF withCreateContainerCmdModifier(Consumer<CreateContainerCmd> modifier) {
    Clusters.warn("withCreateContainerCmdModifier() has no effect on " + this + ". For a fixed port, use setPortBindings().");
    return self();
  }

  // Every form of execInContainer() asks for this first.
  @Override
  public DockerClient getDockerClient() {
    throw unsupported("execInContainer(), like any call of Docker,", "Use an admin client, or tank().createTopic() and tank().pause().");
  }

  @Override
  public InspectContainerResponse getContainerInfo() {
    throw unsupported("getContainerInfo()", "Use getHost() and getMappedPort().");
  }

  @Override
  public SELF withCopyFileToContainer(MountableFile file, String path) {
    return withCopyToContainer(file, path);
  }

  @Override
  public SELF withCopyToContainer(Transferable content, String path) {
    throw unsupported("Copying a file to " + path, USE_OWN_PATH);
  }

  @Override
  public void copyFileToContainer(Transferable content, String path) {
    withCopyToContainer(content, path);
  }
}
