package wavetank;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;

/** The native program or the WebAssembly module that comes in this artifact, unpacked once for each Java process. */
final class Program {
  private static final String ATTACH_INSTEAD = "Start the container image and set WAVETANK_ATTACH to its control address.";
  private static final int MACH_O = 0xcffaedfe;
  private static Path unpacked;
  private static Boolean starts;

  private Program() {}

  /** Returns the native program's path alone, or else Node and its arguments. */
  static synchronized List<String> command() {
    String named = System.getenv("WAVETANK_PROGRAM");
    if (named != null && !named.isEmpty()) return List.of(named);
    String engine = System.getenv().getOrDefault("WAVETANK_ENGINE", "");
    if (!List.of("", "native", "wasm").contains(engine))
      throw new WavetankException("not_started", "WAVETANK_ENGINE is '" + engine + "'; set it to native or wasm.");
    String platform = (System.getProperty("os.name") + "-" + System.getProperty("os.arch")).toLowerCase(Locale.ROOT);
    URL program = engine.equals("wasm") ? null : Program.class.getResource("program/" + platform);
    URL archive = Program.class.getResource("program/wasm.zip");
    // Without a fallback, the program's own failure says most.
    if (program != null && (engine.equals("native") || archive == null || starts(program))) {
      if (unpacked == null) unpacked = unpack(program);
      return List.of(unpacked.toString());
    }
    if (!engine.equals("wasm") && platform.startsWith("mac")) {
      for (String folder : System.getenv().getOrDefault("PATH", "").split(":", -1)) {
        Path installed = Path.of(folder, "wavetank");
        if (installed.isAbsolute() && isForMac(installed)) return List.of(installed.toString());
      }
    }
    if (engine.equals("native"))
      throw new WavetankException("not_started", "There is no native program for " + platform + ". " + ATTACH_INSTEAD);
    if (archive == null) throw new WavetankException("not_started", "There is no program for " + platform
        + ", and this artifact was made without the WebAssembly module. " + ATTACH_INSTEAD);
    return WasmHost.command(archive);
  }

  /** A file of that name on PATH may also be the script of a package. */
  private static boolean isForMac(Path file) {
    try (DataInputStream bytes = new DataInputStream(Files.newInputStream(file))) {
      return bytes.readInt() == MACH_O;
    } catch (IOException error) {
      return false;
    }
  }

  /** Returns whether this machine can run the program, which Alpine and an old glibc cannot. */
  private static boolean starts(URL program) {
    if (starts != null) return starts;
    try {
      unpacked = unpack(program);
      starts = new ProcessBuilder(unpacked.toString(), "version").redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD).start().onExit().join().exitValue() == 0;
    } catch (IOException | UncheckedIOException error) {
      starts = false;
    }
    return starts;
  }

  /** Tries a second folder, because hardened machines mount the temporary one with noexec. */
  private static Path unpack(URL program) {
    StringBuilder failures = new StringBuilder();
    for (Path folder : List.of(Path.of(System.getProperty("java.io.tmpdir")),
                               Path.of(System.getProperty("user.home"), ".cache", "wavetank"))) {
      try {
        return unpack(program, folder);
      } catch (IOException error) {
        failures.append("\n").append(error);
      }
    }
    throw new UncheckedIOException(
        new IOException("Cannot unpack the program. Name an installed one in WAVETANK_PROGRAM." + failures));
  }

  private static Path unpack(URL program, Path folder) throws IOException {
    if (!Files.isDirectory(folder)) Files.createDirectories(folder);
    Path file = Files.createTempFile(folder, "wavetank", "");
    file.toFile().deleteOnExit();
    try (InputStream bytes = program.openStream();
         OutputStream output = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20)) {
      bytes.transferTo(output);
    }
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    if (!Files.isExecutable(file)) throw new IOException(folder + " does not allow executing files.");
    return file;
  }
}
