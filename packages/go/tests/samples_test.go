// The Go tabs of the manual, which `./dev generate` copies from here.

package orders

import (
	"testing"
	"time"

	"wavetank"
	"wavetank/api"
)

type sampleFields = map[string]any

func expect(t *testing.T, holds bool) {
	t.Helper()
	if !holds {
		t.Fatal("the expectation does not hold")
	}
}

func sendOrder(tank *wavetank.Tank) {
	tank.Call("POST", "/v1/clients/shop/send", sampleFields{"topic": "orders", "value": []string{"a"}}, nil)
}

func produceOrder(tank *wavetank.Tank) {
	tank.Call("POST", "/v1/clients", sampleFields{"name": "shop", "kafka_producer": sampleFields{}}, nil)
	sendOrder(tank)
}

func commitOrder(tank *wavetank.Tank) {
	producer := sampleFields{"transactional_id": "shop"}
	tank.Call("POST", "/v1/clients", sampleFields{"name": "shop", "kafka_producer": producer}, nil)
	tank.Call("POST", "/v1/commands/begin_transaction", sampleFields{"client": "shop"}, nil)
	sendOrder(tank)
	tank.Call("POST", "/v1/commands/commit_transaction", sampleFields{"client": "shop"}, nil)
}

func TestSampleRuleCrashesTheLeader(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("orders"))
	// sample: rule
	crash := tank.On("kafka.produce.appended").Topic("orders").Once().CrashLeader()
	produceOrder(tank)
	expect(t, crash.Hits() == 1)
	// end of sample
}

func TestSampleHeldMarkerKeepsTheLSOBack(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("orders"))
	// sample: marker
	marker := tank.On("txn.marker.received").Topic("orders").Once().Hold()
	commitOrder(tank)
	marker.WaitHeld(1, time.Minute)
	expect(t, tank.Partition("orders", 0).LSO == 0)
	marker.Release()
	// end of sample
	tank.WaitPartition("orders", 0, time.Minute, "lso=2")
}

func TestSampleAdvanceLetsRetentionDeleteARecord(t *testing.T) {
	tank := wavetank.Start(t)
	// sample: retention
	tank.CreateTopic("orders", 1, map[string]string{"retention.ms": "60000"})
	tank.Write("orders", wavetank.Message{Value: []byte("a")})
	tank.Advance(15 * time.Minute)
	expect(t, len(tank.Records("orders")) == 0)
	// end of sample
}

func TestSampleTypedCommandMovesALeader(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("orders"))
	tank.MoveLeader("orders", 0, 1)
	// sample: command
	_, err := tank.API().MoveLeader(api.MoveLeaderRequest{Topic: "orders", To: api.Ptr(2)})
	// end of sample
	expect(t, err == nil && tank.Partition("orders", 0).Leader == 2)
}

func TestSamplePowerFailureLosesAnUnflushedRecord(t *testing.T) {
	// sample: loss
	tank := wavetank.Start(t, wavetank.Brokers(1), wavetank.Replicated(), wavetank.Topics("orders"))
	tank.Write("orders", wavetank.Message{Value: []byte("a")})
	err := tank.API().PowerOff(api.PowerOffRequest{Broker: 1})
	tank.Restart(1)
	// end of sample
	expect(t, err == nil && len(tank.Records("orders")) == 0)
}

func TestSampleIsolatedControllerIsReplaced(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Controllers(3))
	before, err := tank.API().GetQuorum()
	expect(t, err == nil)
	// sample: quorum
	tank.API().Block(api.BlockRequest{From: "controller", To: "controllers"})
	tank.API().Block(api.BlockRequest{From: "controllers", To: "controller"})
	tank.Advance(10 * time.Second)
	// end of sample
	after, err := tank.API().GetQuorum()
	expect(t, err == nil && after.Leader != before.Leader && after.Leader != -1)
}

func TestSampleClientSettingsFitASecuredCluster(t *testing.T) {
	// sample: login
	tank := wavetank.Start(t, wavetank.Arguments("--security-protocol", "SASL_SSL", "--sasl-user", "alice:secret"))
	login, trust := tank.Security, tank.TLSConfig()
	// end of sample
	expect(t, login.User == "alice" && trust != nil)
}

func TestSampleRuleFailsARequestToTheRegistry(t *testing.T) {
	tank := wavetank.Start(t)
	// sample: registry
	tank.On("registry.request.received").Once().Answer("503")
	// end of sample
	response, err := tank.API().RegistryRequest(api.RegistryRequestRequest{Path: "/subjects"})
	expect(t, err == nil && response.Status == 503)
}

func TestSampleAdvanceEndsTheLockOfAShareGroup(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("orders"))
	tank.Write("orders", wavetank.Message{Value: []byte("a")})
	consumer := sampleFields{"group": "workers", "topics": []string{"orders"}}
	tank.Call("POST", "/v1/clients", sampleFields{"name": "w", "kafka_share_consumer": consumer}, nil)
	tank.Call("POST", "/v1/clients/w/poll", sampleFields{"count": 1}, nil)
	// sample: lock
	tank.Advance(31 * time.Second)
	group, err := tank.API().GetShareGroup(api.GetShareGroupRequest{ShareGroup: "workers"})
	expect(t, err == nil && group.Available == 1)
	// end of sample
}

func TestSampleCleanerKeepsTheLastValueOfAKey(t *testing.T) {
	tank := wavetank.Start(t)
	// sample: compaction
	tank.CreateTopic("users", 1, map[string]string{"cleanup.policy": "compact", "segment.ms": "1000"})
	tank.Write("users", wavetank.Message{Key: []byte("alice"), Value: []byte("old")})
	tank.Write("users", wavetank.Message{Key: []byte("alice"), Value: []byte("new")})
	tank.Advance(2 * time.Second)
	tank.Write("users", wavetank.Message{Key: []byte("bob"), Value: []byte("other")}) // A new segment starts.
	tank.Advance(16 * time.Second)
	expect(t, len(tank.Records("users")) == 2)
	// end of sample
}

func TestSampleSchemaOfASubjectEncodesAndDecodesJSON(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("orders"))
	schema := sampleFields{"schema": `{"type": "map", "values": "int"}`}
	request := sampleFields{"method": "POST", "path": "/subjects/orders-value/versions", "body": schema}
	tank.Call("POST", "/v1/commands/registry_request", request, nil)
	// sample: json
	tank.WriteJSON("orders", "orders-value", map[string]int{"id": 7})
	expect(t, *tank.StoredRecords("orders")[0].ValueJSON == `{"id":7}`)
	// end of sample
}
