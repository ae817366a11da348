package wavetank

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var topicWithPartitions = regexp.MustCompile(`^(.+):(\d+)$`)

// Attach uses the running cluster with that control address, which goes on running after the test. It creates those of
// the Topics that the cluster lacks, and fails the test if the cluster lacks another option.
func Attach(t testing.TB, control string, options ...Option) *Tank {
	t.Helper()
	return attach(t, control, options).watchDeadline()
}

func attach(t reporter, control string, options []Option) *Tank {
	t.Helper()
	if !strings.Contains(control, "://") {
		control = "http://" + control
	}
	tank := newTank(t)
	tank.Control = strings.TrimRight(control, "/")
	var found addresses
	tank.Call("GET", "/v1/addresses", nil, &found)
	tank.takeAddresses(found, options)
	asked := []string{}
	for _, option := range options {
		asked = append(asked, option...)
	}
	tank.Call("POST", "/v1/options/check", fields{"arguments": asked}, nil)
	var warnings struct{ Failures int }
	tank.Call("GET", "/v1/warnings", nil, &warnings)
	tank.earlierFailures = warnings.Failures
	t.Cleanup(tank.end)
	for i := 1; i < len(asked); i++ {
		if asked[i-1] == "--topic" {
			tank.createIfMissing(asked[i])
		}
	}
	tank.Call("POST", "/v1/requests", fields{"on": true}, nil)
	return tank
}

func (tank *Tank) createIfMissing(topic string) {
	tank.t.Helper()
	request := fields{"name": topic}
	if parts := topicWithPartitions.FindStringSubmatch(topic); parts != nil {
		partitions, _ := strconv.Atoi(parts[2])
		request = fields{"name": parts[1], "partitions": partitions}
	}
	_, err := tank.request("POST", "/v1/topics", request)
	if refused, ok := err.(refusal); err != nil && (!ok || refused.Code != "already_exists") {
		tank.t.Fatalf("wavetank: %v", err)
	}
}

// A refusal is an error response of the control API.
type refusal struct{ Code, Message string }

func (refused refusal) Error() string { return refused.Message }
