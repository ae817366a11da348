package orders

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"wavetank"
)

// ownTopic returns a name by which serversOf finds the servers of one test.
func ownTopic(t *testing.T) string {
	if os.Getenv("WAVETANK_ENGINE") == "wasm" {
		t.Skip("only the native program has spares")
	}
	return fmt.Sprintf("spare-%d-%d", os.Getpid(), time.Now().UnixNano())
}

func serversOf(topic string) (pids []int) {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range files {
		if words, _ := os.ReadFile(file); strings.Contains(string(words), "\x00"+topic+"\x00") {
			pid, _ := strconv.Atoi(strings.Split(file, "/")[2])
			pids = append(pids, pid)
		}
	}
	return pids
}

// leaveSpare runs tests until one leaves a spare behind. On a busy machine two tests can be too far apart for that.
func leaveSpare(t *testing.T, topic string) int {
	t.Helper()
	for attempt := 0; attempt < 50; attempt++ {
		t.Run("earlier", func(t *testing.T) {
			wavetank.Start(t, wavetank.Topics(topic)).Write(topic, wavetank.Message{Value: []byte("a")})
		})
		if pids := serversOf(topic); len(pids) > 0 {
			if len(pids) > 1 {
				t.Fatalf("there are %d spares", len(pids))
			}
			return pids[0]
		}
	}
	t.Fatal("no test has left a spare")
	return 0
}

func TestASpareServesTheNextTestAnUnusedCluster(t *testing.T) {
	topic := ownTopic(t)
	taken := false
	for attempt := 0; attempt < 50 && !taken; attempt++ {
		spare := leaveSpare(t, topic)
		t.Run("next", func(t *testing.T) {
			tank := wavetank.Start(t, wavetank.Topics(topic))
			taken = slices.Contains(serversOf(topic), spare)
			if leo := tank.Partition(topic, 0).LEO; leo != 0 {
				t.Errorf("the topic has %d records", leo)
			}
		})
		if slices.Contains(serversOf(topic), spare) {
			t.Fatal("the server has outlived its test")
		}
	}
	if !taken {
		t.Error("no test has got the spare")
	}
}

func TestASpareServesNoOtherLaunch(t *testing.T) {
	for name, change := range map[string]func(*testing.T) wavetank.Option{
		"options":     func(*testing.T) wavetank.Option { return wavetank.Brokers(1) },
		"environment": func(t *testing.T) wavetank.Option { t.Setenv("ANOTHER", "1"); return nil },
		"directory":   func(t *testing.T) wavetank.Option { t.Chdir(t.TempDir()); return nil },
		"age":         func(*testing.T) wavetank.Option { time.Sleep(time.Second); return nil },
	} {
		t.Run(name, func(t *testing.T) {
			topic := ownTopic(t)
			spare := leaveSpare(t, topic)
			wavetank.Start(t, wavetank.Topics(topic), change(t))
			if pids := serversOf(topic); len(pids) != 1 || pids[0] == spare {
				t.Errorf("the spare was %d, and the servers are %v", spare, pids)
			}
		})
	}
}

func TestOptionsWithFilesOrARateHaveNoSpare(t *testing.T) {
	for _, option := range []wavetank.Option{
		wavetank.Record(filepath.Join(t.TempDir(), "run.wtj")), wavetank.Rate(100), wavetank.Setting("num.partitions", "2"),
	} {
		topic := ownTopic(t)
		for round := 0; round < 3; round++ {
			t.Run(option[0], func(t *testing.T) { wavetank.Start(t, wavetank.Topics(topic), option) })
			if pids := serversOf(topic); len(pids) > 0 {
				t.Errorf("%s has left the servers %v", option[0], pids)
			}
		}
	}
}

func TestAKilledSpareIsReplaced(t *testing.T) {
	topic := ownTopic(t)
	if err := syscall.Kill(leaveSpare(t, topic), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the spare has not died", func() bool { return len(serversOf(topic)) == 0 })
	wavetank.Start(t, wavetank.Topics(topic)).Write(topic, wavetank.Message{Value: []byte("a")})
}

func TestASpareKeepsNoGoroutine(t *testing.T) {
	before := runtime.NumGoroutine()
	leaveSpare(t, ownTopic(t))
	eventually(t, "a goroutine is left", func() bool { return runtime.NumGoroutine() <= before })
}

func TestASpareEndsWithTheTestBinary(t *testing.T) {
	if topic := os.Getenv("TOPIC_OF_SPARE"); topic != "" {
		leaveSpare(t, topic)
		return
	}
	topic := ownTopic(t)
	binary := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	binary.Env = append(os.Environ(), "TOPIC_OF_SPARE="+topic)
	if output, err := binary.CombinedOutput(); err != nil {
		t.Fatalf("it ended with %v and printed:\n%s", err, output)
	}
	eventually(t, "the spare lives on", func() bool { return len(serversOf(topic)) == 0 })
}

func eventually(t *testing.T, failure string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal(failure)
		}
	}
}
