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
  private boolean isDeleted;

  ErrorLog() throws IOException {
    file = Files.createTempFile("wavetank", ".log").toFile();
    reader = new RandomAccessFile(file, "r");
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
    reader.close();
    // Another JVM with the same seed may have taken the name since.
    if (!isDeleted) isDeleted = file.delete();
  }
}
