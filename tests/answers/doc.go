// Package answers checks that every way of asking a question gives the same answer. It stores
// seeded random histories on a real node, with aliases, lists, denials, periods, copies,
// corrections and decisions all mixed, and compares the routes, the front ends and the SDKs, for the
// present and with as_of. Another test writes awkward values in every way, and reads them back. The package has
// no code of its own.
//
// The SDKs take part once make test-sdk has built them. Until then they are skipped, except in CI.
//
//	go test ./tests/answers -histories 2000 -timeout 30m
//
// runs more histories than make test does, and -seed chooses others.
package answers
