package wavetank;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Files with random names that a run of {@code wavetank test} has left, such as the state of Kafka Streams.
 *
 * <p>The next run of that seed would draw the same names, and find old state beside an empty cluster. Released suites
 * whose cluster lives as long as the JVM rely on getting other names. So such a run lists these files in the user's
 * cache, under the random name of its {@link ErrorLog}. While one of them exists, a run that draws this name draws
 * again, which shifts all its later UUIDs. A run that leaves no such file writes no list, and repeats exactly.
 */
final class LeftoverState {
  // This path answers access(), but not the stat() of exists().
  private static final boolean IN_TEST_RUN = new File("/proc/wavetank").canRead();
  // A UUID, its 32 digits, or its first 8 unless they look like a date.
  private static final Pattern RANDOM_NAME = Pattern.compile(
      "(?i)(-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?<![0-9a-f])([0-9a-f]{32}|(?!20\\d{6})[0-9a-f]{8})(?![0-9a-f])");
  private static final int MOST_LISTED = 100;

  private final File log;
  private final File list;
  private final long startMs = System.currentTimeMillis();
  private Thread hook;

  LeftoverState(File log) {
    this.log = log.getAbsoluteFile();
    list = new File(new File(System.getProperty("user.home"), ".cache/wavetank/leftovers"),
        Integer.toHexString(this.log.getPath().hashCode()));
  }

  boolean isPresent() {
    return IN_TEST_RUN && firstExisting(list) != null;
  }

  void warn() {
    WavetankCluster.warn("An earlier run of this seed has left " + firstExisting(list)
        + ", so this run draws other UUIDs. To repeat a run, use --isolated.");
  }

  synchronized void recordAtExit() {
    if (!IN_TEST_RUN) return;
    hook = new Thread(this::record, "wavetank-leftovers");
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      hook = null;
    }
  }

  synchronized void cancel() {
    if (hook == null) return;
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      list.delete(); // Spring closes its clusters in a hook, which may run after this one.
    }
    hook = null;
  }

  private synchronized void record() {
    if (hook == null) return;
    for (File old : entriesOf(list.getParentFile())) {
      // A parallel seed may be about to fill an empty list.
      if (old.length() > 0 && firstExisting(old) == null) old.delete();
    }
    List<String> paths = new ArrayList<>();
    collect(log.getParentFile(), 1, paths);
    collect(new File("").getAbsoluteFile(), 1, paths);
    if (paths.isEmpty()) return;
    try {
      if (!list.isAbsolute()) throw new IOException("The user has no home folder.");
      Files.createDirectories(list.toPath().getParent());
      Files.write(list.toPath(), paths);
    } catch (IOException noCache) {
      occupyName(paths);
    }
  }

  // Java itself draws again for a temporary file whose name is taken.
  private void occupyName(List<String> paths) {
    try {
      Files.write(log.toPath(), paths);
    } catch (IOException error) {
      WavetankCluster.warn("The next run of this seed will find " + paths.get(0) + ". Delete it, or use --isolated.");
    }
  }

  // Only what this run has changed bears a virtual time, which tells it from the files of other programs.
  private void collect(File folder, int unchangedLevels, List<String> paths) {
    long nowMs = System.currentTimeMillis();
    for (File entry : entriesOf(folder)) {
      if (paths.size() == MOST_LISTED) return;
      long changedMs = entry.lastModified();
      boolean isChanged = changedMs >= startMs && changedMs <= nowMs;
      // Snappy unpacks its library under a UUID, and Java deletes it after all hooks.
      if (isChanged && RANDOM_NAME.matcher(entry.getName()).find() && !entry.getName().endsWith(".so")) {
        paths.add(entry.getPath());
      } else if ((isChanged || unchangedLevels > 0) && entry.isDirectory() && !Files.isSymbolicLink(entry.toPath())) {
        collect(entry, unchangedLevels - 1, paths);
      }
    }
  }

  private static File[] entriesOf(File folder) {
    File[] entries = folder.listFiles();
    return entries == null ? new File[0] : entries;
  }

  /** Returns null if the list or all its files are gone. */
  private static String firstExisting(File list) {
    try {
      return Files.readAllLines(list.toPath()).stream().filter(path -> new File(path).exists()).findFirst().orElse(null);
    } catch (IOException absent) {
      return null;
    }
  }
}
