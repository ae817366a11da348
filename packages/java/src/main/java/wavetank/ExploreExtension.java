package wavetank;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.AnnotationSupport;

/** Hands a test with {@link Explore} to {@code wavetank explore}, and lets it pass through inside a run. */
final class ExploreExtension implements InvocationInterceptor {
  private static final boolean IN_RUN = System.getenv("WAVETANK_EXPLORE") != null;
  // A debugger's port and the build tool's own settings cannot be shared with a run.
  private static final Pattern INHERITED_OPTION = Pattern.compile(
      "-X(?!runjdwp|debug).*|-D(?!java\\.security\\.manager).*|-[ed]s?a.*|-javaagent:.*|--add-(opens|exports)=.*"
          + "|--enable-.*");
  // Build tools and IDEs add these to the class loader, but not always to java.class.path.
  private static final List<String> JUNIT_CLASSES = List.of(
      "org.junit.platform.launcher.Launcher", "org.junit.platform.engine.TestEngine",
      "org.junit.jupiter.engine.JupiterTestEngine");

  // What these methods start in this JVM would compete with the runs for ports and files.
  @Override
  public void interceptBeforeEachMethod(
      Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    proceedInRun(invocation);
  }

  @Override
  public void interceptAfterEachMethod(
      Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    proceedInRun(invocation);
  }

  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    proceedInRun(invocation);
    if (IN_RUN) return;
    Path properties = Files.createTempFile("wavetank", ".properties");
    try {
      storeSystemProperties(properties);
      explore(command(context, properties));
    } finally {
      Files.deleteIfExists(properties);
    }
  }

  private static void proceedInRun(Invocation<Void> invocation) throws Throwable {
    if (IN_RUN) {
      invocation.proceed();
    } else {
      invocation.skip();
    }
  }

  // Surefire sets the properties of a build after the JVM has started, so they are not among its options.
  private static void storeSystemProperties(Path file) throws IOException {
    Properties copy = new Properties();
    for (String name : System.getProperties().stringPropertyNames()) copy.setProperty(name, System.getProperty(name));
    try (OutputStream out = Files.newOutputStream(file)) {
      copy.store(out, null);
    }
  }

  private static List<String> command(ExtensionContext context, Path properties) throws URISyntaxException {
    String name = context.getRequiredTestClass().getSimpleName() + "." + context.getRequiredTestMethod().getName();
    List<String> command = new ArrayList<>(Program.command());
    command.addAll(List.of("explore", "--test-name", name));
    AnnotationSupport.findAnnotation(context.getRequiredTestMethod(), Explore.class)
        .ifPresent(explore -> command.addAll(List.of(explore.value())));
    // A run is too short to gain from the optimising compiler.
    command.addAll(List.of("--", Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1"));
    for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
      if (INHERITED_OPTION.matcher(option).matches()) command.add(option);
    }
    command.addAll(List.of("-cp", classPath(), "wavetank.JUnitRunner", context.getUniqueId(), properties.toString()));
    return command;
  }

  private static String classPath() throws URISyntaxException {
    Set<String> entries = new LinkedHashSet<>();
    for (String property : List.of("java.class.path", "jdk.module.path")) {
      entries.addAll(List.of(System.getProperty(property, "").split(File.pathSeparator)));
    }
    entries.remove("");
    for (String name : JUNIT_CLASSES) {
      try {
        Class<?> type = Class.forName(name, false, Thread.currentThread().getContextClassLoader());
        entries.add(Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
      } catch (ClassNotFoundException missing) {
        throw new WavetankException("not_started",
            "@Explore needs junit-platform-launcher and junit-jupiter-engine among the test's dependencies.");
      }
    }
    return String.join(File.pathSeparator, entries);
  }

  private static void explore(List<String> command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    // This spares each run the unpacking of the program.
    if (Program.command().size() == 1) builder.environment().put("WAVETANK_PROGRAM", Program.command().get(0));
    Process process = builder.start();
    StringBuilder report = new StringBuilder();
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        System.out.println(line);
        report.append(line).append('\n');
      }
      int code = process.waitFor();
      if (code != 0) throw new AssertionError("wavetank explore ended with exit code " + code + "\n" + report);
    } finally {
      process.destroy();
    }
  }
}
