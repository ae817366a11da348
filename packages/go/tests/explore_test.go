package orders

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"wavetank"
)

// The relay gives up after the first error when CARELESS is set.
func TestExploredRelay(t *testing.T) {
	t.Run("three events (a+b)", func(t *testing.T) {
		wavetank.Explore(t, func(t *testing.T, tank *wavetank.Tank) {
			relay := client(t, tank)
			for _, event := range []string{"a", "b", "c"} {
				for attempt := 0; attempt < 3; attempt++ {
					sent := relay.ProduceSync(context.Background(), &kgo.Record{Topic: "events", Value: []byte(event)})
					if sent.FirstErr() == nil || os.Getenv("CARELESS") != "" {
						break
					}
				}
			}
		}, wavetank.Topics("events"), wavetank.ExploreOptions("--only", "refuse Produce events by kgo #2"))
	})
}

func runCareless(t *testing.T, test string) (string, error) {
	t.Helper()
	careless := exec.Command(os.Args[0], "-test.run="+test)
	careless.Env = append(os.Environ(), "CARELESS=1", "WAVETANK_EXPLORE_OPTIONS=--out '"+t.TempDir()+"'")
	output, err := careless.CombinedOutput()
	return string(output), err
}

func TestExploreFailsWithTheFinding(t *testing.T) {
	output, err := runCareless(t, "TestExploredRelay")
	if err == nil || !strings.Contains(output, "LOST      events lacks 'b'") {
		t.Errorf("it ended with %v and printed:\n%s", err, output)
	}
}

// TestSink is the service of TestExploredSink. It appends each order to a file, again when it is redelivered.
func TestSink(t *testing.T) {
	if os.Getenv("SINK") == "" {
		t.Skip("it runs only as a service")
	}
	consumer, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("sink"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
		kgo.MetadataMinAge(50*time.Millisecond))
	if err != nil {
		t.Fatal(err)
	}
	file, err := os.OpenFile(os.Getenv("WAVETANK_RUN_DIR")+"/orders", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	for {
		consumer.PollFetches(context.Background()).EachRecord(func(order *kgo.Record) {
			if _, err := file.Write(append(order.Value, '\n')); err != nil {
				t.Fatal(err)
			}
			if err := consumer.CommitRecords(context.Background(), order); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func TestExploredSink(t *testing.T) {
	if os.Getenv("CARELESS") == "" {
		t.Skip("it has a finding, so TestExploreRunsAServiceAndACheck runs it")
	}
	wavetank.Explore(t, func(_ *testing.T, tank *wavetank.Tank) {
		tank.Write("orders", wavetank.Message{Value: []byte("a")})
	}, wavetank.Topics("orders"), wavetank.ExploreOptions(
		"--service", "SINK=1 '"+os.Args[0]+"' -test.run='^TestSink$'", "--check", `cat "$WAVETANK_RUN_DIR/orders"`,
		"--only", "kill before OffsetCommit orders by kgo #1", "--repeats", "0"))
}

func TestExploreRunsAServiceAndACheck(t *testing.T) {
	output, err := runCareless(t, "TestExploredSink")
	if err == nil || !strings.Contains(output, "CHECK-DIFFERS") || !strings.Contains(output, "    + a\n") {
		t.Errorf("it ended with %v and printed:\n%s", err, output)
	}
}
