// Command runner runs `go test` for `make test`, `make test-essential` and `make test-system`.
//
//	go run ./tests/runner [-essential | -system] [flags of go test] packages
//
// It prints each package as soon as it ends, where `go test` waits for all packages before it, and
// the output of a test only if it fails. At the end it lists the failed tests, and the skipped ones
// with their reasons.
//
// With -essential or -system it runs only the tests that call suite.Essential or suite.System, and
// otherwise all others. It looks for those calls in the source, so that no test runs twice and no
// package is built that has nothing to run. Doing that, and listing many skipped tests under one
// reason, is why gotestsum is not used instead.
package main
