package wavetank

import (
	"encoding/json"
	"net/http"
	"reflect"
	"sync"
	"time"
)

// A spare's clock has run since its start, and a test must not notice that. Tests that take longer gain nothing
// from the few milliseconds anyway.
const spareLifetime = time.Second

// These flags take one value, and name no file, no port and no speed of the clock. A server that has only them is
// the same whenever it is started, and takes nothing away from another.
var flagsOfSpares = map[string]bool{
	"--topic": true, "--brokers": true, "--controllers": true, "--log-kind": true, "--seed": true, "--clock": true,
}

// When two tests in a row start the same cluster, a server for the next one is started while the second runs. A
// spare that no test takes ends with this process, as every server does.
var spare struct {
	sync.Mutex
	// The latest test has asked for this launch, at this time.
	latest  launch
	askedAt time.Time
	server  *server // It is nil, or was started with the latest launch.
	// Parallel tests start one spare at a time.
	starting sync.Mutex
}

func (planned launch) allowsSpare() bool {
	// Under `wavetank test`, a second cluster would keep Advance from moving the clock.
	if isInTestRun() {
		return false
	}
	options := planned.options
	for len(options) > 0 {
		switch {
		case options[0] == "--strict":
			options = options[1:]
		case flagsOfSpares[options[0]] && len(options) > 1:
			options = options[2:]
		default:
			return false
		}
	}
	return !planned.isWasm() && planned.directory != ""
}

// takeSpare returns the spare if it fits, and otherwise ends it and returns nil. It also says whether the next test
// is likely to ask for this launch again.
func takeSpare(planned launch) (taken *server, isRepeated bool) {
	spare.Lock()
	age := time.Since(spare.askedAt)
	isRepeated = planned.allowsSpare() && reflect.DeepEqual(planned, spare.latest) && age >= 0 && age < spareLifetime
	taken = spare.server
	spare.latest, spare.askedAt, spare.server = planned, time.Now(), nil
	spare.Unlock()
	if taken != nil && !isRepeated {
		taken.kill()
		return nil, false
	}
	return taken, isRepeated
}

// warmUp makes a server's first call of the control API, which takes several times as long as a later one.
func warmUp(readyLine []byte) error {
	var ready addresses
	if err := json.Unmarshal(readyLine, &ready); err != nil {
		return err
	}
	caller := Tank{Control: ready.Control, errors: &errorText{}, client: http.Client{Transport: &http.Transport{DisableKeepAlives: true}}}
	return caller.trackRequests()
}

// startSpare leaves a failure to the next test, which starts its own server and reports the error.
func startSpare(planned launch) {
	if !spare.starting.TryLock() {
		return
	}
	defer spare.starting.Unlock()
	started, err := planned.start(planned.directory)
	if err != nil {
		return
	}
	// A server that is ready has noted its parent. One that lost its parent earlier would never end.
	line, err := started.readyLine()
	if err == nil {
		err = warmUp(line)
	}
	spare.Lock()
	// A parallel test may have asked for another launch meanwhile.
	isWanted := err == nil && spare.server == nil && reflect.DeepEqual(planned, spare.latest)
	if isWanted {
		spare.server = started
	}
	spare.Unlock()
	if !isWanted {
		started.kill()
	}
}
