// Package cluster is the vocabulary between a cluster and whoever uses it. It is part
// of the server, and no API for other programs.
//
// # What it owns
//
//   - What a write answers: the outcome of each entry (write.go).
//   - What a read may demand, and which state it was served from (read.go).
//   - Why neither was possible: the errors, by which every package from the
//     index to the HTTP server says the same (errors.go).
//
// # Invariants
//
//   - The numbers of the outcomes travel between nodes of neighbouring
//     versions: one that is in use never changes its meaning.
//   - An error says what is certain. Where one wraps several, ErrOutcomeUnknown
//     counts before all others.
//
// # What it must never do
//
// Decide anything, or do I/O: it holds values and their names.
package cluster
