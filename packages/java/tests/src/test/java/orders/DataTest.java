package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import wavetank.Api;
import wavetank.LoadOption;
import wavetank.Wavetank;
import wavetank.WavetankCluster;
import wavetank.WavetankException;

/** Loading and dumping files. */
class DataTest {
  @RegisterExtension Wavetank tank = Wavetank.brokers(3).topic("orders", 1);

  @Test
  void dumpOfSeveralPartsStartsAnotherCluster(@TempDir Path folder) {
    String value = "a".repeat(400_000);
    for (int i = 0; i < 3; i++) {
      tank.api().writeRecords(new Api.WriteRecordsRequest("orders", List.of(new Api.NewRecord().value(value))));
    }
    Path file = folder.resolve("shop.jsonl");
    assertEquals(List.of(), tank.dump(file));
    try (WavetankCluster other = WavetankCluster.brokers(3).loadAtStart(file).shiftTimestamps().start()) {
      assertEquals(3, other.records("orders").size());
      assertEquals(value, other.records("orders").get(2).text());
    }
    assertThrows(WavetankException.class, () -> tank.load(file));
    tank.reset();
    assertEquals(3, tank.load(file, LoadOption.REPLACE));
    assertEquals(0, tank.records("orders").get(0).offset());
  }
}
