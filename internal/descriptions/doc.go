// Package descriptions prepares the description of a predicate for being changed and written again, and says what
// such a write does: which standing rules it copies, and what it drops (write.go). A node and a job share that rule.
//
// Where descriptions overlap, neither form that a node reports can be written back. The one that applies has
// inherited aliases, which would become its own. The written one may list names that a newer description has
// taken, and would take them back.
//
// # Invariants
//
//   - Writing what Editable returns moves no name to another predicate.
//
// # What it must never do
//
// Decide to which predicate a name belongs, which is up to package index.
package descriptions
