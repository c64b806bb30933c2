// Package advice helps a person to map a table. Propose suggests what its columns are for, and
// CheckOverlap finds out whether the mapped claims would meet those of any other source.
//
// Invariants
//   - A column that numbers the rows, or mostly has marks such as N/A, is never proposed as the subject.
//   - Nor is a measurement, while the table has texts or times (subject.go).
//   - Days become a period, and numbers a part of the subject, only if the subjects would otherwise repeat (period.go, grid.go).
//   - Advice stores nothing, and reads a bounded part of the file and of the cluster.
//   - What rests on a sample says so.
//
// It only suggests. What is imported is decided by the mapping that the person confirms.
package advice
