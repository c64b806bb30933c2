// Package answers checks that every way of asking a question gives the same answer. It stores
// the random histories of package kindtest on a real node, and compares the routes, the front ends and the SDKs, for the
// present and with as_of, and also after claims have expired. Another test writes awkward values in every way, and reads
// them back. The package has no code of its own.
//
// The SDKs take part once make test-sdk has built them. Until then they are skipped, except in CI.
//
//	HISTORY_SEEDS=0-1999 go test ./tests/answers -timeout 30m
//
// runs more histories than make test does.
package answers
