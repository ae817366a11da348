package wavetank;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Passes files to the commands load and dump, in parts that fit into a request. */
final class DataFiles {
  private static final int PART_BYTES = 512 * 1024;

  private DataFiles() {}

  static long load(WavetankCluster cluster, Path file, List<LoadOption> options) {
    Map<String, Object> request = new LinkedHashMap<>();
    request.put("shift_timestamps", options.contains(LoadOption.SHIFT_TIMESTAMPS));
    request.put("replace", options.contains(LoadOption.REPLACE));
    try (InputStream input = Files.newInputStream(file)) {
      while (true) {
        byte[] part = input.readNBytes(PART_BYTES);
        boolean more = part.length == PART_BYTES;
        request.put("data_base64", Base64.getEncoder().encodeToString(part));
        request.put("more", more);
        Answer response = cluster.call("POST", "/v1/load", request);
        if (!more) return response.number("records");
        request.put("transfer", response.number("transfer"));
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  /** Replaces the file only once the dump is complete. */
  static List<String> dump(WavetankCluster cluster, Path file, List<String> topics) {
    Path partial = Path.of(file + "." + ProcessHandle.current().pid() + ".partial");
    try {
      Answer last = null;
      try {
        Files.write(partial, new byte[0]);
        if (Files.exists(file) && file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
          Files.setPosixFilePermissions(partial, Files.getPosixFilePermissions(file));
        }
        last = writePages(cluster, partial, topics);
      } finally {
        if (last == null) Files.deleteIfExists(partial);
      }
      Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
      return ((List<?>) last.fields().get("notes")).stream().map(String::valueOf).toList();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private static Answer writePages(WavetankCluster cluster, Path file, List<String> topics) throws IOException {
    try (OutputStream output = Files.newOutputStream(file)) {
      Map<String, Object> request = Map.of("topics", topics);
      while (true) {
        Answer page = cluster.call("POST", "/v1/dump", request);
        output.write(page.text("data").getBytes(StandardCharsets.UTF_8));
        if (!page.fields().containsKey("transfer")) return page;
        request = Map.of("transfer", page.number("transfer"));
      }
    }
  }
}
