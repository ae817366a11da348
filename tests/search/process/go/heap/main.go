// Prints what it and its child see of the environment, and then where its allocations meet the collector.
package main

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
)

var kept *[100]int

func main() {
	wanted := os.Getenv("WANTED")
	percent := debug.SetGCPercent(100)
	var course []any
	var state runtime.MemStats
	for collections := uint32(0); collections < 3; {
		kept = new([100]int)
		if runtime.ReadMemStats(&state); state.NumGC > collections {
			collections = state.NumGC
			course = append(course, state.Mallocs, state.TotalAlloc, fmt.Sprintf("%p", kept))
		}
	}
	ofChild, _ := exec.Command("/bin/sh", "-c", "echo $WANTED $(env | grep -c PADDING)").Output()
	fmt.Print(wanted, " ", percent, " ", string(ofChild), course)
}
