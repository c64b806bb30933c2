// Package write holds the commands of stemectl that store claims and decisions, and those that
// manage sources, predicates, keys and trust.
//
// What a person is told on a terminal is in the files whose names end in "summary". A summary may read
// from the cluster to say what a write has changed, but a failure of that read never fails the command.
package write
