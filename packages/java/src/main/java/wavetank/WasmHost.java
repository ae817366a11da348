package wavetank;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The WebAssembly module with its host, which Node runs where there is no native program. */
final class WasmHost {
  private static Path unpacked;

  private WasmHost() {}

  static synchronized List<String> command(URL archive) {
    String node = findNode();
    try {
      if (unpacked == null) unpacked = unpack(archive);
    } catch (IOException error) {
      throw new UncheckedIOException("Cannot unpack the WebAssembly module.", error);
    }
    return List.of(node, unpacked.resolve("main.js").toString());
  }

  private static String findNode() {
    String path = System.getenv("PATH");
    for (String folder : (path == null ? "" : path).split(File.pathSeparator)) {
      for (String name : List.of("node.exe", "node")) {
        File node = new File(folder, name);
        if (node.isFile() && node.canExecute()) return node.getPath();
      }
    }
    throw new WavetankException("not_started",
        "Wavetank runs as WebAssembly here, which needs Node. Install Node 26 or later, so that `node` is on PATH.");
  }

  private static Path unpack(URL archive) throws IOException {
    Path folder = Files.createTempDirectory("wavetank");
    // Java deletes in the reverse order, so the folder is empty by then.
    folder.toFile().deleteOnExit();
    try (ZipInputStream entries = new ZipInputStream(archive.openStream())) {
      for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        file.toFile().deleteOnExit();
        Files.copy(entries, file);
      }
    }
    return folder;
  }
}
