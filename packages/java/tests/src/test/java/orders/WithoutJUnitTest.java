package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import wavetank.WavetankCluster;

/** Compiles and runs a program whose class path has nothing but Wavetank. */
class WithoutJUnitTest {
  private static final String SOURCE = """
      import wavetank.WavetankCluster;

      class Main {
        public static void main(String[] arguments) {
          WavetankCluster tank = WavetankCluster.brokers(1).topic("orders", 1).start();
          refuse(() -> tank.topic("late", 1));
          tank.write("orders", "k", "a");
          System.out.println(tank.records("orders") + " " + tank.partition("orders", 0));
          System.out.println(tank.records("orders").stream().map(WavetankCluster.Read::text).toList());
          tank.close();
          refuse(tank::bootstrap);
          tank.close();
        }

        static void refuse(Runnable misuse) {
          try {
            misuse.run();
          } catch (wavetank.WavetankException refusal) {
            System.out.println(refusal.getMessage());
          }
        }
      }
      """;

  @TempDir Path folder;

  private String run(int expectedCode, Map<String, String> variables) throws Exception {
    Path artifact = Path.of(WavetankCluster.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    ProcessBuilder builder = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-cp", artifact.toString(),
        Files.writeString(folder.resolve("Main.java"), SOURCE).toString());
    builder.environment().putAll(variables);
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(expectedCode, process.waitFor(), output);
    return output;
  }

  @Test
  void aClusterRunsAndRefusesMisuse() throws Exception {
    String output = run(0, Map.of());
    assertTrue(output.contains("[Read[partition=0, offset=0, key=k, value=a]] Partition[leader=1,"), output);
    assertTrue(output.contains("--topic cannot change a cluster that is already running"), output);
    assertTrue(output.contains("The cluster has been closed"), output);
    assertTrue(output.contains("\n[a]\n"), output);
  }

  @Test
  void attachingNeedsNoProgram() throws Exception {
    try (WavetankCluster running = WavetankCluster.brokers(1).start()) {
      run(0, Map.of("WAVETANK_PROGRAM", "/no/such/program", "WAVETANK_ATTACH", running.control()));
      assertEquals(1, running.partition("orders", 0).leo());
    }
  }
}
