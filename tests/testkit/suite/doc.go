// Package suite says which target runs a test, and what happens to a test that lacks a tool.
//
// `make test` runs every test unless it begins with System, and `make test-system` runs those that do:
//
//	func TestARollingUpgradeAndTheWayBack(t *testing.T) {
//		suite.System(t, suite.OldReleases)
//
// The call belongs into the test function itself, because tests/runner looks for it there. A plain
// `go test` runs both kinds, and `go test -short` leaves out the system tests.
//
// A test that cannot run without a program, a privilege or the git history calls Missing instead of
// skipping itself. That fails in CI, so that a green run has not left anything out.
package suite
