package wavetank

import (
	"encoding/json"
	"net/http"
	"slices"
	"sync"

	"wavetank/api"
)

// pendingRules is what the end of a test checks.
type pendingRules struct {
	mutex    sync.Mutex
	ids      []int64
	builders []*RuleBuilder // These have no action yet.
}

func (pending *pendingRules) noteResponse(method, path string, response []byte) {
	var added struct{ Rule int64 }
	if method != http.MethodPost || (path != "/v1/rules" && path != "/v1/commands/add_rule") ||
		json.Unmarshal(response, &added) != nil {
		return
	}
	pending.mutex.Lock()
	defer pending.mutex.Unlock()
	pending.ids = append(pending.ids, added.Rule)
}

func (pending *pendingRules) addBuilder(builder *RuleBuilder) {
	pending.mutex.Lock()
	defer pending.mutex.Unlock()
	pending.builders = append(pending.builders, builder)
}

func (pending *pendingRules) removeBuilder(builder *RuleBuilder) {
	pending.mutex.Lock()
	defer pending.mutex.Unlock()
	if at := slices.Index(pending.builders, builder); at >= 0 {
		pending.builders = slices.Delete(pending.builders, at, at+1)
	}
}

func (pending *pendingRules) take() ([]int64, []*RuleBuilder) {
	pending.mutex.Lock()
	defer pending.mutex.Unlock()
	ids, builders := pending.ids, pending.builders
	pending.ids, pending.builders = nil, nil
	return ids, builders
}

// checkEnd fails a test whose cluster has died, whose rule never fired, or whose warning is an error. It logs the
// other warnings.
func (tank *Tank) checkEnd() {
	ids, builders := tank.pending.take()
	// Such a test may not have reached its rules.
	if tank.t.Failed() || tank.t.Skipped() {
		ids, builders = nil, nil
	}
	for _, builder := range builders {
		tank.t.Errorf("wavetank: A rule at '%s' has no effect, because it has no action such as Crash() or Observe().",
			builder.rule["point"])
	}
	known := int64(tank.earlierFailures)
	result, err := tank.API().GetTestResult(api.GetTestResultRequest{Rules: ids, KnownFailures: &known})
	if err != nil {
		tank.t.Errorf("wavetank: %v", err)
	} else if result.Problem != nil {
		tank.t.Errorf("wavetank: %s", *result.Problem)
	}
	if tank.t.Failed() {
		return // The timeline of a failed test lists the warnings.
	}
	found, _ := tank.API().GetWarnings()
	for _, warning := range found.Warnings {
		tank.t.Logf("wavetank: warning: %s", warning.Message)
	}
}
