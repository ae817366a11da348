package wavetank.adapter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import wavetank.WavetankCluster;
import wavetank.WavetankException;

/** Starts and stops the clusters of Wavetank's adapters, and knows which a failed test may have used. Not for tests. */
public final class Clusters {
  private static final int MOST_KEPT = 8;
  private static final Set<WavetankCluster> running = new LinkedHashSet<>();
  // A cluster that belongs to one test has stopped before JUnit reports that test's result.
  private static final List<String> timelinesOfStopped = new ArrayList<>();
  private static int runningTests;

  private Clusters() {}

  /** Starts the cluster with that text as its config file, where an unknown name is only a warning. */
  public static WavetankCluster start(WavetankCluster tank, String config, int earlierStarts) {
    // The same seed would repeat the topic ids, so a surviving client would keep its old leader epochs.
    if (earlierStarts > 0) tank.seed(earlierStarts + 1L);
    try {
      Path file = Files.createTempFile("wavetank", ".properties");
      try {
        tank.config(Files.writeString(file, config)).start();
      } finally {
        Files.delete(file);
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    synchronized (Clusters.class) {
      running.add(tank);
    }
    return tank;
  }

  public static synchronized void stop(WavetankCluster tank) {
    if (running.remove(tank) && runningTests > 0) {
      if (timelinesOfStopped.size() == MOST_KEPT) timelinesOfStopped.remove(0);
      timelinesOfStopped.add(timelineOf(tank));
    }
    tank.close();
  }

  public static void warn(String message) {
    System.err.println("wavetank: warning: " + message);
  }

  static synchronized void testStarted() {
    runningTests++;
  }

  static synchronized void testFinished() {
    if (--runningTests == 0) timelinesOfStopped.clear();
  }

  /** Returns the timelines, and keeps the recordings of the running clusters. */
  static synchronized String explain(String test) {
    StringBuilder text = new StringBuilder(String.join("", timelinesOfStopped));
    for (WavetankCluster tank : running) {
      text.append(timelineOf(tank));
      try {
        text.append(tank.call("POST", "/v1/recording/keep", Map.of("name", test)).text("text"));
      } catch (WavetankException error) {
        text.append("No recording was kept. ").append(error.getMessage()).append('\n');
      }
    }
    return text.toString();
  }

  private static String timelineOf(WavetankCluster tank) {
    return "what the cluster saw (" + tank.bootstrap() + ")\n" + tank.story();
  }
}
