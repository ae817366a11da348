package wavetank;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The command of one run of {@link Explore}. Its arguments are a test's unique id and a file of system properties. */
final class JUnitRunner {
  private JUnitRunner() {}

  public static void main(String[] arguments) throws IOException {
    Properties inherited = new Properties();
    try (InputStream in = Files.newInputStream(Path.of(arguments[1]))) {
      inherited.load(in);
    }
    inherited.forEach(System.getProperties()::putIfAbsent);
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(
        LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectUniqueId(arguments[0])).build(),
        listener);
    TestExecutionSummary summary = listener.getSummary();
    // A report quotes the last lines of a run, so the messages come without their stack traces.
    for (TestExecutionSummary.Failure failure : summary.getFailures()) {
      int depth = 0;
      for (Throwable cause = failure.getException(); cause != null && depth < 5; cause = cause.getCause(), depth++) {
        System.err.println(cause);
      }
    }
    // The threads of a service that the test has left running must not keep the JVM alive.
    System.exit(summary.getTotalFailureCount() == 0 && summary.getTestsSucceededCount() > 0 ? 0 : 1);
  }
}
