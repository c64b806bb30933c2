// Package currency lets a currency be the unit of a predicate. The predicate's numbers are then sums in that
// currency, and an import takes the currency off amounts such as $177.25 before it stores them.
//
// Invariants
//   - The currencies and their spellings are those of package measure.
//   - A sign that several currencies share, such as $, stands for the predicate's currency if that is one of them.
//
// It converts no currency, and has no part in how a stored value is read.
package currency
