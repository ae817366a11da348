package wavetank;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * A Kafka and Pulsar cluster for tests, with a clock and faults that the test owns.
 *
 * <pre>{@code
 * @RegisterExtension static Wavetank tank = Wavetank.brokers(3).topic("orders", 1);
 * }</pre>
 *
 * <p>In a static field it serves all tests of the class, in another one each test has its own. Under a test that fails
 * stands what the cluster saw. With Spring's tests a static field also sets {@code spring.kafka.bootstrap-servers}.
 */
public final class Wavetank extends WavetankCluster
    implements AutoCloseable, BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback,
        TestExecutionExceptionHandler, LifecycleMethodExecutionExceptionHandler {
  // This counts the running test classes and the Spring contexts that use the cluster.
  private int holders;

  private Wavetank(String attachTo) {
    super(attachTo);
  }

  public static Wavetank brokers(int count) {
    return new Wavetank(System.getenv("WAVETANK_ATTACH")).argument("--brokers", count);
  }

  /** Uses the running cluster with that control address, as WAVETANK_ATTACH does. It outlives {@link #close}. */
  public static Wavetank attach(String control) {
    return new Wavetank(control);
  }

  // These overrides keep a chain of options an extension.
  @Override public Wavetank topic(String name, int partitions) { super.topic(name, partitions); return this; }
  @Override public Wavetank frozen() { super.frozen(); return this; }
  @Override public Wavetank rate(double rate) { super.rate(rate); return this; }
  @Override public Wavetank seed(long seed) { super.seed(seed); return this; }
  @Override public Wavetank setting(String name, Object value) { super.setting(name, value); return this; }
  @Override public Wavetank config(Path file) { super.config(file); return this; }
  @Override public Wavetank strict() { super.strict(); return this; }
  @Override public Wavetank controllers(int count) { super.controllers(count); return this; }
  @Override public Wavetank replicated() { super.replicated(); return this; }
  @Override public Wavetank loadAtStart(Path file) { super.loadAtStart(file); return this; }
  @Override public Wavetank shiftTimestamps() { super.shiftTimestamps(); return this; }
  @Override public Wavetank record(Path file) { super.record(file); return this; }
  @Override public Wavetank argument(String name, Object value) { super.argument(name, value); return this; }
  @Override public Wavetank arguments(String... more) { super.arguments(more); return this; }
  @Override public Wavetank start() { super.start(); return this; }

  /** Starts the cluster, and keeps it running across test classes until the matching {@link #release}. */
  public synchronized Wavetank retain() {
    start();
    holders++;
    return this;
  }

  /** Ends what {@link #retain} began. The cluster stops with the last release. */
  public synchronized void release() {
    if (holders > 0 && --holders == 0) closeForNow();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    retain();
    // JUnit also calls afterAll if an earlier extension has kept this method from being called.
    context.getStore(ExtensionContext.Namespace.create(this)).put(context.getUniqueId(), true);
  }

  @Override
  public synchronized void beforeEach(ExtensionContext context) {
    start();
    if (holders > 0) testEnd().beginTest();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    try {
      if (context.getExecutionException().isPresent()) testEnd().forget();
      checkEnd();
    } catch (WavetankException failure) {
      explain(context, failure);
      throw failure;
    } finally {
      closeUnlessRetained();
    }
  }

  private synchronized void closeUnlessRetained() {
    if (holders == 0) closeForNow();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (context.getExecutionException().isPresent()) testEnd().forget();
    if (context.getStore(ExtensionContext.Namespace.create(this)).remove(context.getUniqueId()) != null) release();
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
    handleTestExecutionException(context, failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
    handleTestExecutionException(context, failure);
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
    explain(context, failure);
    throw failure;
  }

  @Override
  public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
    if (context.getExecutionException().isEmpty()) explain(context, failure);
    throw failure;
  }

  private void explain(ExtensionContext context, Throwable failure) {
    boolean isSkipped = failure.getClass().getName().equals("org.opentest4j.TestAbortedException");
    String test = context == null ? "" : context.getDisplayName();
    failure.addSuppressed(new Story(story() + (isSkipped ? "" : keptRecording(test))));
  }

  private static final class Story extends Exception {
    Story(String text) {
      super("what the cluster saw\n" + text, null, false, false);
    }
  }

  @Override
  public Partition partition(String topic, int partition) {
    return (Partition) super.partition(topic, partition);
  }

  @Override
  public Partition awaitPartition(String topic, int partition, Duration limit, String... wanted) {
    return (Partition) super.awaitPartition(topic, partition, limit, wanted);
  }

  @Override
  public List<Read> records(String topic) {
    return super.records(topic).stream().map(Read.class::cast).toList();
  }

  // A record's generated toString() loads the enclosing class, which fails where WavetankCluster runs without JUnit.

  /** A partition as its leader has it; -1 while nobody leads. */
  public record Partition(int leader, int leaderEpoch, long logStart, long leo, long hw, long lso)
      implements WavetankCluster.Partition {
    @Override
    public String toString() {
      return "Partition[leader=%s, leaderEpoch=%s, logStart=%s, leo=%s, hw=%s, lso=%s]"
          .formatted(leader, leaderEpoch, logStart, leo, hw, lso);
    }
  }

  /** What is in a topic. Key and value may be null. */
  public record Read(int partition, long offset, byte[] key, byte[] value) implements WavetankCluster.Read {
    @Override
    public String text() {
      return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
      return "Read[partition=%s, offset=%s, key=%s, value=%s]"
          .formatted(partition, offset, key == null ? null : new String(key, StandardCharsets.UTF_8), text());
    }
  }
}
