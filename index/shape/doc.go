// Package shape describes what the index knows about a question without reading a claim. The index reports it, and
// package query chooses from it how to read the question.
//
// # What it must never do
//
// Decide what is worth reading.
package shape
