// Command runner runs `go test` for the targets of the Makefile.
//
//	go run ./tests/runner [selection] [-list] [flags of go test] packages
//
// It reads the source to choose among the packages and their tests, so that the Makefile names no test
// and no package is built that has nothing to run. The package tests/testkit/suite has the marks.
//
//	(none)       the tests without the mark suite.Essential or suite.System
//	-essential   those with suite.Essential
//	-system      those with suite.System
//	-costs       those named `TestCost…`, and it prints what they have measured
//	-race-first  the tests that every run of CI repeats under the race detector
//	-race-rest   all other tests of packages with goroutines, under the race detector
//
// With -list it prints the packages that it would test.
//
// It prints each package as soon as it ends, where `go test` waits for all packages before it, and
// the output of a test only if it fails. A package's line says how many of its tests were skipped. The
// summary counts those by reason and lists the failed tests, and .cache/skipped-tests.txt has the names.
package main
