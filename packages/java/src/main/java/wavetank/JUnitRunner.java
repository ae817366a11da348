package wavetank;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Array;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/**
 * The command of one run of {@link Explore}. Its arguments are a test's unique id and a file of system properties.
 *
 * <p>The build tool supplies JUnit's launcher at run time. Reflection keeps it out of this artifact's dependencies.
 */
final class JUnitRunner {
  private JUnitRunner() {}

  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    Properties inherited = new Properties();
    try (InputStream in = Files.newInputStream(Path.of(arguments[1]))) {
      inherited.load(in);
    }
    inherited.forEach(System.getProperties()::putIfAbsent);
    Object summary = execute(arguments[0]);
    List<?> failures = (List<?>) call("launcher.listeners.TestExecutionSummary", "getFailures", summary);
    // A report quotes the last lines of a run, so the messages come without their stack traces.
    for (Object failure : failures) {
      Throwable cause = (Throwable) call("launcher.listeners.TestExecutionSummary$Failure", "getException", failure);
      for (int depth = 0; cause != null && depth < 5; cause = cause.getCause(), depth++) System.err.println(cause);
    }
    long passed = (Long) call("launcher.listeners.TestExecutionSummary", "getTestsSucceededCount", summary);
    // The threads of a service that the test has left running must not keep the JVM alive.
    System.exit(failures.isEmpty() && passed > 0 ? 0 : 1);
  }

  /** Runs the test and returns its TestExecutionSummary. */
  private static Object execute(String uniqueId) throws ReflectiveOperationException {
    Object selector =
        platform("engine.discovery.DiscoverySelectors").getMethod("selectUniqueId", String.class).invoke(null, uniqueId);
    Object builder = call("launcher.core.LauncherDiscoveryRequestBuilder", "request", null);
    builder.getClass().getMethod("selectors", List.class).invoke(builder, List.of(selector));
    Object request = call("launcher.core.LauncherDiscoveryRequestBuilder", "build", builder);
    Object listener = platform("launcher.listeners.SummaryGeneratingListener").getConstructor().newInstance();
    Object listeners = Array.newInstance(platform("launcher.TestExecutionListener"), 1);
    Array.set(listeners, 0, listener);
    platform("launcher.Launcher")
        .getMethod("execute", platform("launcher.LauncherDiscoveryRequest"), listeners.getClass())
        .invoke(call("launcher.core.LauncherFactory", "create", null), request, listeners);
    return call("launcher.listeners.SummaryGeneratingListener", "getSummary", listener);
  }

  private static Object call(String type, String method, Object target) throws ReflectiveOperationException {
    return platform(type).getMethod(method).invoke(target);
  }

  private static Class<?> platform(String name) throws ClassNotFoundException {
    return Class.forName("org.junit.platform." + name);
  }
}
