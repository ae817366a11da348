package wavetank

import (
	"log"
	"os"
	"time"
)

// deadlineOf returns when the flag -timeout ends the test's process.
func deadlineOf(t reporter) (deadline time.Time, ok bool) {
	// Deadline panics inside a bubble of testing/synctest.
	defer func() { _ = recover() }()
	if test, isTest := t.(interface{ Deadline() (time.Time, bool) }); isTest {
		return test.Deadline()
	}
	return time.Time{}, false
}

// watchDeadline prints the timeline just before the timeout, whose panic runs no cleanup and drops the test's log.
func (tank *Tank) watchDeadline() *Tank {
	deadline, ok := deadlineOf(tank.t)
	if !ok {
		return tank
	}
	left := time.Until(deadline)
	timer := time.AfterFunc(left-min(left/4, 2*time.Second), func() {
		tank.logEvidence(log.New(os.Stderr, tank.t.Name()+" is about to time out: ", 0).Printf)
	})
	tank.t.Cleanup(func() { timer.Stop() })
	return tank
}
