package wavetank;

import java.time.Duration;
import java.util.Map;

/** A fault rule that is armed. */
public final class Rule {
  private final WavetankCluster tank;
  private final String path;

  Rule(WavetankCluster tank, long id) {
    this.tank = tank;
    this.path = "/v1/rules/" + id;
  }

  /** How often it acted. */
  public long hits() {
    return tank.call("GET", path, null).number("hits");
  }

  /** Returns when it was hit that often, and throws when the time is over. */
  public Rule await(int hits, Duration limit) {
    tank.await(path + "/wait", Map.of("hits", hits), limit, "hit");
    return this;
  }

  /** Returns when {@link RuleBuilder#hold()} holds that many. */
  public Rule awaitHeld(int count, Duration limit) {
    tank.await(path + "/wait", Map.of("holding", count), limit, "hit");
    return this;
  }

  /** Lets go what {@link RuleBuilder#hold()} holds. */
  public void release() {
    tank.call("POST", path + "/release", null);
  }

  public void remove() {
    tank.call("DELETE", path, null);
  }
}
