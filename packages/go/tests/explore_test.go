package orders

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"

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

func TestExploreFailsWithTheFinding(t *testing.T) {
	careless := exec.Command(os.Args[0], "-test.run=TestExploredRelay")
	careless.Env = append(os.Environ(), "CARELESS=1", "WAVETANK_EXPLORE_OPTIONS=--out '"+t.TempDir()+"'")
	output, err := careless.CombinedOutput()
	if err == nil || !strings.Contains(string(output), "LOST      events lacks 'b'") {
		t.Errorf("it ended with %v and printed:\n%s", err, output)
	}
}
