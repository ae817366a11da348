package wavetank

import (
	"errors"
	"fmt"
	"log"
	"os"
	"sync"
	"testing"
)

// A Shared is a cluster for all tests of a package. Its own methods panic where a test's Tank would fail the test.
//
//	var cluster *wavetank.Shared
//
//	func TestMain(m *testing.M) {
//		var err error
//		if cluster, err = wavetank.StartShared(wavetank.Topics("orders")); err != nil {
//			log.Fatal(err)
//		}
//		defer cluster.Close()
//		m.Run()
//	}
type Shared struct {
	*Tank
	owner *outsideTest
}

// StartShared is Start for code without a test, such as TestMain. The cluster ends with Close or with this process.
// Its first group does not wait for the creation of __consumer_offsets.
func StartShared(options ...Option) (shared *Shared, err error) {
	owner := &outsideTest{}
	defer func() {
		switch failure := recover().(type) {
		case nil:
		case fatalError:
			err = errors.Join(failure, owner.close())
		default:
			panic(failure)
		}
	}()
	if os.Getenv("WAVETANK_ATTACH") == "" {
		options = append([]Option{Setting("wavetank.await.coordinators", "true")}, options...)
	}
	return &Shared{start(owner, options), owner}, nil
}

// For returns the cluster as one test's Tank, which fails that test and logs the timeline if it has failed.
func (shared *Shared) For(t testing.TB) *Tank {
	t.Helper()
	tank := attach(t, shared.Control, nil)
	tank.Security, tank.errors = shared.Security, shared.errors
	return tank.watchDeadline()
}

// Close stops the cluster. It returns what would fail a test at its end.
func (shared *Shared) Close() error { return shared.owner.close() }

type fatalError struct{ error }

// outsideTest is the reporter of a Shared.
type outsideTest struct {
	cleanups []func()
	closing  sync.Once
	failure  error
}

func (*outsideTest) Helper()                              {}
func (*outsideTest) Name() string                         { return "TestMain" }
func (*outsideTest) Logf(format string, arguments ...any) { log.Printf(format, arguments...) }
func (owner *outsideTest) Cleanup(cleanup func())         { owner.cleanups = append(owner.cleanups, cleanup) }
func (*outsideTest) Skipped() bool                        { return false }
func (owner *outsideTest) Failed() bool                   { return owner.failure != nil }

func (owner *outsideTest) Errorf(format string, arguments ...any) {
	owner.failure = errors.Join(owner.failure, fmt.Errorf(format, arguments...))
}

func (*outsideTest) Fatalf(format string, arguments ...any) {
	panic(fatalError{fmt.Errorf(format, arguments...)})
}

func (owner *outsideTest) close() error {
	owner.closing.Do(func() {
		for _, cleanup := range owner.cleanups {
			cleanup()
		}
	})
	return owner.failure
}
