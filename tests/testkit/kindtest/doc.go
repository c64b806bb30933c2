// Package kindtest has examples of every kind of entry, for the tests of everything that must handle
// all kinds: the followers of the log, the feed, exports, restores, scopes and erasures.
//
// The examples are one story about a few flats, in which nearly every entry changes an answer. They
// are valid and signed. A test of this package fails for a kind that has no example.
package kindtest
