// Package architecture holds the tests that keep the shape of the codebase. They check that
// imports run only downwards through the layers, that replication depends on none of the features
// above the claims, that every package says what it is for, that no package keeps state in its
// variables, that only what opens old data asks for old cluster versions, and that all dependencies
// get updates. It has no code of its own.
//
// The order of the layers is in rules_test.go.
package architecture
