// Command runner runs `go test` for `make test` and `make test-system`.
//
//	go run ./tests/runner [-system] [flags of go test] packages
//
// It prints each package as soon as it ends, where `go test` waits for all packages before it, and
// the output of a test only if it fails. At the end it lists the failed tests, and the skipped ones
// with their reasons.
//
// Without -system it runs all tests but those that call suite.System. With -system it looks for
// those calls in the source, and runs only these tests, so that none runs twice. Doing that, and
// listing many skipped tests under one reason, is why gotestsum is not used instead.
package main
