// Package wavetank is a Kafka and Pulsar cluster for tests, with a clock and faults that the test owns.
//
//	func TestOrders(t *testing.T) {
//		tank := wavetank.Start(t, wavetank.Topics("orders"))
//		tank.On("kafka.produce.appended").Topic("orders").Once().CrashLeader()
//		send(tank.Brokers(), "orders", "a") // your code, with any Kafka client
//		if leo := tank.Partition("orders", 0).LEO; leo != 1 {
//			t.Errorf("%d records", leo)
//		}
//	}
//
// The cluster ends with the test; a test that fails logs what the cluster saw. What the cluster refuses fails
// the test at once, so no call returns an error.
package wavetank

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"

	"wavetank/api"
)

// A Tank is a running cluster.
type Tank struct {
	// Bootstrap is where Kafka clients connect: addresses with commas between them.
	Bootstrap string
	// PulsarURL is where Pulsar clients connect.
	PulsarURL string
	// AdminURL is the address of Pulsar's admin API.
	AdminURL string
	// Control is the address of the control API.
	Control string
	// RegistryURL is the address of the schema registry.
	RegistryURL string
	// Listeners has the bootstrap servers of each listener, if the broker config `listeners` is set.
	Listeners map[string]string
	// Security holds the credentials and certificates of a secured cluster.
	Security Security

	t             reporter
	server        *server // It is nil if the cluster is attached.
	startingSpare sync.WaitGroup
	errors        *errorText
	client        http.Client
	// An attached cluster may have had failures in strict mode before this test.
	earlierFailures int
	pending         pendingRules
}

// A reporter is the part of testing.TB that a Tank needs.
type reporter interface {
	Helper()
	Name() string
	Cleanup(func())
	Failed() bool
	Skipped() bool
	Logf(format string, arguments ...any)
	Errorf(format string, arguments ...any)
	Fatalf(format string, arguments ...any)
}

func newTank(t reporter) *Tank {
	// HTTP mocking libraries replace the default transport.
	return &Tank{t: t, errors: &errorText{}, client: http.Client{Transport: &http.Transport{}}}
}

// Start begins a cluster that ends with the test. If WAVETANK_ATTACH is set, it calls Attach with that address instead.
func Start(t testing.TB, options ...Option) *Tank {
	t.Helper()
	return start(t, options).watchDeadline()
}

func start(t reporter, options []Option) *Tank {
	t.Helper()
	if control := os.Getenv("WAVETANK_ATTACH"); control != "" {
		return attach(t, control, options)
	}
	words, err := command()
	if err != nil {
		t.Fatalf("wavetank: %v", err)
	}
	tank := newTank(t)
	t.Cleanup(tank.end)
	planned := newLaunch(words, options)
	taken, isRepeated := takeSpare(planned)
	// Something may have killed the spare.
	if taken == nil || tank.adopt(taken, options) != nil {
		started, err := planned.start("")
		if err != nil {
			t.Fatalf("wavetank: %v; set WAVETANK_PROGRAM to a program that can run here, or start the container image "+
				"and set WAVETANK_ATTACH", err)
		}
		if err := tank.adopt(started, options); err != nil {
			t.Fatalf("%v", err)
		}
	}
	// Nobody reads a spare's standard error, so one with many warnings could never get ready.
	if isRepeated && tank.errors.String() == "" {
		tank.startingSpare.Add(1)
		go func() {
			defer tank.startingSpare.Done()
			startSpare(planned)
		}()
	}
	return tank
}

// adopt makes the server this tank's, or stops it and says why it is of no use.
func (tank *Tank) adopt(server *server, options []Option) error {
	tank.server = server
	line, err := server.awaitReady(tank.errors)
	if err != nil {
		server.wait()
		return errors.New(tank.errors.String())
	}
	var ready addresses
	if err := json.Unmarshal(line, &ready); err != nil {
		server.stop()
		return fmt.Errorf("wavetank: %v in %s", err, line)
	}
	tank.Control = ready.Control
	tank.takeAddresses(ready, options)
	if err := tank.trackRequests(); err != nil {
		tank.Control = ""
		server.stop()
		return fmt.Errorf("wavetank: %v", err)
	}
	return nil
}

func (tank *Tank) trackRequests() error {
	_, err := tank.request("POST", "/v1/requests", fields{"on": true})
	return err
}

// These are the fields of the ready line and of GET /v1/addresses.
type addresses struct {
	Kafka, Pulsar, Admin, Control, Registry string
	Listeners                               map[string]string
	Security
}

func (tank *Tank) takeAddresses(found addresses, options []Option) {
	tank.Bootstrap, tank.PulsarURL, tank.Listeners = found.Kafka, found.Pulsar, found.Listeners
	tank.RegistryURL, tank.AdminURL, tank.Security = found.Registry, found.Admin, found.Security
	tank.Security.complete(options)
}

// Warnings returns what was accepted without effect, or is not implemented.
func (tank *Tank) Warnings() []string {
	tank.t.Helper()
	var found struct{ Warnings []struct{ Message string } }
	tank.Call("GET", "/v1/warnings", nil, &found)
	var messages []string
	for _, warning := range found.Warnings {
		messages = append(messages, warning.Message)
	}
	return messages
}

// keptRecording saves the recording of a failed test, and returns the lines to print.
func (tank *Tank) keptRecording() string {
	var kept struct{ Text string }
	response, err := tank.request("POST", "/v1/recording/keep", fields{"name": tank.t.Name()})
	if err == nil {
		err = json.Unmarshal(response, &kept)
	}
	if err != nil {
		return "No recording was kept. " + err.Error()
	}
	return kept.Text
}

func (tank *Tank) logEvidence(logf func(format string, arguments ...any)) {
	if story, err := tank.request("GET", "/v1/story", nil); err == nil {
		logf("what the cluster saw\n%s%s%s", story, tank.errors.String(), tank.keptRecording())
	}
}

func (tank *Tank) end() {
	if tank.Control != "" {
		tank.checkEnd()
	}
	if tank.t.Failed() && tank.Control != "" {
		tank.logEvidence(tank.t.Logf)
	}
	tank.client.CloseIdleConnections()
	if tank.server != nil {
		tank.server.stop()
	}
	tank.startingSpare.Wait()
}

// Brokers are the addresses in Bootstrap, as franz-go, sarama and kafka-go take them.
func (tank *Tank) Brokers() []string { return strings.Split(tank.Bootstrap, ",") }

// Story tells who asked what, what the rules did, and how things stand.
func (tank *Tank) Story() string {
	tank.t.Helper()
	story, err := tank.request("GET", "/v1/story", nil)
	if err != nil {
		tank.t.Fatalf("%v", err)
	}
	return string(story)
}

type fields map[string]any

// API returns every control command, with its types. Its methods return errors instead of failing the test.
func (tank *Tank) API() *api.Client {
	return api.NewClient(func(name string, request, response any) error {
		body, err := tank.request("POST", "/v1/commands/"+name, request)
		if err != nil || response == nil {
			return err
		}
		return json.Unmarshal(body, response)
	})
}

// Call is one call of the control API: what GET /v1 lists. The answer goes to `into`, if that is not nil.
func (tank *Tank) Call(method, path string, body, into any) {
	tank.t.Helper()
	answer, err := tank.request(method, path, body)
	if err == nil && into != nil {
		err = json.Unmarshal(answer, into)
	}
	if err != nil {
		tank.t.Fatalf("wavetank: %v", err)
	}
}

func (tank *Tank) request(method, path string, body any) ([]byte, error) {
	var content io.Reader
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			return nil, err
		}
		content = bytes.NewReader(text)
	}
	request, err := http.NewRequest(method, tank.Control+path, content)
	if err != nil {
		return nil, err
	}
	response, err := tank.client.Do(request)
	if err != nil {
		return nil, fmt.Errorf("the cluster does not answer: %w %s", err, tank.errors.String())
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	if response.StatusCode < 400 {
		tank.pending.noteResponse(method, path, answer)
		return answer, nil
	}
	var refused struct{ Error refusal }
	json.Unmarshal(answer, &refused)
	return nil, refused.Error
}

// What the program writes to standard error, while others read it.
type errorText struct {
	mutex sync.Mutex
	text  bytes.Buffer
}

func (errors *errorText) Write(bytes []byte) (int, error) {
	errors.mutex.Lock()
	defer errors.mutex.Unlock()
	return errors.text.Write(bytes)
}

func (errors *errorText) String() string {
	errors.mutex.Lock()
	defer errors.mutex.Unlock()
	return errors.text.String()
}
