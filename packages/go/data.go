package wavetank

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
)

// A part of this size fits into one request.
const loadPartBytes = 512 * 1024

// LoadOptions change how a file is loaded.
type LoadOptions struct {
	// ShiftTimestamps gives the newest record the present time, and moves the others with it.
	ShiftTimestamps bool
	// Replace deletes existing topics of the file first.
	Replace bool
}

// Load loads a dump or the output of `kcat -J`, and returns the number of its records.
func (tank *Tank) Load(path string, options LoadOptions) int64 {
	tank.t.Helper()
	file, err := os.Open(path)
	tank.require(err)
	defer file.Close()
	request := fields{"shift_timestamps": options.ShiftTimestamps, "replace": options.Replace}
	part := make([]byte, loadPartBytes)
	for {
		size, err := io.ReadFull(file, part)
		last := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
		if !last {
			tank.require(err)
		}
		request["data_base64"] = base64.StdEncoding.EncodeToString(part[:size])
		request["more"] = !last
		var response struct{ Transfer, Records int64 }
		tank.Call("POST", "/v1/load", request, &response)
		if last {
			return response.Records
		}
		request["transfer"] = response.Transfer
	}
}

// Dump writes the cluster's data to a file, with all topics or only these, and returns notes on what is left out. The
// file is replaced only once the dump is complete.
func (tank *Tank) Dump(path string, topics ...string) []string {
	tank.t.Helper()
	partial := fmt.Sprintf("%s.%d.partial", path, os.Getpid())
	file, err := os.Create(partial)
	tank.require(err)
	isComplete := false
	defer func() {
		if !isComplete {
			file.Close()
			os.Remove(partial)
		}
	}()
	if former, err := os.Stat(path); err == nil {
		tank.require(file.Chmod(former.Mode().Perm()))
	}
	request := fields{"topics": append([]string{}, topics...)}
	for {
		var page struct {
			Data     string
			Transfer *int64
			Notes    []string
		}
		tank.Call("POST", "/v1/dump", request, &page)
		_, err = file.WriteString(page.Data)
		tank.require(err)
		if page.Transfer == nil {
			tank.require(file.Close())
			isComplete = true
			tank.require(os.Rename(partial, path))
			return page.Notes
		}
		request = fields{"transfer": *page.Transfer}
	}
}

func (tank *Tank) require(err error) {
	tank.t.Helper()
	if err != nil {
		tank.t.Fatalf("wavetank: %v", err)
	}
}
