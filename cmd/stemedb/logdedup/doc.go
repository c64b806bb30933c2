// Package logdedup keeps a lasting failure from flooding the log.
//
// A warning or error is written the first time. Repeats are counted, and once a minute
// the latest one is written with their number in the attribute "repeated". After a minute
// without a repeat, the line counts as new again.
//
// Two lines are the same if they differ only in what changes with every attempt: ports
// and durations in their texts, Raft terms, backoff times. Another peer or another cause
// makes a new line. Lines about a request always pass, and so does everything while the
// level is debug.
package logdedup
