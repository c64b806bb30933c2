// Package sealed keeps a value in a file that only the holder of a secret can read.
//
// The importer derives the secret from the content of a table. What it notes about that table then tells
// nothing to anybody who lacks the table, so an erasure need not reach it.
//
// Invariants
//   - A file is replaced as a whole.
//   - One that is missing, damaged or sealed with another secret is simply not there.
package sealed
