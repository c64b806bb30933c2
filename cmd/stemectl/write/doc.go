// Package write holds the commands of stemectl that store claims and decisions, and those that
// manage sources, predicates, keys and trust.
package write
