package orders

import (
	"os"
	"os/exec"
	"testing"
	"time"

	"wavetank"
)

func TestAClusterThatLivesUntilTheExitLeavesNoFile(t *testing.T) {
	if os.Getenv("LEAVES_CLUSTER_OPEN") != "" {
		if _, err := wavetank.StartShared(wavetank.Option{"--security-protocol", "SSL"}); err != nil {
			t.Fatal(err)
		}
		if files, _ := os.ReadDir(os.TempDir()); len(files) == 0 {
			t.Fatal("the certificates are in another folder")
		}
		return
	}
	folder := t.TempDir()
	suite := exec.Command(os.Args[0], "-test.run="+t.Name())
	suite.Env = append(os.Environ(), "LEAVES_CLUSTER_OPEN=1", "TMPDIR="+folder, "XDG_CACHE_HOME="+t.TempDir())
	if output, err := suite.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		files, err := os.ReadDir(folder)
		if err == nil && len(files) == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal(files, err)
		}
	}
}
