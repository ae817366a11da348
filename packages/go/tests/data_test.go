package orders

import (
	"bytes"
	"path/filepath"
	"testing"

	"wavetank"
)

func TestADumpOfSeveralPartsStartsAnotherCluster(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Topics("orders"))
	value := bytes.Repeat([]byte("a"), 400000)
	for i := 0; i < 3; i++ {
		tank.Write("orders", wavetank.Message{Value: value})
	}
	file := filepath.Join(t.TempDir(), "shop.jsonl")
	if notes := tank.Dump(file); len(notes) != 0 {
		t.Fatal(notes)
	}
	records := wavetank.Start(t, wavetank.Load(file), wavetank.ShiftTimestamps()).Records("orders")
	if len(records) != 3 || !bytes.Equal(records[2].Value, value) {
		t.Fatalf("the other cluster has %d records, or other values", len(records))
	}
	tank.Reset()
	if count := tank.Load(file, wavetank.LoadOptions{Replace: true}); count != 3 {
		t.Fatalf("%d records were loaded", count)
	}
	if first := tank.Records("orders")[0].Offset; first != 0 {
		t.Fatalf("the first offset is %d", first)
	}
}
