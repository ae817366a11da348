package wavetank;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;

/** A cluster's standard error, in a file that loses its name once the cluster runs, so that no exit can leave it. */
final class ErrorLog {
  private final File file;
  // An interrupt of the test's thread would close a channel.
  private final RandomAccessFile reader;
  private final LeftoverState leftovers;
  private boolean isDeleted;

  ErrorLog() throws IOException {
    File drawn = draw();
    LeftoverState state = new LeftoverState(drawn);
    for (boolean isFirst = true; state.isPresent(); isFirst = false) {
      if (isFirst) state.warn();
      Files.delete(drawn.toPath());
      drawn = draw();
      state = new LeftoverState(drawn);
    }
    file = drawn;
    reader = new RandomAccessFile(file, "r");
    leftovers = state;
    leftovers.recordAtExit();
  }

  private static File draw() throws IOException {
    return Files.createTempFile("wavetank", ".log").toFile();
  }

  synchronized Process start(ProcessBuilder builder) throws IOException {
    Process process = builder.redirectError(file).start();
    isDeleted = file.delete(); // Windows refuses this while the file is open.
    return process;
  }

  synchronized String text() {
    try {
      byte[] bytes = new byte[Math.toIntExact(reader.length())];
      reader.seek(0);
      reader.readFully(bytes);
      return new String(bytes, StandardCharsets.UTF_8);
    } catch (IOException closed) {
      return "";
    }
  }

  synchronized void close() throws IOException {
    leftovers.cancel();
    reader.close();
    // Another JVM with the same seed may have taken the name since.
    if (!isDeleted) isDeleted = file.delete();
  }
}
