package suite

import (
	"os"
	"runtime"
	"testing"
)

// Reason says why a test has a mark.
type Reason string

const (
	// OldReleases is for tests that build the previous release from the git history.
	OldReleases Reason = "it builds the previous release"
	// OtherPrograms is for tests that build or install something else, such as an S3 server, a proxy or an SDK.
	OtherPrograms Reason = "it needs programs other than Go"
	// LargeLibraries is for tests that import the types of Kubernetes or Grafana. They have packages of
	// their own, which `make test` then neither downloads nor compiles.
	LargeLibraries Reason = "it compiles large libraries"
	// Slow is for tests that take long because they wait for faults or go through much data.
	Slow Reason = "it takes long"
	// MuchData is for tests of sizes and limits, which need large inputs.
	MuchData Reason = "it goes through much data"
	// ManyInputs is for tests that repeat one check for many cases, such as every route or random histories.
	ManyInputs Reason = "it tries many inputs"
)

// RunBy is the message with which a test is left to another target of the Makefile.
func (why Reason) RunBy(target string) string {
	return string(why) + ", so make " + target + " runs it"
}

// System marks a test as one that `make test-system` runs, and `make test` skips.
func System(t testing.TB, why Reason) {
	t.Helper()
	if testing.Short() {
		t.Skip(why.RunBy("test-system"))
	}
}

// Essential is System for the few tests that every run of CI includes, in `make test-essential`.
func Essential(t testing.TB, why Reason) {
	t.Helper()
	if testing.Short() {
		t.Skip(why.RunBy("test-essential"))
	}
}

// OnlyInSystemTests fails a test that `make test` runs. Helpers that build other programs call it, so
// that `make test` stays quick.
func OnlyInSystemTests(t testing.TB, why Reason) {
	t.Helper()
	if testing.Short() {
		t.Fatalf("%s, so this test must begin with suite.System", why)
	}
}

// InCI reports whether every test has to run in full. .ci/run installs what they need, on Linux.
// CI on another system may skip what that system lacks.
func InCI() bool { return os.Getenv("CI") != "" && runtime.GOOS == "linux" }

// Missing ends a test that needs something which this machine lacks. It skips the test, or in CI fails it.
func Missing(t testing.TB, what any) {
	t.Helper()
	if InCI() {
		t.Fatalf("CI may not skip this test: %v", what)
	}
	t.Skip(what)
}
