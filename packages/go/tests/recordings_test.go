package orders

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"wavetank"
)

// failedTest looks to a tank like a test that has failed.
type failedTest struct {
	testing.TB
	log *strings.Builder
}

func (failedTest) Failed() bool { return true }

func (test failedTest) Logf(format string, values ...any) { fmt.Fprintf(test.log, format, values...) }

func TestOnlyAFailedTestKeepsItsRecording(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("WAVETANK_RECORDINGS", folder)
	var log strings.Builder
	t.Run("passes", func(t *testing.T) {
		if leader := wavetank.Start(t, wavetank.Topics("orders")).CrashLeader("orders", 0); leader < 1 {
			t.Errorf("the leader was %d", leader)
		}
	})
	t.Run("fails", func(t *testing.T) { wavetank.Start(failedTest{t, &log}) })
	files, _ := filepath.Glob(filepath.Join(folder, "*"))
	if len(files) != 1 || !strings.Contains(log.String(), "wavetank replay '"+files[0]) {
		t.Fatalf("the files are %v, and the log is %s", files, &log)
	}
}
