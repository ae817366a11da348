package wavetank

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// The first word of an Option that is meant for `wavetank explore` and not for the cluster.
const exploreMark = "explore"

// ExploreOptions are options of `wavetank explore`, such as "--jobs", "4". Only Explore takes them.
func ExploreOptions(arguments ...string) Option { return append(Option{exploreMark}, arguments...) }

// Explore runs a happy-path test once for each fault that its service can meet, and fails t with the findings.
//
//	func TestBilling(t *testing.T) {
//		wavetank.Explore(t, func(t *testing.T, tank *wavetank.Tank) {
//			// Start the service with tank.Brokers(), feed it and check its output.
//		}, wavetank.Topics("orders", "invoices"))
//	}
//
// Each run is a new process of the test binary that runs only t, on a new cluster with the given options. The code
// around the call therefore runs in this process and again in every run.
func Explore(t *testing.T, test func(t *testing.T, tank *Tank), options ...Option) {
	t.Helper()
	arguments := []string{"explore", "--test-name", t.Name(), "--language", "go"}
	var clusterOptions []Option
	for _, option := range options {
		if len(option) > 0 && option[0] == exploreMark {
			arguments = append(arguments, option[1:]...)
		} else {
			clusterOptions = append(clusterOptions, option)
		}
	}
	if os.Getenv("WAVETANK_EXPLORE") != "" {
		test(t, Start(t, clusterOptions...))
		return
	}
	// The cache of `go test` notices a change only in a variable that the test has read.
	os.Getenv("WAVETANK_EXPLORE_OPTIONS")
	words, err := command()
	if err != nil {
		t.Fatalf("wavetank: %v", err)
	}
	binary, err := os.Executable()
	if err != nil {
		t.Fatalf("wavetank: %v", err)
	}
	arguments = append(append(arguments, "--", binary), argumentsFor(t)...)
	output := &exploreOutput{test: t.Name()}
	explore := exec.Command(words[0], append(words[1:], arguments...)...)
	explore.Stdout, explore.Stderr = output, output
	if err := explore.Run(); err != nil {
		t.Fatalf("wavetank explore: %v\n%s%s", err, output.report, output.partial)
	}
	t.Logf("wavetank explore\n%s", output.report)
}

// exploreOutput collects the report, and prints each failure as soon as it is seen. The log of a test would
// appear only at its end.
type exploreOutput struct {
	test       string
	report     []byte
	partial    []byte
	inSighting bool
}

func (output *exploreOutput) Write(data []byte) (int, error) {
	output.partial = append(output.partial, data...)
	for end := bytes.IndexByte(output.partial, '\n'); end >= 0; end = bytes.IndexByte(output.partial, '\n') {
		line := output.partial[:end+1]
		output.partial = output.partial[end+1:]
		switch {
		case bytes.HasPrefix(line, []byte("seen ")):
			output.inSighting = true
			fmt.Fprintf(os.Stderr, "%s\n%s", output.test, line)
		case output.inSighting && line[0] == ' ':
			fmt.Fprintf(os.Stderr, "%s", line)
		default:
			output.inSighting = false
			output.report = append(output.report, line...)
		}
	}
	return len(data), nil
}

// argumentsFor makes the test binary run only t, with the flags that the user's own code has defined.
func argumentsFor(t *testing.T) []string {
	levels := strings.Split(t.Name(), "/")
	for i, level := range levels {
		levels[i] = "^" + regexp.QuoteMeta(level) + "$"
	}
	arguments := []string{"-test.run=" + strings.Join(levels, "/")}
	flag.Visit(func(given *flag.Flag) {
		if !strings.HasPrefix(given.Name, "test.") || given.Name == "test.short" {
			arguments = append(arguments, "-"+given.Name+"="+given.Value.String())
		}
	})
	return append(arguments, flag.Args()...)
}
