// Package suite says which target runs a test, and what happens to a test that lacks a tool.
//
// Each test runs in one of three targets. `make test-system` runs those that begin with System,
// `make test-essential` those that begin with Essential, and `make test` all others:
//
//	func TestNodesOfTwoVersionsFoundACluster(t *testing.T) {
//		suite.System(t, suite.OldReleases)
//
// Every run of CI includes the essential tests, which are the manual's examples, the checks against
// the newest release, and those of the manifests and dashboards. Only `.ci/run --all` includes the system tests.
//
// The call belongs into the test function itself, because tests/runner looks for it there. A plain
// `go test` runs all kinds, and `go test -short` leaves out the system tests and the essential ones.
//
// The race detector runs over every package with goroutines. A test that is too slow for that begins with
// NoRace, or with SlowRace if it is about goroutines. Tests named `TestCost…` need no mark.
//
// A test that cannot run without a program, a privilege or the git history calls Missing instead of
// skipping itself. That fails in CI on Linux, so that a green run has not left anything out. needs.go has
// the checks that several tests share, and finds the public data sets.
package suite
