import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Reports each test of the JUnit Platform to {@code wavetank test}, and runs one alone without its build tool. */
public final class WavetankProbe implements TestExecutionListener {
  private static final String REPORT = System.getenv("WAVETANK_PROBE_REPORT");
  private static final String MOMENTS = System.getenv("WAVETANK_PROBE_MOMENTS");
  // Surefire has a further plan for each rerun.
  private static final Set<String> PLANNED = ConcurrentHashMap.newKeySet();
  private static Properties propertiesAtStart = Agent.properties;

  private final File requests = new File(new File(REPORT).getParent(), "requests");
  private final Map<String, Long> requestsBefore = new ConcurrentHashMap<>();
  private TestPlan plan;
  private TestIdentifier lastTest;
  private long requestsAtItsEnd;

  /** It loads in a JVM without JUnit too. */
  public static final class Agent {
    static Properties properties;

    public static void premain(String arguments) {
      properties = (Properties) System.getProperties().clone();
    }
  }

  /** Takes the unique id of a test. */
  public static void main(String[] arguments) {
    LauncherFactory.create().execute(
        LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectUniqueId(arguments[0])).build());
    System.exit(0);
  }

  @Override
  public void testPlanExecutionStarted(TestPlan started) {
    plan = started;
    if (propertiesAtStart == null) return;
    tell("\"options\":[" + options().stream().map(WavetankProbe::quoted).collect(Collectors.joining(",")) + "]");
    propertiesAtStart = null;
  }

  @Override
  public void testPlanExecutionFinished(TestPlan finished) {
    for (TestIdentifier engine : finished.getRoots()) testsIn(engine).forEach(test -> PLANNED.add(test.getUniqueId()));
    tell("\"done\":true,\"count\":" + PLANNED.size());
  }

  @Override
  public void executionSkipped(TestIdentifier skipped, String reason) {
    testsIn(skipped).forEach(test -> tell(named(test) + ",\"ending\":\"skipped\""));
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    // A test may judge the requests of its class's set-up. Only an engine has no slash in its id.
    String parent = test.getParentId().filter(id -> id.contains("/")).orElse("");
    requestsBefore.put(test.getUniqueId(), requestsBefore.getOrDefault(parent, requests.length()));
    if (!test.isTest()) return;
    tell(named(test) + ",\"ending\":\"unfinished\",\"began_ns\":" + ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()));
    new File("/proc/wavetank/start/" + nameOf(test)).canRead();
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    boolean hasRequests = requests.length() > requestsBefore.remove(test.getUniqueId());
    noteLateRequests(test);
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      testsIn(test).forEach(unstarted -> tell(named(unstarted) + ",\"ending\":\"absent\""));
      tell(named(test) + "," + failure(test, result.getThrowable().orElseGet(AssertionError::new)));
    } else if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      executionSkipped(test, "");
      tell(named(test) + ",\"ending\":\"skipped\"");
    } else if (test.isTest()) {
      tell(named(test) + ",\"ending\":\"passed\",\"requests\":" + hasRequests);
    }
  }

  // Some run must have the requests that follow the last test of a class.
  private synchronized void noteLateRequests(TestIdentifier finished) {
    if (finished.isTest()) {
      lastTest = finished;
    } else if (lastTest != null && requests.length() > requestsAtItsEnd) {
      tell(named(lastTest) + ",\"ending\":\"unfinished\",\"requests\":true");
    }
    requestsAtItsEnd = requests.length();
  }

  private Stream<TestIdentifier> testsIn(TestIdentifier node) {
    return Stream.concat(Stream.of(node), plan.getDescendants(node).stream()).filter(TestIdentifier::isTest);
  }

  // A build tool sets the tests' properties only after the start.
  private static List<String> options() {
    List<String> options = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
    for (String name : new TreeSet<>(System.getProperties().stringPropertyNames())) {
      String value = System.getProperty(name);
      if (!value.equals(propertiesAtStart.getProperty(name))) options.add("-D" + name + "=" + value);
    }
    options.removeIf(option -> option.matches(
        "(?s)-javaagent:.*/probe\\.jar|-D(java\\.class\\.path=|surefire\\.|jvm=|org\\.gradle\\.|.*=worker\\.org\\.gradle).*"));
    options.addAll(Arrays.asList("-cp", classPath(), "WavetankProbe"));
    return options;
  }

  // Surefire leaves JUnit's launcher and engines out of the property.
  private static String classPath() {
    Set<String> entries = new LinkedHashSet<>(Arrays.asList(System.getProperty("java.class.path").split(":")));
    try {
      for (URL manifest : Collections.list(ClassLoader.getSystemResources("META-INF/MANIFEST.MF"))) {
        if (manifest.getProtocol().equals("jar")) entries.add(URI.create(manifest.getPath().split("!")[0]).getPath());
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    entries.removeIf(entry -> entry.isEmpty() || entry.contains("/surefirebooter"));
    return String.join(":", entries);
  }

  private static String classOf(TestIdentifier test) {
    return test.getSource().filter(MethodSource.class::isInstance).map(source -> ((MethodSource) source).getClassName())
        .orElse("");
  }

  private static String nameOf(TestIdentifier test) {
    return (classOf(test).isEmpty() ? "" : classOf(test) + ".") + test.getLegacyReportingName().replace("()", "");
  }

  // The failure of a class's set-up is reported like a test, but does not count as one.
  private static String named(TestIdentifier test) {
    String id = quoted(test.getUniqueId());
    String outermostClass = test.getUniqueId().replaceFirst("(?s)^[^/]*/\\[\\w+:([^\\]]*).*", "$1");
    return "\"id\":" + id + ",\"name\":" + quoted(nameOf(test)) + ",\"qualifier\":" + quoted(outermostClass)
        + ",\"selector\":[" + id + "],\"cases\":" + (test.isTest() ? 1 : 0);
  }

  // The JVM logs a throw, and again each frame that the exception reaches. A throw in the method of its origin is
  // that of a new exception with the same words, unless the old one has not left that method.
  private static int momentOf(Throwable failure, String log, int depth) {
    String type = "<a '" + failure.getClass().getName().replace('.', '/') + "'";
    String message = String.valueOf(failure.getMessage()).split("[^ -~]", 2)[0];
    String words = failure.getMessage() == null ? "}>" : "}: " + message.substring(0, Math.min(message.length(), 200));
    StackTraceElement[] stack = failure.getStackTrace();
    String origin = stack.length == 0 ? "\n\n" : "'" + stack[0].getMethodName() + "' '";
    int moment = log.length();
    boolean wasInOrigin = false;
    for (int at = log.indexOf(type); at >= 0; at = log.indexOf(type, at + 1)) {
      int end = log.indexOf(" for thread ", at);
      String entry = log.substring(at, end < 0 ? log.length() : end);
      if (!entry.contains(words)) continue;
      if (moment == log.length() || entry.contains(origin) && !wasInOrigin) moment = at;
      wasInOrigin = entry.contains(origin);
    }
    Throwable cause = failure.getCause();
    return cause == null || depth == 8 ? moment : Math.min(moment, momentOf(cause, log, depth + 1));
  }

  private static String moment(Throwable failure) {
    if (MOMENTS == null || !new File(MOMENTS).exists()) return "";
    try {
      String log = new String(Files.readAllBytes(new File(MOMENTS).toPath()), StandardCharsets.ISO_8859_1);
      return ",\"moment\":" + momentOf(failure, log, 0);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  // A wait of Awaitility, of JUnit or of the fixture that has timed out counts as an assertion.
  private static boolean isAssertion(Throwable failure) {
    String type = failure.getClass().getName();
    StackTraceElement[] stack = failure.getStackTrace();
    return failure instanceof AssertionError || type.equals("org.awaitility.core.ConditionTimeoutException")
        || failure instanceof TimeoutException && stack.length > 0 && stack[0].getClassName().startsWith("org.junit.")
        || type.equals("wavetank.WavetankException") && String.valueOf(failure.getMessage()).contains("waited in vain");
  }

  // The test itself has looked into a result that is not there.
  private static boolean lacksResult(TestIdentifier test, Throwable failure) {
    boolean isLookup = failure instanceof NullPointerException || failure instanceof IndexOutOfBoundsException
        || failure instanceof NoSuchElementException;
    return isLookup && Arrays.stream(failure.getStackTrace()).map(StackTraceElement::getClassName)
        .filter(type -> !type.startsWith("java.") && !type.startsWith("jdk.")).limit(1).anyMatch(classOf(test)::equals);
  }

  private static String failure(TestIdentifier test, Throwable failure) {
    boolean isAssertion = lacksResult(test, failure);
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < 8; cause = cause.getCause(), depth++) isAssertion |= isAssertion(cause);
    String type = test.getSource().filter(ClassSource.class::isInstance).map(source -> ((ClassSource) source).getClassName())
        .orElse(classOf(test));
    String place = Arrays.stream(failure.getStackTrace()).filter(frame -> frame.getClassName().equals(type))
        .findFirst().map(frame -> ",\"file\":" + quoted(sourceOf(frame)) + ",\"line\":" + frame.getLineNumber()).orElse("");
    return "\"ending\":" + quoted(isAssertion ? "assertion" : "exception") + ",\"text\":" + quoted(failure.toString()) + place
        + moment(failure);
  }

  private static String sourceOf(StackTraceElement frame) {
    String name = String.valueOf(frame.getFileName());
    String folder = frame.getClassName().replaceAll("[^.]*$", "").replace('.', '/');
    return "src/test/" + (name.endsWith(".kt") ? "kotlin/" : "java/") + folder + name;
  }

  private static String quoted(String text) {
    StringBuilder out = new StringBuilder("\"");
    for (char letter : text.toCharArray()) {
      boolean isPlain = letter >= ' ' && letter != '"' && letter != '\\';
      out.append(isPlain ? String.valueOf(letter) : String.format("\\u%04x", (int) letter));
    }
    return out.append('"').toString();
  }

  private static synchronized void tell(String members) {
    try (FileOutputStream report = new FileOutputStream(REPORT, true)) {
      report.write(("{" + members + "}\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
