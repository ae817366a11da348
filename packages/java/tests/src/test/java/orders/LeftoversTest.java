package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import wavetank.WavetankCluster;

/** Runs a suite whose cluster lives as long as its JVM under {@code wavetank test}. */
@DisabledIfEnvironmentVariable(named = "WAVETANK_ENGINE", matches = "wasm")
class LeftoversTest {
  static class Suite {
    public static void main(String[] stateFolders) throws Exception {
      WavetankCluster.brokers(1).start();
      String application = "shop-" + UUID.randomUUID();
      // This fails at old state.
      for (String state : stateFolders) Files.createDirectory(Files.createDirectories(Path.of(state)).resolve(application));
      System.out.print(application);
    }
  }

  @TempDir Path folder;
  private String program = System.getenv("WAVETANK_PROGRAM");

  @BeforeEach
  void prepare() throws Exception {
    for (String name : List.of("tmp", "home", "project")) Files.createDirectory(folder.resolve(name));
    if (program != null) return;
    try (var bytes = WavetankCluster.class.getResourceAsStream("program/linux-" + System.getProperty("os.arch"))) {
      program = Files.write(folder.resolve("program"), bytes.readAllBytes()).toString();
      assertTrue(new File(program).setExecutable(true));
    }
  }

  private static Path originOf(Class<?> type) throws Exception {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  private String run(String... stateFolders) throws Exception {
    List<String> command = new ArrayList<>(List.of(program, "test", "--date=2040-05-01", "--allow=no-test", "--",
        Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1",
        "-Djava.io.tmpdir=" + folder.resolve("tmp"), "-Duser.home=" + folder.resolve("home"),
        "-cp", originOf(WavetankCluster.class) + File.pathSeparator + originOf(Suite.class), Suite.class.getName()));
    command.addAll(List.of(stateFolders));
    Process process = new ProcessBuilder(command).directory(folder.resolve("project").toFile())
        .redirectError(folder.resolve("errors").toFile()).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), errors());
    return output;
  }

  private String errors() throws Exception {
    return Files.readString(folder.resolve("errors"));
  }

  private List<Path> filesIn(String name) throws Exception {
    try (var paths = Files.walk(folder.resolve(name))) {
      return paths.filter(Files::isRegularFile).toList();
    }
  }

  @Test
  void aRunLeavesNoFileAndRepeatsBesideTheStateOfOthers() throws Exception {
    Files.createDirectory(folder.resolve("tmp/other-" + UUID.randomUUID()));
    assertEquals(run(), run());
    assertEquals(List.of(), filesIn("tmp"));
    assertEquals(List.of(), filesIn("home"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"../tmp/kafka-streams", "target/state"})
  void aSecondRunDoesNotFindTheStateOfTheFirst(String state) throws Exception {
    assertEquals(run(state), run(state));
    assertEquals(List.of(), filesIn("project"));
    assertEquals(List.of(), filesIn("tmp"));
  }
}
