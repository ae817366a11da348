package shared

import (
	"fmt"
	"log"
	"net"
	"strings"
	"testing"

	"wavetank"
)

var cluster *wavetank.Shared

func TestMain(m *testing.M) {
	var err error
	if cluster, err = wavetank.StartShared(wavetank.Topics("orders")); err != nil {
		log.Fatal(err)
	}
	m.Run()
	if err := cluster.Close(); err != nil {
		log.Fatal(err)
	}
	if _, err := net.Dial("tcp", cluster.Brokers()[0]); err == nil {
		log.Fatal("the cluster still listens")
	}
}

type failedTest struct {
	testing.TB
	log *strings.Builder
}

func (failedTest) Failed() bool { return true }

func (t failedTest) Logf(format string, arguments ...any) { fmt.Fprintf(t.log, format, arguments...) }

func TestTheClusterOutlivesAFailedTestWhichGetsTheTimeline(t *testing.T) {
	var logged strings.Builder
	t.Run("fails", func(t *testing.T) {
		cluster.For(failedTest{t, &logged}).Write("orders", wavetank.Message{Value: []byte("tea")})
	})
	if !strings.Contains(logged.String(), "what the cluster saw") {
		t.Errorf("no timeline in %q", logged.String())
	}
	if records := cluster.Records("orders"); len(records) != 1 {
		t.Errorf("got %d records", len(records))
	}
}

func TestAFailedStartIsAnError(t *testing.T) {
	if _, err := wavetank.StartShared(wavetank.Setting("num.partitions", "many")); err == nil || !strings.Contains(err.Error(), "many") {
		t.Errorf("got %v", err)
	}
}
