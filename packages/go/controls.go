package wavetank

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// CreateTopic makes a topic; configs may be nil.
func (tank *Tank) CreateTopic(name string, partitions int, configs map[string]string) {
	tank.t.Helper()
	if configs == nil {
		configs = map[string]string{}
	}
	tank.Call("POST", "/v1/topics", fields{"name": name, "partitions": partitions, "configs": configs}, nil)
}

// DeleteTopic removes a topic.
func (tank *Tank) DeleteTopic(name string) {
	tank.t.Helper()
	tank.Call("DELETE", "/v1/topics/"+url.PathEscape(name), nil, nil)
}

// Clear deletes all records of a topic. Offsets go on counting, so running consumers miss nothing.
func (tank *Tank) Clear(topic string) {
	tank.t.Helper()
	tank.Call("POST", "/v1/commands/clear_topic", fields{"topic": topic}, nil)
}

// Reset removes all rules, restores links, ports and dead brokers, and clears all topics.
func (tank *Tank) Reset() {
	tank.t.Helper()
	tank.Call("POST", "/v1/reset", nil, nil)
}

// AnyFaults tells `wavetank test --faults` that the assertions must hold under every fault from here on.
func (tank *Tank) AnyFaults() {
	tank.t.Helper()
	tank.Call("POST", "/v1/commands/any_faults", fields{}, nil)
}

// EndFaults ends those faults, and waits until the cluster has recovered. Both do nothing without the flag.
func (tank *Tank) EndFaults() {
	tank.t.Helper()
	tank.Call("POST", "/v1/commands/end_faults", fields{}, nil)
}

// A Partition as its leader has it.
type Partition struct {
	Leader      int   `json:"leader"`
	LeaderEpoch int   `json:"leader_epoch"`
	LogStart    int64 `json:"log_start"`
	LEO         int64 `json:"leo"`
	HW          int64 `json:"hw"`
	LSO         int64 `json:"lso"`
	ISR         []int `json:"isr"`
	Replicas    []int `json:"replicas"`
	Writable    bool  `json:"writable"`
}

func partitionPath(topic string, partition int) string {
	return fmt.Sprintf("/v1/topics/%s/partitions/%d", url.PathEscape(topic), partition)
}

// Partition looks at one.
func (tank *Tank) Partition(topic string, partition int) Partition {
	tank.t.Helper()
	var found Partition
	tank.Call("GET", partitionPath(topic, partition), nil, &found)
	return found
}

// A Group as its coordinator has it.
type Group struct {
	State       string `json:"state"`
	Coordinator int    `json:"coordinator"`
	Lag         int64  `json:"lag"` // of all that it reads; -1 while a member reads what nobody has committed
	Members     []struct {
		MemberID   string `json:"member_id"`
		ClientID   string `json:"client_id"`
		Partitions []struct {
			Topic     string `json:"topic"`
			Partition int    `json:"partition"`
		} `json:"partitions"` // that it reads
	} `json:"members"`
	Offsets []struct {
		Topic     string `json:"topic"`
		Partition int    `json:"partition"`
		Offset    int64  `json:"offset"`
		Lag       int64  `json:"lag"`
		Owner     string `json:"owner"` // the client id of who reads it
	} `json:"offsets"`
}

// Group looks at one.
func (tank *Tank) Group(name string) Group {
	tank.t.Helper()
	found := Group{Lag: -1}
	tank.Call("GET", "/v1/groups/"+url.PathEscape(name), nil, &found)
	return found
}

// Expire is as if the session of this one member were over now; by its member id, client id or instance id.
func (tank *Tank) Expire(group, member string) {
	tank.t.Helper()
	tank.Call("POST", "/v1/groups/"+url.PathEscape(group)+"/members/"+url.PathEscape(member)+"/expire", nil, nil)
}

// A Transaction as its coordinator has it.
type Transaction struct {
	State      string `json:"state"` // as Kafka's tools say it: "Ongoing"
	ProducerID int64  `json:"producer_id"`
	Epoch      int    `json:"epoch"`
	Partitions []struct {
		Topic     string `json:"topic"`
		Partition int    `json:"partition"`
		Ended     bool   `json:"ended"`
	} `json:"partitions"`
}

// Transaction looks at one, by its transactional id.
func (tank *Tank) Transaction(name string) Transaction {
	tank.t.Helper()
	var found Transaction
	tank.Call("GET", "/v1/transactions/"+url.PathEscape(name), nil, &found)
	return found
}

// Abort is as if the time of the open transaction were over: its producer is fenced.
func (tank *Tank) Abort(transaction string) {
	tank.t.Helper()
	tank.Call("POST", "/v1/transactions/"+url.PathEscape(transaction)+"/abort", nil, nil)
}

func (tank *Tank) broker(broker int, verb string) {
	tank.t.Helper()
	tank.Call("POST", fmt.Sprintf("/v1/brokers/%d/%s", broker, verb), nil, nil)
}

// Crash kills a broker: memory gone, connections broken, port refused.
func (tank *Tank) Crash(broker int) { tank.t.Helper(); tank.broker(broker, "crash") }

// Stop ends a broker as SIGTERM does: others take its leaders over first.
func (tank *Tank) Stop(broker int) { tank.t.Helper(); tank.broker(broker, "stop") }

// Restart starts a broker again, on the same port.
func (tank *Tank) Restart(broker int) { tank.t.Helper(); tank.broker(broker, "restart") }

// Pause stops a broker as SIGSTOP does.
func (tank *Tank) Pause(broker int) { tank.t.Helper(); tank.broker(broker, "pause") }

// Resume lets a paused broker go on.
func (tank *Tank) Resume(broker int) { tank.t.Helper(); tank.broker(broker, "resume") }

// CrashLeader crashes whoever leads the partition, and says who it was.
func (tank *Tank) CrashLeader(topic string, partition int) int {
	tank.t.Helper()
	var crashed struct{ Broker int }
	tank.Call("POST", "/v1/commands/crash_leader", fields{"topic": topic, "partition": partition}, &crashed)
	return crashed.Broker
}

// MoveLeader makes a broker the leader, or any other one when `to` is -1; it says who leads now.
func (tank *Tank) MoveLeader(topic string, partition, to int) int {
	tank.t.Helper()
	var moved struct{ Leader int }
	tank.Call("POST", partitionPath(topic, partition)+"/move", fields{"to": to}, &moved)
	return moved.Leader
}

// Advance jumps ahead. No client expires for a silence that it could not break.
func (tank *Tank) Advance(by time.Duration) {
	tank.t.Helper()
	tank.Call("POST", "/v1/advance", fields{"ms": by.Milliseconds()}, nil)
}

// WaitGroup returns when a group is as wanted, and fails the test when the time is over:
// tank.WaitGroup("totals", 5*time.Second, "state=Stable", "members=2", "lag=0").
func (tank *Tank) WaitGroup(name string, limit time.Duration, wanted ...string) Group {
	tank.t.Helper()
	found := Group{Lag: -1}
	tank.wait("/v1/wait", append(wanted, "group="+name), limit, &found)
	return found
}

// WaitPartition does that for a partition: tank.WaitPartition("orders", 0, 5*time.Second, "leo=3").
func (tank *Tank) WaitPartition(topic string, partition int, limit time.Duration, wanted ...string) Partition {
	tank.t.Helper()
	var found Partition
	tank.wait("/v1/wait", append(wanted, "topic="+topic, "partition="+strconv.Itoa(partition)), limit, &found)
	return found
}

// A Subscription of Pulsar clients, in all partitions of its topic.
type Subscription struct {
	Type      string `json:"type"`    // such as "Shared"
	Backlog   int64  `json:"backlog"` // entries that are not acknowledged, a batch being one; -1: a partition has no leader
	Unacked   int64  `json:"unacked"` // messages that are with consumers
	Delayed   int64  `json:"delayed"` // messages that wait for their time
	Consumers []struct {
		Name string `json:"name"`
	} `json:"consumers"`
}

// WaitSubscription does that for a subscription: tank.WaitSubscription("orders", "billing", 5*time.Second, "backlog=0").
func (tank *Tank) WaitSubscription(topic, name string, limit time.Duration, wanted ...string) Subscription {
	tank.t.Helper()
	found := Subscription{Backlog: -1}
	tank.wait("/v1/wait", append(wanted, "topic="+topic, "subscription="+name), limit, &found)
	return found
}

// WaitTransaction does that for a transaction: tank.WaitTransaction("payments", 5*time.Second, "state=CompleteCommit").
func (tank *Tank) WaitTransaction(name string, limit time.Duration, wanted ...string) Transaction {
	tank.t.Helper()
	var found Transaction
	tank.wait("/v1/wait", append(wanted, "transaction="+name), limit, &found)
	return found
}

func (tank *Tank) wait(path string, wanted []string, limit time.Duration, into any) {
	tank.t.Helper()
	query := make([]string, 0, len(wanted)+1)
	for _, one := range wanted {
		name, value, _ := strings.Cut(one, "=")
		query = append(query, name+"="+url.PathEscape(value))
	}
	query = append(query, fmt.Sprintf("timeout_ms=%d", limit.Milliseconds()))
	var answer json.RawMessage
	tank.Call("GET", path+"?"+strings.Join(query, "&"), nil, &answer)
	var told struct {
		Reached, Hit bool
		Report       string
	}
	json.Unmarshal(answer, &told)
	if !told.Reached && !told.Hit {
		tank.t.Fatalf("waited in vain for %s:\n%s", strings.Join(wanted, " "), told.Report)
	}
	if into != nil {
		json.Unmarshal(answer, into)
	}
}
