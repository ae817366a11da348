package wavetank

import (
	"fmt"
	"time"
)

// A RuleBuilder says what happens at which point, to whom and how often:
// tank.On("kafka.produce.appended").Topic("orders").Once().CrashLeader(). Filters and counts come first, in any
// order; an action arms the rule.
type RuleBuilder struct {
	tank *Tank
	rule fields
}

// On begins a rule for a point of the product's own code.
func (tank *Tank) On(point string) *RuleBuilder {
	builder := &RuleBuilder{tank, fields{"point": point}}
	tank.pending.addBuilder(builder)
	return builder
}

func (builder *RuleBuilder) with(name string, value any) *RuleBuilder {
	builder.rule[name] = value
	return builder
}

// Whom it concerns.

func (builder *RuleBuilder) Topic(name string) *RuleBuilder { return builder.with("topic", name) }
func (builder *RuleBuilder) Partition(number int) *RuleBuilder {
	return builder.with("partition", number)
}
func (builder *RuleBuilder) ClientID(name string) *RuleBuilder {
	return builder.with("client_id", name)
}
func (builder *RuleBuilder) Group(name string) *RuleBuilder { return builder.with("group", name) }
func (builder *RuleBuilder) Broker(number int) *RuleBuilder { return builder.with("broker", number) }
func (builder *RuleBuilder) TransactionalID(name string) *RuleBuilder {
	return builder.with("transactional_id", name)
}

// API is one of Kafka's, such as "Produce".
func (builder *RuleBuilder) API(name string) *RuleBuilder { return builder.with("api", name) }

// Command limits the rule to a Pulsar command, such as "SEND".
func (builder *RuleBuilder) Command(name string) *RuleBuilder { return builder.with("command", name) }

// Which of the passes; without any of these every one.

func (builder *RuleBuilder) Once() *RuleBuilder            { return builder.Times(1) }
func (builder *RuleBuilder) Times(count int) *RuleBuilder  { return builder.with("times", count) }
func (builder *RuleBuilder) Skip(count int) *RuleBuilder   { return builder.with("skip", count) }
func (builder *RuleBuilder) Nth(number int) *RuleBuilder   { return builder.with("nth", number) }
func (builder *RuleBuilder) Every(number int) *RuleBuilder { return builder.with("every", number) }
func (builder *RuleBuilder) Probability(share float64) *RuleBuilder {
	return builder.with("probability", share)
}

// MayStayUnused lets the test pass if a rule with a count never fires. Reading its hits does so too.
func (builder *RuleBuilder) MayStayUnused() *RuleBuilder { return builder.with("may_stay_unused", true) }

// After lets whatever happens happen so much later.
func (builder *RuleBuilder) After(delay time.Duration) *RuleBuilder {
	return builder.with("delay_ms", milliseconds(delay))
}

// Restart makes a rule that kills or pauses a client start another instance of its process.
func (builder *RuleBuilder) Restart() *RuleBuilder { return builder.with("restart", true) }

func milliseconds(duration time.Duration) float64 {
	return float64(duration) / float64(time.Millisecond)
}

// A Rule that is armed.
type Rule struct {
	tank *Tank
	ID   int
}

func (builder *RuleBuilder) arm() *Rule {
	builder.tank.t.Helper()
	builder.tank.pending.removeBuilder(builder)
	var made struct{ Rule int }
	builder.tank.Call("POST", "/v1/rules", builder.rule, &made)
	return &Rule{builder.tank, made.Rule}
}

func (builder *RuleBuilder) act(action string) *Rule {
	builder.tank.t.Helper()
	return builder.with("action", action).arm()
}

// What happens.

func (builder *RuleBuilder) Observe() *Rule     { return builder.act("observe") }
func (builder *RuleBuilder) Crash() *Rule       { return builder.act("crash") }
func (builder *RuleBuilder) CrashLeader() *Rule { return builder.act("crash_leader") }
func (builder *RuleBuilder) CrashBroker(number int) *Rule {
	return builder.with("to", number).act("crash_broker")
}
func (builder *RuleBuilder) Pause() *Rule       { return builder.act("pause") }
func (builder *RuleBuilder) MoveLeader() *Rule  { return builder.act("move_leader") }
func (builder *RuleBuilder) DropRequest() *Rule { return builder.act("drop_request") }
func (builder *RuleBuilder) DropAnswer() *Rule  { return builder.act("drop_answer") }
func (builder *RuleBuilder) Close() *Rule       { return builder.act("close") }
func (builder *RuleBuilder) Refuse() *Rule      { return builder.act("refuse") }
func (builder *RuleBuilder) LoseRequest() *Rule { return builder.act("lose_request") }
func (builder *RuleBuilder) LoseAnswer() *Rule  { return builder.act("lose_answer") }

// MoveLeaderTo makes that broker the leader, whereas MoveLeader elects any other one.
func (builder *RuleBuilder) MoveLeaderTo(broker int) *Rule {
	return builder.with("to", broker).act("move_leader")
}

// ExpireMember ends the group session of the client that sent the request, and then handles the request.
func (builder *RuleBuilder) ExpireMember() *Rule { return builder.act("expire_member") }

// AbortTransaction times out the transaction that the request names, and then handles the request.
func (builder *RuleBuilder) AbortTransaction() *Rule { return builder.act("abort_transaction") }

// KillClient kills the client's process, and does not handle the request.
func (builder *RuleBuilder) KillClient() *Rule { return builder.act("kill_client") }

// KillClientAfter kills the client's process, and still handles the request.
func (builder *RuleBuilder) KillClientAfter() *Rule { return builder.act("kill_client_after") }

// PauseClient stops the client's process until the rule is released.
func (builder *RuleBuilder) PauseClient() *Rule { return builder.act("pause_client") }

// Delay lets things go on so much later.
func (builder *RuleBuilder) Delay(by time.Duration) *Rule { return builder.After(by).act("delay") }

// Throttle tells the client a throttle time, and mutes its connection for that long.
func (builder *RuleBuilder) Throttle(by time.Duration) *Rule {
	return builder.After(by).act("throttle")
}

// Corrupt gives a batch in a Fetch response a wrong checksum.
func (builder *RuleBuilder) Corrupt() *Rule { return builder.act("corrupt") }

// Hold lasts until Release.
func (builder *RuleBuilder) Hold() *Rule { return builder.act("hold") }

// CloseAfter lets the work be done and the answer be lost with the connection.
func (builder *RuleBuilder) CloseAfter() *Rule { return builder.act("close_after") }

// Answer gives an error such as "NOT_LEADER_OR_FOLLOWER" instead of the work.
func (builder *RuleBuilder) Answer(failure string) *Rule {
	return builder.with("error", failure).act("answer")
}

// AnswerAfter does the same, and the work is done.
func (builder *RuleBuilder) AnswerAfter(failure string) *Rule {
	return builder.with("error", failure).act("answer_after")
}

// Answers goes to the next requests in turn: errors, "NONE", "close" or "drop".
func (builder *RuleBuilder) Answers(turns ...string) *Rule {
	return builder.with("answers", turns).arm()
}

func (rule *Rule) path() string { return fmt.Sprintf("/v1/rules/%d", rule.ID) }

// Hits is how often it acted. Assert it: a fault that never fired proves nothing.
func (rule *Rule) Hits() int {
	rule.tank.t.Helper()
	var found struct{ Hits int }
	rule.tank.Call("GET", rule.path(), nil, &found)
	return found.Hits
}

// Wait returns when it was hit that often, and fails the test when the time is over.
func (rule *Rule) Wait(hits int, limit time.Duration) {
	rule.tank.t.Helper()
	rule.tank.wait(rule.path()+"/wait", []string{fmt.Sprintf("hits=%d", hits)}, limit, nil)
}

// WaitHeld returns when Hold holds that many.
func (rule *Rule) WaitHeld(count int, limit time.Duration) {
	rule.tank.t.Helper()
	rule.tank.wait(rule.path()+"/wait", []string{fmt.Sprintf("holding=%d", count)}, limit, nil)
}

// Release lets go what Hold holds.
func (rule *Rule) Release() {
	rule.tank.t.Helper()
	rule.tank.Call("POST", rule.path()+"/release", nil, nil)
}

// Remove disarms it.
func (rule *Rule) Remove() {
	rule.tank.t.Helper()
	rule.tank.Call("DELETE", rule.path(), nil, nil)
}
