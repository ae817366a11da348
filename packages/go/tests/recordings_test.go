package orders

import (
	"fmt"
	"os"
	"os/exec"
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

func TestATestThatTimesOutKeepsItsRecording(t *testing.T) {
	if os.Getenv("HANG") != "" {
		t.Run("ends", func(t *testing.T) { wavetank.Start(t) })
		wavetank.Start(t, wavetank.Topics("orders"))
		select {}
	}
	t.Parallel()
	folder := t.TempDir()
	child := exec.Command(os.Args[0], "-test.timeout=20s", "-test.run="+t.Name())
	child.Env = append(os.Environ(), "HANG=1", "WAVETANK_RECORDINGS="+folder)
	output, _ := child.CombinedOutput()
	files, _ := filepath.Glob(filepath.Join(folder, "*"))
	if text := string(output); len(files) != 1 || !strings.Contains(text, files[0]) || !strings.Contains(text, "orders-0") {
		t.Fatalf("the files are %v, and the output is %s", files, text)
	}
}
