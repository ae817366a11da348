package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import wavetank.Api;
import wavetank.Rule;
import wavetank.WavetankCluster;

/** The Java tabs of the manual, which {@code ./dev generate} copies from here. */
class SamplesTest {
  private static WavetankCluster withOrders() {
    return WavetankCluster.brokers(3).topic("orders", 1).start();
  }

  private static void sendOrder(WavetankCluster tank) {
    tank.call("POST", "/v1/clients/shop/send", Map.of("topic", "orders", "value", List.of("a")));
  }

  private static void produceOrder(WavetankCluster tank) {
    tank.call("POST", "/v1/clients", Map.of("name", "shop", "kafka_producer", Map.of()));
    sendOrder(tank);
  }

  private static void commitOrder(WavetankCluster tank) {
    tank.call("POST", "/v1/clients", Map.of("name", "shop", "kafka_producer", Map.of("transactional_id", "shop")));
    tank.call("POST", "/v1/commands/begin_transaction", Map.of("client", "shop"));
    sendOrder(tank);
    tank.call("POST", "/v1/commands/commit_transaction", Map.of("client", "shop"));
  }

  @Test
  void aRuleCrashesTheLeader() {
    try (var tank = withOrders()) {
      // sample: rule
      Rule crash = tank.on("kafka.produce.appended").topic("orders").once().crashLeader();
      produceOrder(tank);
      assertEquals(1, crash.hits());
      // end of sample
    }
  }

  @Test
  void aHeldMarkerKeepsTheLsoBack() {
    try (var tank = withOrders()) {
      // sample: marker
      Rule marker = tank.on("txn.marker.received").topic("orders").once().hold();
      commitOrder(tank);
      marker.awaitHeld(1, Duration.ofMinutes(1));
      assertEquals(0, tank.partition("orders", 0).lso());
      marker.release();
      // end of sample
      tank.awaitPartition("orders", 0, Duration.ofMinutes(1), "lso=2");
    }
  }

  @Test
  void anAdvanceLetsRetentionDeleteARecord() {
    try (var tank = WavetankCluster.brokers(3).start()) {
      // sample: retention
      tank.createTopic("orders", 1, Map.of("retention.ms", "60000"));
      tank.write("orders", "key", "a");
      tank.advance(Duration.ofMinutes(15));
      assertTrue(tank.records("orders").isEmpty());
      // end of sample
    }
  }

  @Test
  void aTypedCommandMovesALeader() {
    try (var tank = withOrders()) {
      tank.moveLeader("orders", 0, 1);
      // sample: command
      tank.api().moveLeader(new Api.MoveLeaderRequest("orders").to(2));
      // end of sample
      assertEquals(2, tank.partition("orders", 0).leader());
    }
  }

  @Test
  void aPowerFailureLosesAnUnflushedRecord() {
    // sample: loss
    var tank = WavetankCluster.brokers(1).replicated().topic("orders", 1).start();
    tank.write("orders", "key", "a");
    tank.api().powerOff(new Api.PowerOffRequest(1));
    tank.restart(1);
    // end of sample
    try (tank) {
      assertTrue(tank.records("orders").isEmpty());
    }
  }

  @Test
  void anIsolatedControllerIsReplaced() {
    try (var tank = WavetankCluster.brokers(3).controllers(3).start()) {
      int before = tank.api().getQuorum().leader();
      // sample: quorum
      tank.api().block(new Api.BlockRequest("controller", "controllers"));
      tank.api().block(new Api.BlockRequest("controllers", "controller"));
      tank.advance(Duration.ofSeconds(10));
      // end of sample
      assertNotEquals(before, tank.api().getQuorum().leader());
      assertNotEquals(-1, tank.api().getQuorum().leader());
    }
  }

  @Test
  void theClientSettingsFitASecuredCluster() {
    // sample: login
    var tank = WavetankCluster.brokers(3)
        .arguments("--security-protocol", "SASL_SSL", "--sasl-user", "alice:secret").start();
    var settings = tank.clientConfig();
    // end of sample
    try (tank) {
      assertEquals("SASL_SSL", settings.get("security.protocol"));
    }
  }

  @Test
  void aRuleFailsARequestToTheRegistry() {
    try (var tank = withOrders()) {
      // sample: registry
      tank.on("registry.request.received").once().answer("503");
      // end of sample
      assertEquals(503, tank.api().registryRequest(new Api.RegistryRequestRequest("/subjects")).status());
    }
  }

  @Test
  void anAdvanceEndsTheLockOfAShareGroup() {
    try (var tank = withOrders()) {
      tank.write("orders", "key", "a");
      var consumer = Map.of("group", "workers", "topics", List.of("orders"));
      tank.call("POST", "/v1/clients", Map.of("name", "w", "kafka_share_consumer", consumer));
      tank.call("POST", "/v1/clients/w/poll", Map.of("count", 1));
      // sample: lock
      tank.advance(Duration.ofSeconds(31));
      assertEquals(1, tank.api().getShareGroup(new Api.GetShareGroupRequest("workers")).available());
      // end of sample
    }
  }

  @Test
  void theCleanerKeepsTheLastValueOfAKey() {
    try (var tank = WavetankCluster.brokers(3).start()) {
      // sample: compaction
      tank.createTopic("users", 1, Map.of("cleanup.policy", "compact", "segment.ms", "1000"));
      tank.write("users", "alice", "old");
      tank.write("users", "alice", "new");
      tank.advance(Duration.ofSeconds(2));
      tank.write("users", "bob", "other");  // This record starts a new segment.
      tank.advance(Duration.ofSeconds(16));
      assertEquals(2, tank.records("users").size());
      // end of sample
    }
  }

  @Test
  void theSchemaOfASubjectEncodesAndDecodesJson() {
    try (var tank = withOrders()) {
      var schema = Map.of("schema", "{\"type\": \"map\", \"values\": \"int\"}");
      tank.call("POST", "/v1/commands/registry_request",
          Map.of("method", "POST", "path", "/subjects/orders-value/versions", "body", schema));
      // sample: json
      tank.writeJson("orders", "orders-value", "key", "{\"id\": 7}");
      assertEquals("{\"id\":7}", tank.storedRecords("orders").get(0).valueJson());
      // end of sample
    }
  }
}
