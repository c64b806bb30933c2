// Package example is the table that an empty console offers: twelve made-up towns as three made-up
// sources describe them (towns.csv).
//
// Invariants:
//   - Every cell of the resolved table has an answer, and some are disputed or tied.
//   - It is stored as one import and describes no predicate, so that undoing it leaves nothing in
//     the way of a user's own data.
//
// It must never keep its signing keys, so that nobody can sign more in its sources' names.
package example
