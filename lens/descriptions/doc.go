// Package descriptions has the rules for writing the schema of a predicate, which a node and a job share: how a
// change of some fields becomes a whole schema (change.go, and patch.go for a file's), whether that is valid (check.go),
// which standing rules it copies (write.go), and which values it must not be given (moves.go).
//
// Where descriptions overlap, neither form that a node reports can be written back. The one that applies has
// inherited aliases, which would become its own. The written one may list names that a newer description has
// taken, and would take them back.
//
// # Invariants
//
//   - Writing what Editable returns moves no name to another predicate.
//   - Apply and Patch change only the fields that are named, and those that cannot go with them.
//
// # What it must never do
//
// Decide to which predicate a name belongs, which is up to package index. Moves only predicts it.
package descriptions
