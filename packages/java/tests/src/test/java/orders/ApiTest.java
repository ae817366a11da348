package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import wavetank.Api;
import wavetank.Wavetank;
import wavetank.WavetankException;

/** The generated interface, and what the fixture builds on it. */
class ApiTest {
  @RegisterExtension Wavetank tank = Wavetank.brokers(3).topic("orders", 2).arguments("--no-auto-create");

  private void write(int from, int to) {
    List<Api.NewRecord> records =
        IntStream.range(from, to).mapToObj(i -> new Api.NewRecord().value("" + i).partition(i / 12_000)).toList();
    tank.api().writeRecords(new Api.WriteRecordsRequest("orders", records));
  }

  @Test
  void attachUsesARunningClusterAndLeavesItRunning() {
    tank.write("orders", null, "a");
    try (Wavetank attached = Wavetank.attach(tank.control()).topic("orders", 2).topic("new", 2)) {
      assertEquals(tank.bootstrap(), attached.bootstrap());
      assertEquals(1, attached.records("orders").size());
    }
    assertEquals(0, tank.partition("new", 1).leo());
  }

  @Test
  void recordsAreEncodedAndDecoded() {
    tank.api().registryRequest(
        new Api.RegistryRequestRequest("/subjects/totals/versions").method("POST").body("{\"schema\":\"\\\"float\\\"\"}"));
    tank.writeJson("orders", "totals", "k", "19.90");
    assertEquals("19.9", tank.storedRecords("orders").get(0).valueJson());
  }

  @Test
  void recordsReadsToTheEnd() {
    write(0, 6000);
    write(6000, 12_001);
    assertEquals(IntStream.range(0, 12_001).mapToObj(i -> "" + i).toList(),
        tank.records("orders").stream().map(Wavetank.Read::text).toList());
  }

  @Test
  void clearAndResetDeleteRecords() {
    write(0, 2);
    tank.clear("orders");
    assertEquals(List.of(), tank.records("orders"));
    write(2, 3);
    tank.reset();
    assertEquals(List.of(), tank.records("orders"));
  }

  @Test
  void theControllersCanFormAQuorum() {
    try (Wavetank quorum = Wavetank.brokers(1).controllers(3).start()) {
      assertEquals(3, quorum.api().getQuorum().controllers().size());
    }
  }

  @Test
  void theLogCanBeReplicated() {
    try (Wavetank replicated = Wavetank.brokers(3).replicated().topic("orders", 1).start()) {
      assertEquals(3, replicated.api().getPartition(new Api.GetPartitionRequest("orders")).replicaLogs().size());
      assertThrows(WavetankException.class, replicated::pulsarUrl);
    }
  }

  @Test
  void aWarningFailsAStrictTest() {
    try (Wavetank strict = Wavetank.brokers(1).strict().start()) {
      strict.call("POST", "/v1/commands/load", Map.of("data", "{\"topic\": \"_schemas\", \"value\": \"x\"}"));
      assertEquals(1, strict.warnings().size());
      assertThrows(WavetankException.class, strict::checkWarnings);
    }
  }

  @Test
  void commandsAreTypedMethods() {
    tank.call("PATCH", "/v1/topics/orders/configs", Map.of("retention.ms", "60000"));
    assertEquals(Map.of("retention.ms", "60000"), tank.api().getTopic(new Api.GetTopicRequest("orders")).configs());
    assertNull(tank.api().getFinding().finding());
    assertThrows(WavetankException.class, () -> tank.api().block(new Api.BlockRequest("broker-1", "moon")));
  }

  @Test
  void aRuleNamesTheNextLeader() {
    int target = tank.api().getPartition(new Api.GetPartitionRequest("orders")).replicas().get(2);
    tank.on("append.index.written").topic("orders").once().moveLeader(target);
    write(0, 1);
    assertEquals(target, tank.partition("orders", 0).leader());
  }
}
