package orders

import (
	"errors"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"testing"

	"wavetank"
	"wavetank/api"
)

func TestRecordsReadsToTheEnd(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("orders:2"))
	messages := make([]wavetank.Message, 12001)
	for i := range messages {
		messages[i] = wavetank.Message{Partition: i / 12000, Value: []byte(strconv.Itoa(i))}
	}
	tank.Write("orders", messages[:6000]...)
	tank.Write("orders", messages[6000:]...)
	records := tank.Records("orders")
	if len(records) != len(messages) {
		t.Fatalf("read %d records", len(records))
	}
	for i, record := range records {
		if string(record.Value) != strconv.Itoa(i) {
			t.Fatalf("record %d is %q", i, record.Value)
		}
	}
}

func TestTheControllersCanFormAQuorum(t *testing.T) {
	state, err := wavetank.Start(t, wavetank.Controllers(3)).API().GetQuorum()
	if err != nil || len(state.Controllers) != 3 {
		t.Fatalf("the quorum has %d controllers: %v", len(state.Controllers), err)
	}
}

func TestTheLogCanBeReplicated(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("orders:1:3"), wavetank.Replicated())
	state, err := tank.API().GetPartition(api.GetPartitionRequest{Topic: "orders"})
	if err != nil || len(state.ReplicaLogs) != 3 {
		t.Fatalf("the partition has %d copies: %v", len(state.ReplicaLogs), err)
	}
}

func TestCommandsAreTypedMethods(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("orders"))
	target := tank.Partition("orders", 0).Leader%3 + 1
	moved, err := tank.API().MoveLeader(api.MoveLeaderRequest{Topic: "orders", To: api.Ptr(target)})
	if err != nil || moved.Leader != target {
		t.Fatalf("moved to %d: %v", moved.Leader, err)
	}
	if err := tank.API().Block(api.BlockRequest{From: "broker-1", To: "moon"}); err == nil {
		t.Error("an unknown node was accepted")
	}
	if err := tank.API().Heal(); err != nil {
		t.Error(err)
	}
}

func TestRecordsAreEncodedAndDecoded(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("orders"))
	tank.API().RegistryRequest(api.RegistryRequestRequest{Method: api.Ptr("POST"), Path: "/subjects/totals/versions",
		Body: api.Ptr(`{"schema":"{\"type\":\"map\",\"values\":\"long\"}"}`)})
	tank.WriteJSON("orders", "totals", map[string]int{"a": 3})
	if record := tank.StoredRecords("orders")[0]; *record.ValueJSON != `{"a":3}` || record.Schema.Type != "AVRO" {
		t.Errorf("got %+v", record)
	}
}

func TestARuleNamesTheNextLeader(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("orders"))
	target := tank.Partition("orders", 0).Replicas[2]
	tank.On("append.index.written").Topic("orders").Once().MoveLeaderTo(target)
	tank.API().WriteRecords(api.WriteRecordsRequest{Topic: "orders", Records: []api.NewRecord{{Value: api.Ptr("a")}}})
	if leader := tank.Partition("orders", 0).Leader; leader != target {
		t.Errorf("%d leads instead of %d", leader, target)
	}
}

func TestClearResetAndWarnings(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("orders", "totals"), wavetank.Setting("num.io.threads", "8"))
	tank.Write("orders", wavetank.Message{Value: []byte("old")})
	tank.Write("totals", wavetank.Message{Value: []byte("old")})
	tank.Clear("orders")
	if len(tank.Records("orders")) != 0 || len(tank.Records("totals")) != 1 {
		t.Error("Clear did not delete the records of exactly one topic")
	}
	tank.Reset()
	if len(tank.Records("totals")) != 0 {
		t.Error("Reset left records")
	}
	if warnings := tank.Warnings(); len(warnings) != 1 {
		t.Errorf("the warnings are %q", warnings)
	}
}

type refusingTransport struct{}

func (refusingTransport) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("the default transport was used")
}

func TestTheDefaultTransportMayBeReplaced(t *testing.T) {
	original := http.DefaultTransport
	http.DefaultTransport = refusingTransport{}
	t.Cleanup(func() { http.DefaultTransport = original })
	tank := wavetank.Start(t, wavetank.Topics("orders"))
	if leader := wavetank.Attach(t, tank.Control).Partition("orders", 0).Leader; leader < 1 {
		t.Errorf("%d leads", leader)
	}
}

func TestParallelTestsStartWithAnEmptyCache(t *testing.T) {
	// A process unpacks the program only once, so this needs a new one.
	if os.Getenv("WITH_EMPTY_CACHE") == "" {
		again := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.parallel=8")
		again.Env = append(os.Environ(), "WITH_EMPTY_CACHE=1", "XDG_CACHE_HOME="+t.TempDir())
		if output, err := again.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, output)
		}
		return
	}
	for i := 0; i < 8; i++ {
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			t.Parallel()
			tank := wavetank.Start(t, wavetank.Topics("orders"))
			tank.Write("orders", wavetank.Message{Value: []byte(t.Name())})
			if records := tank.Records("orders"); len(records) != 1 || string(records[0].Value) != t.Name() {
				t.Errorf("found %v", records)
			}
		})
	}
}

func TestAttachUsesARunningCluster(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("kept"))
	tank.Write("kept", wavetank.Message{Value: []byte("a")})
	t.Run("attached", func(t *testing.T) {
		t.Setenv("WAVETANK_ATTACH", tank.Control)
		t.Setenv("WAVETANK_PROGRAM", "/no/such/program")
		attached := wavetank.Start(t, wavetank.Topics("kept", "new:2"))
		if attached.Bootstrap != tank.Bootstrap || len(attached.Records("kept")) != 1 {
			t.Error("it is another cluster")
		}
	})
	if tank.Partition("new", 1).LEO != 0 {
		t.Error("the new topic is not empty")
	}
}
