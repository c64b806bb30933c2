// Package kindtest has every kind of entry, for the tests of everything that must handle all kinds: the
// followers of the log, the reads, the feed, exports, restores, scopes and erasures.
//
// The Examples are one story about a few flats, in which nearly every entry changes an answer. They are
// valid and signed.
//
// A History is a random one. It draws from one table of operations (operations.go), and gives each new claim
// some of the traits in traits.go, so that features meet. A test gives it a Profile and a Driver, and keeps only its
// comparison. Every operation and trait is on unless the profile excludes it with a reason, so a new row meets
// every older comparison. Package historytest has the drivers for an index and for HTTP.
//
// A failed test prints its history in words. RAPID_SEED varies the tests that draw through rapid, and HISTORY_SEEDS the others:
//
//	HISTORY_SEEDS=100-499 go test ./query/table -run TestTableAgreesWithSingleAnswers
//
// A test of this package fails for a kind that has no example, or that no operation writes. The package
// imports nothing of the index, whose own tests use it.
package kindtest
