package wavetank;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * {@code tank.on("kafka.produce.appended").topic("orders").once().crashLeader()}: filters and counts come first, in any
 * order; an action arms the rule.
 */
public final class RuleBuilder {
  private final WavetankCluster tank;
  private final Map<String, Object> rule = new LinkedHashMap<>();
  private volatile boolean hasAction;

  RuleBuilder(WavetankCluster tank, String point) {
    this.tank = tank;
    rule.put("point", point);
  }

  private RuleBuilder with(String name, Object value) {
    rule.put(name, value);
    return this;
  }

  boolean hasAction() {
    return hasAction;
  }

  Object point() {
    return rule.get("point");
  }

  private Rule arm() {
    hasAction = true;
    return new Rule(tank, tank.call("POST", "/v1/rules", rule).number("rule"));
  }

  private Rule act(String action) {
    return with("action", action).arm();
  }

  // Whom it concerns.
  public RuleBuilder topic(String name) { return with("topic", name); }
  public RuleBuilder partition(int number) { return with("partition", number); }
  public RuleBuilder clientId(String name) { return with("client_id", name); }
  public RuleBuilder group(String name) { return with("group", name); }
  public RuleBuilder transactionalId(String name) { return with("transactional_id", name); }
  public RuleBuilder broker(int number) { return with("broker", number); }
  /** Such as "Produce". */
  public RuleBuilder api(String name) { return with("api", name); }
  /** Limits the rule to a Pulsar command, such as "SEND". */
  public RuleBuilder command(String name) { return with("command", name); }

  // Which of the passes; without any of these every one.
  public RuleBuilder once() { return times(1); }
  /** A rule with a count fails its test if it never fires, unless the test reads its hits or calls this. */
  public RuleBuilder mayStayUnused() { return with("may_stay_unused", true); }
  public RuleBuilder times(int count) { return with("times", count); }
  public RuleBuilder skip(int count) { return with("skip", count); }
  public RuleBuilder nth(int number) { return with("nth", number); }
  public RuleBuilder every(int number) { return with("every", number); }
  public RuleBuilder probability(double share) { return with("probability", share); }
  /** Whatever happens happens so much later. */
  public RuleBuilder after(Duration delay) { return with("delay_ms", delay.toNanos() / 1e6); }
  /** Makes a rule that kills or pauses a client start another instance of its process. */
  public RuleBuilder restart() { return with("restart", true); }

  // What happens.
  public Rule observe() { return act("observe"); }
  public Rule crash() { return act("crash"); }
  public Rule crashLeader() { return act("crash_leader"); }
  public Rule crashBroker(int number) { return with("to", number).act("crash_broker"); }
  public Rule pause() { return act("pause"); }
  public Rule moveLeader() { return act("move_leader"); }
  /** Makes that broker the leader. */
  public Rule moveLeader(int to) { return with("to", to).act("move_leader"); }
  public Rule delay(Duration by) { return after(by).act("delay"); }
  /** Tells the client a throttle time, and mutes its connection for that long. */
  public Rule throttle(Duration by) { return after(by).act("throttle"); }
  /** Gives a batch in a Fetch response a wrong checksum. */
  public Rule corrupt() { return act("corrupt"); }
  /** Until {@link Rule#release()}. */
  public Rule hold() { return act("hold"); }
  /** An error such as "NOT_LEADER_OR_FOLLOWER" instead of the work. */
  public Rule answer(String error) { return with("error", error).act("answer"); }
  /** The same, and the work is done. */
  public Rule answerAfter(String error) { return with("error", error).act("answer_after"); }
  /** To the next requests in turn: errors, "NONE", "close" or "drop". */
  public Rule answers(String... turns) { return with("answers", List.of(turns)).arm(); }
  public Rule dropRequest() { return act("drop_request"); }
  public Rule dropAnswer() { return act("drop_answer"); }
  public Rule close() { return act("close"); }
  /** The work is done, the answer is lost with the connection. */
  public Rule closeAfter() { return act("close_after"); }
  public Rule refuse() { return act("refuse"); }
  public Rule loseRequest() { return act("lose_request"); }
  public Rule loseAnswer() { return act("lose_answer"); }
  /** Ends the group session of the client that sent the request, and then handles the request. */
  public Rule expireMember() { return act("expire_member"); }
  /** Times out the transaction that the request names, and then handles the request. */
  public Rule abortTransaction() { return act("abort_transaction"); }
  /** Kills the client's process, and does not handle the request. */
  public Rule killClient() { return act("kill_client"); }
  /** Kills the client's process, and still handles the request. */
  public Rule killClientAfter() { return act("kill_client_after"); }
  /** Stops the client's process until the rule is released. */
  public Rule pauseClient() { return act("pause_client"); }
}
